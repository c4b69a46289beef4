// Alerts as workflow commands of GitHub Actions. A step that prints them gets annotations.
//
//   ::error file=bank.py,line=27,title=bank.textproto%3A Balance::seed 3: ...
#pragma once

#include <string>

#include "tools/cli/ci/alert.h"

namespace seedbed {

// One line for each alert, whatever its texts contain. GitHub shows ten errors and ten warnings of
// a step, so the tenth of each level counts those that are left out.
std::string github_annotations(const Alerts& alerts);

}  // namespace seedbed
