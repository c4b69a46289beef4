#include "sim/programs/requests/comparison.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/programs/requests/calls.h"
#include "sim/programs/requests/records.h"
#include "tests/programs/examples/made_requests.h"

namespace seedbed::examples {
namespace {

struct MadeAnswer {
  uint32_t request = 0;
  uint32_t status = 0;
  std::string body = "{}";
};

// `stock` is the reply to a later read.
Outcome made_outcome(const std::vector<MadeAnswer>& answers, const std::string& stock) {
  Outcome outcome;
  for (const MadeAnswer& given : answers) {
    Answer& answer = *outcome.add_answer();
    answer.set_request(given.request);
    answer.set_status(given.status);
    for (const Record& record : records_of_reply("POST /buy", made_reply(given.status, given.body)))
      *answer.add_record() = record;
  }
  for (const Record& record : records_of_reply("GET /stock", made_reply(200, stock)))
    *outcome.add_record() = record;
  return outcome;
}

class Comparison : public testing::Test {
 protected:
  void test(const std::vector<std::string>& lines) {
    for (const std::string& line : lines) *trial_.add_tested() = made_request(line);
  }
  void allow(const std::vector<MadeAnswer>& answers, const std::string& stock) {
    Allowed& allowed = *trial_.add_allowed();
    for (const MadeAnswer& answer : answers) allowed.add_order(answer.request);
    *allowed.mutable_outcome() = made_outcome(answers, stock);
  }
  // The first difference; empty if the outcome is allowed.
  std::string judge(const std::vector<MadeAnswer>& answers, const std::string& stock) {
    const auto mismatch = mismatch_of(trial_, made_outcome(answers, stock), masks_);
    return mismatch ? mismatch->differences.front().seen : "";
  }

