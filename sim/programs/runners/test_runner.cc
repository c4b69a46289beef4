#include "sim/programs/runners/test_runner.h"

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/programs/runners/runner_table.h"

namespace seedbed::runners {

const std::vector<TestRunner>& all_runners() {
  static const std::vector<TestRunner> kRunners = [] {
    std::vector<TestRunner> runners;
    for (const auto& make : kRunnerTable) runners.push_back(make());
    return runners;
  }();
  return kRunners;
}

const TestRunner* runner_named(std::string_view name) {
  const auto found = std::ranges::find(all_runners(), name, &TestRunner::name);
  return found == all_runners().end() ? nullptr : &*found;
}

const TestRunner* runner_of(const SuiteRequest& request) {
  for (const TestRunner& runner : all_runners()) {
    if (runner.recognises(request)) return &runner;
  }
  return nullptr;
}

void put_in_batch(std::vector<SuiteTest>& tests, TestBatch batch) {
  const auto shared = std::make_shared<const TestBatch>(std::move(batch));
  for (SuiteTest& test : tests) {
    if (test.id.empty()) continue;
    test.batch = shared;
    if (test.id_in_batch.empty()) test.id_in_batch = test.id;
  }
}

SuiteTest whole_batch(const TestBatch& batch, const TestOrder& order) {
  SuiteTest all = batch.call({}, order);
  all.group = batch.name;
  all.name = "(all tests)";
  all.is_together = true;
  all.order = order;
  return all;
}

std::string id_in_outer_batch(std::string_view batch, std::string_view id) {
  return std::string(batch) + ' ' + std::string(id);
}

TestEnd end_in_batch(const SuiteTest& test, const TestResults& results) {
  return std::max(results.end_of(test.id_in_batch),
                  results.end_of(id_in_outer_batch(test.batch->name, test.id_in_batch)));
}

const TestBatch* common_batch(const SuiteTest& test, const std::vector<SuiteTest>& others) {
  for (const auto batch : {&SuiteTest::batch, &SuiteTest::outer_batch}) {
    const auto is_member = [&](const SuiteTest& other) { return other.*batch == test.*batch; };
    if (std::ranges::all_of(others, is_member)) return (test.*batch).get();
  }
  return nullptr;
}

SuiteTest together_with(const SuiteTest& test, std::vector<SuiteTest> others,
                        const TestOrder& order) {
  const TestBatch* const batch = common_batch(test, others);
  CHECK(batch != nullptr && !test.is_together);
  const auto id_of = [&](const SuiteTest& one) {
    return batch == one.batch.get() ? one.id_in_batch
                                    : id_in_outer_batch(one.batch->name, one.id_in_batch);
  };
  SuiteTest together = test;
  together.id.clear();
  for (const SuiteTest& other : others) {
    together.others.push_back({other.group, other.name});
    together.id += id_of(other) + '\n';
  }
  together.id += id_of(test);
  others.push_back(test);
  const SuiteTest call = batch->call(others, order);
  together.command = call.command;
  together.directory = call.directory;
  together.runner = call.runner;
  together.is_together = true;
  together.order = order;
  return together;
}

}  // namespace seedbed::runners
