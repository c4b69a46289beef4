// seedbed diff: where two traces part.
#include "sim/trace/diff.h"

#include <fmt/format.h>

#include <memory>

#include "tools/cli/common/context.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

struct DiffArguments {
  std::string first;
  std::string second;
  bool json = false;
};

int diff(const DiffArguments& arguments, const Context& context) {
  const std::string first = read_trace(arguments.first, context);
  const std::string second = read_trace(arguments.second, context);
  const auto divergence = diff_traces({first, arguments.first}, {second, arguments.second});
  if (arguments.json) {
    fmt::print("{}", dump(divergence_json(divergence)));
  } else if (divergence) {
    fmt::print("{}", divergence->text());
  } else {
    fmt::print("the same, event by event\n");
  }
  return divergence ? kExitFinding : kExitExpected;
}

}  // namespace

void add_diff(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<DiffArguments>();
  CLI::App& verb = add_verb(app, "diff", "Compare two runs, and show the first event that differs",
                            "  seedbed diff before.trace after.trace\n"
                            "  seedbed diff before.trace after.trace --json\n"
                            "  seedbed diff seed1.trace seed2.trace | less");
  verb.add_option("A", arguments->first,
                  "A trace from `run --trace`, or a reproducer, which is run first")
      ->required();
  verb.add_option("B", arguments->second, "The trace or reproducer to compare with A")->required();
  verb.add_flag("--json", arguments->json, "Print the result as one JSON object");
  verb.callback([=, &context] { *chosen = [=, &context] { return diff(*arguments, context); }; });
}

}  // namespace seedbed
