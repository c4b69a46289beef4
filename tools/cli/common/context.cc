#include "tools/cli/common/context.h"

#include <fmt/format.h>

#include "sim/history/printable.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/progress.h"

namespace seedbed {

DriverContext Context::driver(bool is_quiet) const {
  DriverContext driver{.protocols = protocols,
                       .revision = program.revision,
                       .scenario_directories = scenario_directories(),
                       .interrupted = interrupted};
  driver.warn = [this](std::string_view sentence) {
    fmt::print(stderr, "{}: warning: {}\n", program.name, printable(sentence));
  };
  driver.note = [this](std::string_view sentence) {
    fmt::print(stderr, "{}: note: {}\n", program.name, printable(sentence));
  };
  if (is_quiet) return driver;
  driver.announce = [this](std::string_view step) {
    if (terminal.moving_progress) fmt::print(stderr, "{}: {}\n", program.name, step);
  };
  driver.make_display = [this] { return std::make_unique<Progress>(terminal); };
  return driver;
}

}  // namespace seedbed
