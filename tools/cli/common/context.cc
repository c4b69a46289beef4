#include "tools/cli/common/context.h"

#include <fmt/format.h>

#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/common/selection.h"

namespace seedbed {

DriverContext Context::driver(bool is_quiet) const {
  DriverContext driver{
      .protocols = protocols, .revision = program.revision, .interrupted = interrupted};
  driver.load_scenario = [this](const ScenarioRequest& request) {
    const Selection selection =
        select(*this, {.settings = request.settings, .made_up_secrets = request.made_up_secrets},
               request.wanted);
    return PresentScenario{selection.scenario, selection.lacks_env_file};
  };
  driver.warn = [this](std::string_view sentence) {
    fmt::print(stderr, "{}: warning: {}\n", program.name, sentence);
  };
  if (is_quiet) return driver;
  driver.announce = [this](std::string_view step) {
    if (terminal.moving_progress) fmt::print(stderr, "{}: {}\n", program.name, step);
  };
  driver.make_display = [this] { return std::make_unique<Progress>(terminal); };
  return driver;
}

}  // namespace seedbed
