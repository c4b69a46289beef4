// The command line with Raft and a workload of writes alone, for tools/dev/real_results.
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "protocols/raft/spec.h"
#include "tools/cli/cli.h"

namespace {

class Puts final : public seedbed::Workload {
 public:
  seedbed::Operation next(uint64_t /*number*/) override {
    return seedbed::Operation::put("key", std::string(100, 'v'));
  }
};

}  // namespace

int main(int argc, char** argv) {
  std::vector<seedbed::ProtocolSpec> protocols{seedbed::raft::spec()};
  protocols[0].workloads.emplace_back("puts");
  protocols[0].own_workloads.push_back({.name = "puts",
                                        .meaning = "puts of 100 bytes to one key",
                                        .make = [](seedbed::Env&, const seedbed::Setup&, uint64_t) {
                                          return std::make_unique<Puts>();
                                        }});
  return seedbed::run_command_line(argc, argv, protocols, {.name = "raft_puts"});
}
