// Validation of a user-defined saga.
#include <gtest/gtest.h>

#include <string>

#include "protocols/saga/spec_business.h"
#include "sim/core/check.h"

namespace seedbed::saga {
namespace {

using services::Answer;
using services::Draft;
using services::Request;

Answer do_nothing(const Request& /*request*/, Draft& /*rows*/) { return Answer::done(); }

Business walk() {
  Business walk{.name = "walk", .summary = "there and back"};
  walk.saga = Definition("walk")
                  .compensatable("go", {.by = "feet"})
                  .retriable("rest", {.by = "chair", .after = {"go"}});
  walk.actions = {{"go", {.perform = do_nothing, .undo = [](const Request&, Draft&) {}}},
                  {"rest", {.perform = do_nothing}}};
  return walk;
}

std::string refusal(const Business& business) {
  try {
    (void)spec_of(business);
  } catch (const ConfigError& error) {
    return error.what();
  }
  return {};
}

TEST(Business, IsRefusedWithWhatToChange) {
  EXPECT_EQ(refusal(walk()), "");
  Business idle = walk();
  idle.actions.erase("rest");
  EXPECT_NE(refusal(idle).find("step 'rest' has no action"), std::string::npos) << refusal(idle);
  Business away = walk();
  away.actions.at("go").undo = nullptr;
  EXPECT_NE(refusal(away).find("give its action an undo"), std::string::npos) << refusal(away);
  Business restless = walk();
  restless.actions.at("rest").undo = restless.actions.at("go").undo;
  EXPECT_NE(refusal(restless).find("never compensated"), std::string::npos) << refusal(restless);
  Business empty = walk();
  empty.saga = Definition("walk");
  EXPECT_NE(refusal(empty).find("0 steps"), std::string::npos) << refusal(empty);
}

}  // namespace
}  // namespace seedbed::saga
