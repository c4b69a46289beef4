// The text against its definition, on all small histories.
#include <gtest/gtest.h>

#include <cstdlib>
#include <string>

#include "tests/systems/text/all_histories.h"

namespace seedbed::text {
namespace {

// How the text differs from its definition in some delivery order of `history`;
// "" if it does not.
std::string mistake(const History& history, Rules rules) {
  const Definition& definition = history.definition;
  const View all = View().set() >> (View().size() - definition.size());
  const std::vector<int> list = definition.list(all);
  const std::string expected = letters(definition.text(all));
  Text forwards(rules), backwards(rules);
  for (const Change& change : history.changes) forwards.apply(change);
  for (auto at = history.changes.rbegin(); at != history.changes.rend(); ++at) {
    backwards.apply(*at);
  }
  if (forwards.content() != expected) return forwards.content() + " instead of " + expected;
  if (forwards != backwards) return forwards.content() + " and " + backwards.content();
  return definition.interleaved(list);
}

TEST(TextHistories, AllSmallOnesComeOutAsDefined) {
  // With SEEDBED_ALL_HISTORIES=6, those of six edits as well, which takes minutes.
  const char* const most = std::getenv("SEEDBED_ALL_HISTORIES");
  Scope scope;
  if (most != nullptr) scope.edits = std::atoi(most);
  const uint64_t count = visit_histories(scope, [&](const History& history) {
    const std::string wrong = mistake(history, scope.rules);
    EXPECT_EQ(wrong, "");
    return wrong.empty();
  });
  RecordProperty("histories", std::to_string(count));
  if (most == nullptr) {
    EXPECT_EQ(count, 11248U);
  }
}

}  // namespace
}  // namespace seedbed::text
