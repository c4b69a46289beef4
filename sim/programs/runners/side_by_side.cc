#include "sim/programs/runners/side_by_side.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "sim/core/check.h"
#include "sim/programs/runners/command_words.h"

namespace seedbed::runners {

SuiteTest side_by_side(const std::vector<SuiteTest>& calls, size_t at_once,
                       const std::filesystem::path& directory) {
  CHECK(!calls.empty());
  CommandWords words{"sh", path_of_plugin("side_by_side.sh"),
                     std::to_string(std::min(at_once, calls.size()))};
  for (const SuiteTest& call : calls) {
    words.insert(words.end(), {std::string(kHeadingOfCall) + call.group,
                               call.directory.lexically_proximate(directory),
                               std::to_string(call.command.size())});
    words.insert(words.end(), call.command.begin(), call.command.end());
  }
  return {.command = words, .directory = directory, .runner = calls.front().runner};
}

void put_in_outer_batch(std::vector<SuiteTest>& tests, size_t at_once,
                        const std::filesystem::path& directory) {
  // A build tool reports its binaries in any order, so they run in the order of their names.
  std::map<std::string, std::shared_ptr<const TestBatch>> batches;
  for (const SuiteTest& test : tests) {
    if (test.batch != nullptr) batches.emplace(test.batch->name, test.batch);
  }
  if (batches.size() < 2) return;
  const auto call = [=](const std::vector<SuiteTest>& chosen, const TestOrder& order) {
    std::vector<SuiteTest> calls;
    for (const auto& [name, batch] : batches) {
      std::vector<SuiteTest> own;
      std::ranges::copy_if(chosen, std::back_inserter(own),
                           [inner = batch](const SuiteTest& test) { return test.batch == inner; });
      if (own.empty() && !chosen.empty()) continue;
      calls.push_back(batch->call(own, order));
      calls.back().group = name;
    }
    return side_by_side(calls, at_once, directory);
  };
  const auto outer = std::make_shared<const TestBatch>(
      TestBatch{.name = "all packages", .varies = at_once != 1, .call = call});
  for (SuiteTest& test : tests) {
    if (test.batch != nullptr) test.outer_batch = outer;
  }
}

}  // namespace seedbed::runners
