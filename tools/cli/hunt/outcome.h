// HuntOutcome: what `hunt` and `merge` make of their results: the report, the files that were asked
// for, and the exit code.
//
//   HuntOutcome outcome(arguments);            // fails before the hunt if a file cannot be made
//   outcome.require_writable(hunt);
//   ...
//   return outcome.publish(hunt, context);
#pragma once

#include "tools/cli/common/context.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/coverage/code_coverage.h"
#include "tools/cli/hunt/arguments.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {

class HuntOutcome {
 public:
  // `arguments` must outlive the outcome. It reads those of add_output_options(), and `json`.
  explicit HuntOutcome(const HuntArguments& arguments);

  // Throws ConfigError if the hunt's reproducers would have no place.
  void require_writable(const Hunt& hunt) const;
  // Returns the exit code.
  int publish(Hunt& hunt, const Context& context, CodeCoverage coverage = {});

 private:
  const HuntArguments& arguments_;
  PageFile page_;
};

}  // namespace seedbed
