#include <vector>

#include "lease.h"
#include "tools/cli/cli.h"

int main(int argc, char** argv) {
  return seedbed::run_command_line(argc, argv, std::vector{lease_protocol()}, {.name = "lease"});
}
