// The sentences of release 0.4.0 get the fields that a finding has today.
#include "sim/run/stored/stored_sentence.h"

#include <gtest/gtest.h>

namespace seedbed {
namespace {

Diagnosis diagnosis_of_stored(std::string_view check, std::string_view sentence) {
  return read_stored_sentence(check, sentence).diagnosis;
}

TEST(StoredSentences, TakeTheCauseFromNeitherTheCommandNorTheOutput) {
  EXPECT_EQ(
      diagnosis_of_stored(
          "ProgramRuns",
          "n1 (db): `db 'hung for 5 s'` exited with status 1; its last lines: a | hung for 5 s"),
      (Diagnosis{.cause = Cause::kExit, .output = "a\nhung for 5 s"}));
  EXPECT_EQ(diagnosis_of_stored("ProgramRuns", "n1 hung for 100 ms of processor time").cause,
            Cause::kHang);
  EXPECT_EQ(diagnosis_of_stored("History", "get(k) returned \"hung for 1\""), Diagnosis());
}

TEST(StoredSentences, GiveThePlaceOfAnAssertionAndOfACheckersFinding) {
  EXPECT_EQ(diagnosis_of_stored("paid", "c2 (customer) found it false at bank.py:27: {\"a\": 1}"),
            (Diagnosis{Cause::kAssertion, "customer", "bank.py:27", "{\"a\": 1}"}));
  EXPECT_EQ(diagnosis_of_stored("never", "n1 reached it"), Diagnosis{Cause::kUnreachable});
  EXPECT_EQ(diagnosis_of_stored("sum", "the sum is 3 (at check.py:9)"),
            Diagnosis{.place = "check.py:9"});
}

}  // namespace
}  // namespace seedbed
