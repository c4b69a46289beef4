#include "tools/cli/exec/stored_findings.h"

#include <fmt/format.h>

#include <filesystem>
#include <stdexcept>

#include "sim/driver/files/shell_words.h"
#include "sim/explore/campaign/store.h"
#include "tools/cli/hunt/arguments.h"

namespace seedbed {

KeptFailures failures_in_store(const ExecArguments& arguments, const Context& context) {
  HuntArguments hunt = arguments.hunt;
  if (hunt.store && open_store(hunt, context) != nullptr)
    hunt.store = std::filesystem::absolute(*hunt.store);  // a worker has another directory
  // Each call opens the store, because it may come in any worker. The reproducer is safe already.
  const auto change_store = [hunt, &context](const std::function<void(Store&)>& change) {
    try {
      if (const std::unique_ptr<Store> store = open_store(hunt, context)) change(*store);
    } catch (const std::runtime_error& error) {
      context.driver().warn(fmt::format("the finding is in no store: {}", error.what()));
    }
  };
  const auto add = [=, &context](const std::string& test, const Reproducer& kept,
                                 const std::string& file) {
    const CampaignFinding finding{.seed = kept.seed,
                                  .verdict = kept.verdict,
                                  .check = kept.check,
                                  .message = kept.message,
                                  .diagnosis = kept.diagnosis};
    change_store([&](Store& store) {
      store.set_finding_of_file(
          {.scenario = test, .text = file, .revision = context.program.revision}, finding,
          fmt::format("{} exec --replay {}", shell_word(context.command()), shell_word(file)));
    });
  };
  const auto remove = [=](const std::string& file) {
    change_store([&](Store& store) { store.remove_finding_of_file(file); });
  };
  return {.on_kept = add, .on_withdrawn = remove};
}

}  // namespace seedbed