  Trial trial_;
  Masks masks_;
};

TEST_F(Comparison, ARefusedRequestMayBeMissingButMayNotHaveAnEffect) {
  test({"POST /buy", "POST /buy"});
  allow({{0, 201}, {1, 201}}, "3");
  allow({{0, 201}}, "4");
  EXPECT_EQ(judge({{0, 201}, {1, 409}}, "4"), "");
  EXPECT_EQ(judge({{0, 201}, {1, 409}}, "3"), "B got status 409 instead of 201");
  EXPECT_EQ(judge({{0, 201}, {1, 503}}, "3"), "");
  EXPECT_EQ(judge({{0, 201}, {1, 201}}, "4"), "GET /stock has value = 4 instead of 3");
}

TEST_F(Comparison, ARandomNameOfLettersIsMaskedAndItsValueStillCounts) {
  test({"POST /buy"});
  const std::vector<MadeAnswer> sold{{0, 201}};
  allow(sold, R"({"etJAOy": {"clicks": 1}, "total": 1})");
  const std::string other = R"({"yWeEGe": {"clicks": 1}, "total": 1})";
  EXPECT_NE(judge(sold, other), "");
  EXPECT_EQ(judge(sold, R"({"x7Kq2a": {"clicks": 1}, "total": 1})"), "");
  EXPECT_TRUE(masks_.learn(trial_.allowed(0).outcome(), made_outcome(sold, other)));
  EXPECT_EQ(judge(sold, R"({"QrsTuv": {"clicks": 1}, "total": 1})"), "");
  EXPECT_EQ(judge(sold, R"({"QrsTuv": {"clicks": 2}, "total": 1})"),
            "GET /stock has *.clicks = 2 instead of 1");
  EXPECT_EQ(judge(sold, R"({"QrsTuv": {"clicks": 1}, "total": 2})"),
            "GET /stock has total = 2 instead of 1");
}

TEST_F(Comparison, ACacheMayLackADocumentThatADatabaseHas) {
  test({"POST /buy"});
  const auto with_rows = [](const std::vector<std::string>& subjects) {
    Outcome outcome = made_outcome({{0, 201}}, "1");
    for (const std::string& subject : subjects) {
      Record& record = *outcome.add_record();
      record.set_subject(subject);
      record.set_may_be_cached(subject == "redis.order:*");
    }
    return outcome;
  };
  allow({{0, 201}}, "1");
  Outcome& due = *trial_.mutable_allowed(0)->mutable_outcome();
  due = with_rows({"db.orders", "redis.order:*", "redis.jobs"});
  EXPECT_FALSE(mismatch_of(trial_, with_rows({"db.orders", "redis.jobs"}), masks_));
  EXPECT_TRUE(mismatch_of(trial_, with_rows({"db.orders", "redis.order:*"}), masks_));
  due = with_rows({"redis.order:*", "redis.jobs"});
  EXPECT_TRUE(mismatch_of(trial_, with_rows({"redis.jobs"}), masks_));
}

TEST(Calls, GraphQlAndJsonRpcHaveNamesAndErrors) {
  EXPECT_EQ(name_of_call(R"({"query": "mutation M($q: ID) {\n  vote(poll: $q) { id } }"})"),
            "vote");
  EXPECT_EQ(name_of_call(R"({"jsonrpc": "2.0", "method": "send"})"), "send");
  EXPECT_EQ(name_of_call(R"({"query": "red shoes", "method": "card"})"), "");
  EXPECT_TRUE(is_error_of_call(R"({"data": null, "errors": [{"message": "no"}]})"));
  EXPECT_TRUE(is_error_of_call(R"({"jsonrpc": "2.0", "error": {"code": -1}})"));
  EXPECT_FALSE(is_error_of_call(R"({"data": {}, "errors": []})"));
  EXPECT_FALSE(is_error_of_call(R"({"imported": 3, "errors": [{"message": "line 2"}]})"));
}

TEST_F(Comparison, TwoSuccessesForOneItemAreAFindingUnlessTheMethodIsIdempotent) {
  test({"POST /buy", "POST /buy"});
  allow({{0, 200}, {1, 409}}, "0");
  EXPECT_EQ(judge({{0, 200}, {1, 200}}, "0"), "B got status 200 instead of 409");
  for (Request& request : *trial_.mutable_tested()) request.set_method("DELETE");
  EXPECT_EQ(judge({{0, 200}, {1, 200}}, "0"), "");
}

TEST_F(Comparison, AReplyCountsOnlyWhereNothingElseShowsItsField) {
  test({"POST /buy", "POST /buy"});
  allow({{0, 201, R"({"left": 4, "rebate": 10})"}, {1, 201, R"({"left": 3, "rebate": 0})"}},
        R"({"left": 3})");
  const MadeAnswer first{0, 201, R"({"left": 3, "rebate": 10})"};
  EXPECT_EQ(judge({first, {1, 201, R"({"left": 3, "rebate": 0})"}}, R"({"left": 3})"), "");
  EXPECT_EQ(judge({first, {1, 201, R"({"left": 3, "rebate": 10})"}}, R"({"left": 3})"),
            "the reply to B has rebate = 10 instead of 0");
}

TEST_F(Comparison, ARequestThatWasSentOnceMayNotCountTwice) {
  test({"POST /buy"});
  trial_.set_way(Trial::DISCONNECT);
  allow({{0, 201}}, "4");
  allow({{0, 201}, {0, 201}}, "3");
  allow({}, "5");
  EXPECT_EQ(judge({{0, 503}, {0, 201}}, "3"), "");
  EXPECT_NE(judge({{0, 201}}, "3"), "");
  EXPECT_NE(judge({{0, 503}, {0, 201}}, "5"), "");
}

TEST_F(Comparison, WhatDiffersAmongSerialRunsIsMaskedAndTheOrderOfAListIsIgnored) {
  test({"POST /buy"});
  allow({{0, 201}}, R"([{"at": 1, "n": 1}, {"at": 1, "n": 2}])");
  const std::string later = R"([{"at": 9, "n": 2}, {"at": 8, "n": 1}])";
  EXPECT_NE(judge({{0, 201}}, later), "");
  masks_.learn(trial_.allowed(0).outcome(), made_outcome({{0, 201}}, later));
  EXPECT_EQ(masks_.labels, std::set<std::string>{"GET /stock -> [].at"});
  EXPECT_EQ(judge({{0, 201}}, later), "");
  EXPECT_EQ(judge({{0, 201}}, R"([{"at": 7, "n": 1}])"),
            "GET /stock -> [] lacks the item with n = 2");
  masks_.patterns = {"GET /st*"};
  EXPECT_EQ(judge({{0, 201}}, "[]"), "");
}

TEST(Masks, AnotherNumberOfRecordsMasksNothing) {
  Masks masks;
  EXPECT_FALSE(masks.learn(made_outcome({}, "[1, 2]"), made_outcome({}, "[1]")));
}

}  // namespace
}  // namespace seedbed::examples
