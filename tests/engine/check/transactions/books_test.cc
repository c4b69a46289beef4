#include "sim/check/workloads/books.h"

#include <gtest/gtest.h>

#include "sim/history/books.h"
#include "tests/engine/check/script.h"

namespace seedbed {
namespace {

struct Page {
  std::string account;
  std::optional<std::string> holds;
  std::vector<std::string> book;
};

// What is wrong with an audit that finds this, or how it ended.
std::string verdict_on(const std::vector<Page>& pages) {
  std::vector<TransactionStep> asked, answered;
  for (const Page& page : pages) {
    asked.push_back(TransactionStep::read(page.account));
    answered.push_back(asked.back());
    answered.back().found_value = page.holds;
    asked.push_back(TransactionStep::read_list(book_of(page.account)));
    answered.push_back(asked.back());
    answered.back().found_list = page.book;
  }
  Script script;
  script.operation(1, Operation::transaction(asked), Response::transaction(answered), 10, 20);
  BooksChecker checker("Books");
  const CheckResult result = script.play(checker);
  EXPECT_EQ(result.evaluated > 0, !pages.empty());
  return result.status == CheckStatus::kViolation ? result.message
                                                  : std::string(to_string(result.status));
}

TEST(Books, AreContentWithWhatIsWrittenOnBothSides) {
  EXPECT_EQ(verdict_on({{"a1", "69", {"a2:-30", "fees:-1"}},
                        {"a2", "130", {"a1:+30"}},
                        {"fees", "101", {"a1:+1"}},
                        {"interest", std::nullopt, {}}}),
            "pass");
}

TEST(Books, FindAnAccountThatHoldsSomethingElse) {
  EXPECT_EQ(verdict_on({{"a1", "70", {"a2:-30", "fees:-1"}}}), "a1 holds 70, and its book says 69");
  EXPECT_EQ(verdict_on({{"a1", std::nullopt, {"a2:-30"}}}), "a1 holds 100, and its book says 70");
}

TEST(Books, FindHalfAPayment) {
  EXPECT_EQ(verdict_on({{"a1", "70", {"a2:-30"}}, {"a2", "100", {}}}),
            "the book of a1 has -30 with a2, and that of a2 has +0 with a1");
  EXPECT_EQ(verdict_on({{"a1", "70", {"a2:-30"}}, {"a2", "160", {"a1:+30", "a1:+30"}}}),
            "the book of a1 has -30 with a2, and that of a2 has +60 with a1");
}

TEST(Books, FindAnOverdraftOfACustomer) {
  EXPECT_EQ(verdict_on({{"a1", "-5", {"a2:-105"}}}), "the account a1 holds -5");
  EXPECT_EQ(verdict_on({{"interest", "-5", {"a2:-105"}}}), "pass");
}

TEST(Books, HaveEntriesThatCanBeReadAgain) {
  for (const BookEntry& entry : {BookEntry{"a2", -30}, BookEntry{"fees", 1}, BookEntry{"", 0}}) {
    EXPECT_EQ(book_entry_from(to_string(entry)), entry);
  }
  for (const char* text : {"", "a2", "a2:", "a2:+", "a2:x", "a2:1x", "a2:++1"}) {
    EXPECT_EQ(book_entry_from(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace seedbed
