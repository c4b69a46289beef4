// Tests the invariants of the service's parts with synthetic events.
#include "protocols/outbox/invariants.h"

#include <gtest/gtest.h>

#include "protocols/outbox/invariants_cleanup.h"
#include "tests/engine/check/message_event.h"

namespace seedbed::outbox {
namespace {

constexpr NodeId kServer{1}, kFrontEnd{5};

void show(Checker& checker, const google::protobuf::Message& sent) {
  checker.on_event(message_event(EventKind::kSend, kServer, sent, kFrontEnd));
}

TEST(Durability, FindsWhatIsShownBeforeTheDiskHasIt) {
  const auto disks = std::make_shared<PartDisks>(Parts{.database = kServer});
  const auto checker = make_durability(disks);
  wire::Select::Response row;
  show(*checker, row);
  EXPECT_FALSE(checker->violated()) << "nothing is shown";
  row.set_found(true);
  row.set_value("new");
  show(*checker, row);
  EXPECT_TRUE(checker->violated());
}

TEST(PermitsOnce, FindsAPermitThatIsGivenAgain) {
  const auto checker = make_permits_once(kServer);
  wire::Remember::Response answer;
  show(*checker, answer);
  answer.set_permit(1);
  show(*checker, answer);
  answer.set_permit(2);
  show(*checker, answer);
  EXPECT_FALSE(checker->violated());
  show(*checker, answer);
  EXPECT_TRUE(checker->violated());
}

TEST(PermitsExpire, FindsARefusalAfterTheLastPermitHasExpired) {
  const auto checker = make_permits_expire(100ms);
  const auto answer_at = [&](Duration time, uint64_t permit) {
    wire::Remember::Response answer;
    answer.set_permit(permit);
    TraceEvent event = message_event(EventKind::kSend, kServer, answer, kFrontEnd);
    event.index = EventIndex{static_cast<uint64_t>(time / 1ms)};
    event.time += time;
    checker->on_event(event);
  };
  answer_at(10ms, 1);
  answer_at(100ms, 0);
  EXPECT_FALSE(checker->violated());
  answer_at(200ms, 0);
  EXPECT_TRUE(checker->violated());
}

}  // namespace
}  // namespace seedbed::outbox
