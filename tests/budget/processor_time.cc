#include "tests/budget/processor_time.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <cstdio>
#include <cstdlib>

namespace seedbed {
namespace {

double seconds(const timeval& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

double seconds_of(int who) {
  rusage usage{};
  getrusage(who, &usage);
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

}  // namespace

double processor_seconds() { return seconds_of(RUSAGE_SELF) + seconds_of(RUSAGE_CHILDREN); }

void note_processor_time(const TestCost& cost) {
  const char* path = std::getenv(kProcessorTimeVariable);
  if (path == nullptr) return;
  std::FILE* file = std::fopen(path, "a");
  if (file == nullptr) return;
  // One write, because other tests add rows too.
  fmt::print(file, "{} {} {:.3f} {}\n", cost.folder, cost.protocol, cost.seconds, cost.test);
  std::fclose(file);
}

}  // namespace seedbed
