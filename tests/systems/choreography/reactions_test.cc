// How a service reacts to an order's event, given the events that it received earlier.
#include "protocols/choreography/core/reactions.h"

#include <gtest/gtest.h>

#include "protocols/parts/shop/order.h"

namespace seedbed::choreography {
namespace {

// A service with its inbox. Its actions are formatted as "charge" and "undo charge".
class Ear {
 public:
  explicit Ear(std::string_view service) : service_(service) {}

  std::vector<std::string> hear(What what, const std::string& step) {
    const News news{.order = "c7.1", .what = what, .step = step, .why = "so", .input = "apples"};
    const services::Event event = to_event(news);
    heard_[event.key] = event.body;
    std::vector<std::string> deeds;
    for (const Deed& deed : react(definition_, service_, known(), news)) {
      const std::string& name = definition_.steps()[deed.step].name;
      deeds.push_back(deed.undo ? "undo " + name : name);
    }
    return deeds;
  }
  Known known() const { return {heard_, "c7.1"}; }
  const saga::Definition& definition() const { return definition_; }

 private:
  saga::Definition definition_ = saga::order_saga();
  std::string service_;
  services::Events heard_;
};

using Deeds = std::vector<std::string>;

TEST(Reactions, AStepBeginsWhenAllAreDoneAfterWhichItComes) {
  Ear payment(saga::kPayment);
  EXPECT_EQ(payment.hear(What::kDone, "book"), Deeds());
  EXPECT_EQ(payment.hear(What::kDone, "reserve"), Deeds{"charge"});
  EXPECT_EQ(payment.hear(What::kDone, "reserve"), Deeds{"charge"}) << "its desk knows that it has";
}

TEST(Reactions, AStepIsTakenBackWhenNothingRestsOnItAnyMore) {
  Ear inventory(saga::kInventory);
  EXPECT_EQ(inventory.hear(What::kPlaced, "customer"), Deeds{"reserve"});
  EXPECT_EQ(inventory.hear(What::kRefused, "dispatch"), Deeds()) << "the customer may have paid";
  EXPECT_EQ(inventory.hear(What::kUndone, "charge"), Deeds{"undo reserve"});
}

TEST(Reactions, ARefusalMakesLaterStepsImpossible) {
  Ear inventory(saga::kInventory);
  EXPECT_EQ(inventory.hear(What::kRefused, "book"), Deeds{"undo reserve"}) << "nobody will charge";
  Ear payment(saga::kPayment);
  EXPECT_EQ(payment.hear(What::kRefused, "book"), Deeds()) << "it will never be asked to";
}

TEST(Reactions, OnlyThePivotIsAskedWhetherAnOrderCanBeTakenBack) {
  EXPECT_EQ(Ear(saga::kShipping).hear(What::kUnwanted, "customer"), Deeds{"undo dispatch"});
  EXPECT_EQ(Ear(saga::kPayment).hear(What::kUnwanted, "customer"), Deeds());
  EXPECT_EQ(listeners(saga::order_saga(), {.what = What::kUnwanted, .step = "customer"}),
            Deeds{std::string(saga::kShipping)});
}

TEST(Reactions, WhatIsTakenBackIsToldToEarlierStepsOnly) {
  const saga::Definition order = saga::order_saga();
  EXPECT_EQ(listeners(order, {.what = What::kUndone, .step = "reserve"}), Deeds());
  EXPECT_EQ(listeners(order, {.what = What::kUndone, .step = "charge"}),
            (Deeds{std::string(saga::kInventory), std::string(saga::kShipping)}));
}

TEST(Reactions, AnOrderIsOverWhenAllIsDoneOrNothingCanStand) {
  Ear done("monitor");
  for (const saga::Step& step : done.definition().steps()) {
    EXPECT_FALSE(is_over(done.definition(), done.known()));
    done.hear(What::kDone, step.name);
  }
  EXPECT_TRUE(is_over(done.definition(), done.known()));
  Ear back("monitor");
  back.hear(What::kDone, "book");
  back.hear(What::kRefused, "reserve");
  EXPECT_EQ(back.known().refusal(), "so");
  EXPECT_FALSE(is_over(back.definition(), back.known())) << "a courier is still booked";
  back.hear(What::kUndone, "book");
  EXPECT_TRUE(is_over(back.definition(), back.known()));
}

TEST(Reactions, KnowOneOrderFromAnother) {
  services::Events heard;
  const auto add = [&](const News& news) { heard[news.key()] = to_event(news).body; };
  add({.order = "c7.12", .what = What::kRefused, .step = "book", .why = "no"});
  EXPECT_FALSE(Known(heard, "c7.1").refusal().has_value());
  EXPECT_TRUE(Known(heard, "c7.12").refusal().has_value());
}

TEST(NewsTest, IsTheSameAfterItsBytes) {
  const News news{
      .order = "c7.1", .what = What::kRefused, .step = "charge", .why = "no", .input = "x"};
  EXPECT_EQ(news_from(to_event(news).body), news);
  EXPECT_FALSE(news_from("nonsense").has_value());
  EXPECT_FALSE(news_from(to_event(news).body + "x").has_value());
}

}  // namespace
}  // namespace seedbed::choreography
