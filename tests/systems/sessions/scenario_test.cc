// Sessions as the testbed runs them.
#include <gtest/gtest.h>

#include <string>

#include "protocols/raft/spec.h"
#include "protocols/redis_cluster/spec.h"
#include "protocols/sessions/client.h"
#include "protocols/sessions/spec.h"
#include "tests/composed.h"

namespace seedbed::sessions {
namespace {

class SessionsTest : public ComposedTest {
 protected:
  SessionsTest() : ComposedTest({spec(), raft::spec(), redis_cluster::spec()}) {}
};

std::string option(const std::string& assignment) {
  return "component[sessions].options." + assignment;
}

void visit_as_two_users(Env& env, ComponentClient& auth) {
  const auto expect = [&](const Operation& what, const Response& expected) {
    const Response answer = auth.perform(what);
    INVARIANT(answer == expected, "{} {}", to_string(what), describe(what, answer));
  };
  const auto expect_denied = [&](const Operation& what) {
    INVARIANT(is_denied(auth.perform(what)), "{} was not denied", to_string(what));
  };
  env.sleep(500ms);
  expect_denied(authorize("ann"));
  expect(login("ann"), Response::done());
  expect(login("bob"), Response::done());
  expect(Operation::put("ann", "apples"), Response::done());
  expect(Operation::get("ann"), Response::found("apples"));
  expect(Operation::get("bob"), Response::absent());
  INVARIANT(auth.perform(Operation::put("ann", std::string(3001, 'x'))).outcome == Outcome::kFail,
            "data beyond the limit was not refused");
  expect(authorize("bob"), Response::found("user"));
  expect(set_role("bob", "admin"), Response::done());
  expect(logout("ann"), Response::done());
  expect_denied(Operation::get("ann"));
  // Longer than the idle time in all, and than the time for revocation.
  for (int i = 0; i < 3; ++i) {
    env.sleep(400ms);
    expect(Operation::get("bob"), Response::absent());
    if (i == 0) expect_denied(replay("ann"));
  }
  expect(authorize("bob"), Response::found("admin"));
  env.sleep(1200ms);
  expect_denied(authorize("bob"));
}

TEST_F(SessionsTest, AServerOfAnotherComponentHoldsTheSessionsOfSeveralUsers) {
  for (const std::string form : {"form=SERVER_SIDE", "form=CLIENT_SIDE"}) {
    expect_script_passes("sessions",
                         {option(form), option("idle_ms=700"), option("revocation_ms=300")},
                         visit_as_two_users);
  }
}

TEST_F(SessionsTest, AFailoverOfRedisBringsALoggedOutSessionBack) {
  EXPECT_NE(first_seed_with(load("sessions/on_redis_cluster"), "sessions:LogoutHolds",
                            CheckStatus::kExpectedWeakness, "SS-W2", 200),
            0U);
}

TEST_F(SessionsTest, AFailoverOfRedisLosesASession) {
  EXPECT_NE(first_seed_with(load("sessions/on_redis_cluster"), "sessions:NoFalseDenial",
                            CheckStatus::kExpectedWeakness, "SS-W1", 100),
            0U);
}

TEST_F(SessionsTest, ASessionThatARequestBringsBackIsAViolationOnEitherStore) {
  for (const char* name : {"sessions/partitions", "sessions/on_redis_cluster"}) {
    Scenario scenario = load(name);
    set_mutant(scenario, "sessions.ch11-writes-back-blindly");
    EXPECT_NE(first_seed_with(scenario, "sessions:LogoutHolds", CheckStatus::kViolation, "", 10),
              0U)
        << name;
  }
}

TEST_F(SessionsTest, ABusyTokenRevealsALogoutThatIsForgottenAfterTheIdleTime) {
  Scenario scenario = load("sessions/revocations");
  set_mutant(scenario, "sessions.logout-forgotten-early");
  EXPECT_NE(first_seed_with(scenario, "sessions:LogoutHolds", CheckStatus::kViolation, "", 20), 0U);
}

TEST_F(SessionsTest, AnAlteredFieldRevealsAVerifierThatIgnoresIt) {
  Scenario scenario = load("sessions/revocations");
  set_mutant(scenario, "sessions.format-unchecked");
  EXPECT_NE(first_seed_with(scenario, "sessions:NoForgery", CheckStatus::kViolation, "", 3), 0U);
}

TEST_F(SessionsTest, AtMostAThirdOfEverythingEndsAsAWeakness) {
  const Scenario scenario = load("sessions/everything");
  int weaknesses = 0;
  for (uint64_t seed = 1; seed <= 60; ++seed) {
    if (runner.run(scenario, seed).verdict == Verdict::kExpectedWeakness) ++weaknesses;
  }
  EXPECT_LE(weaknesses, 20);
}

TEST_F(SessionsTest, OnlyAClientSideTokenCanBeRolledBack) {
  const auto rolls_back = [&](const std::string& form) {
    return first_seed_with(load("sessions/tokens", {option(form)}), "sessions:SessionData",
                           CheckStatus::kExpectedWeakness, "CS-W2", 10) != 0;
  };
  EXPECT_TRUE(rolls_back("form=CLIENT_SIDE"));
  EXPECT_FALSE(rolls_back("form=SERVER_SIDE"));
}

TEST_F(SessionsTest, ClocksBeyondTheAllowanceEndSessionsEarly) {
  EXPECT_NE(first_seed_with(load("sessions/skewed_clocks"), "sessions:NoFalseDenial",
                            CheckStatus::kAssumptionBroken, "SS-W3", 10),
            0U);
}

TEST_F(SessionsTest, OffsetsBeyondHalfTheAllowanceAreRefused) {
  EXPECT_NO_THROW(load("sessions/calm", {"clocks.max_offset_ms=100"}));
  EXPECT_THROW(load("sessions/calm", {"clocks.max_offset_ms=101"}), ConfigError);
}

}  // namespace
}  // namespace seedbed::sessions
