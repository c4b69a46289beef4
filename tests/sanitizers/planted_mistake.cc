// Makes a mistake that a sanitizer must report, and otherwise exits as a command with a finding
// does. The mistake is in a child process, whose status nobody reads.
//
//   planted_mistake read        reads beyond a buffer
//   planted_mistake overflow    overflows a signed integer
#include <sys/wait.h>
#include <unistd.h>

#include <limits>
#include <string_view>
#include <vector>

int main(int argc, char** argv) {
  if (argc == 2 && fork() == 0) {
    const std::vector<int> numbers(argc, std::numeric_limits<int>::max());
    _exit(std::string_view(argv[1]) == "read" ? numbers[numbers.size()] : numbers.front() + argc);
  }
  wait(nullptr);
  return 1;
}
