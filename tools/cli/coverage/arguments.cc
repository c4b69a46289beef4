#include "tools/cli/coverage/arguments.h"

#include "tools/cli/common/verb.h"

namespace seedbed {

void CoverageArguments::add_to(CLI::App& verb) {
  verb.add_flag("--coverage", summary, "Report how much of each program's code ran");
  verb.add_option("--lcov", lcov, "Write line and function coverage to FILE in the LCOV format")
      ->type_name("FILE");
  verb.add_flag("--uncovered", uncovered, "List the functions that never ran");
  verb.add_option("--cover", binaries,
                  "Measure this program or library; may contain wildcards, and may be repeated "
                  "[all except the system's libraries, shell tools and interpreters]")
      ->type_name("BINARY")
      ->allow_extra_args(false);
}

std::string_view CoverageArguments::first_given() const {
  if (lcov) return "--lcov";
  if (uncovered) return "--uncovered";
  if (!binaries.empty()) return "--cover";
  return summary ? "--coverage" : "";
}

}  // namespace seedbed
