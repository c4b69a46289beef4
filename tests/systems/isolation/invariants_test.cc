// Tests the server's invariants with synthetic events.
#include "protocols/isolation/invariants.h"

#include <gtest/gtest.h>

#include "protocols/isolation/isolation.pb.h"
#include "tests/engine/check/message_event.h"

namespace seedbed::isolation {
namespace {

constexpr NodeId kServer{1}, kClient{2};

void show(Checker& checker, const google::protobuf::Message& sent) {
  checker.on_event(message_event(EventKind::kSend, kServer, sent, kClient));
}

// A transaction that reads a key, and is told that it is committed.
std::unique_ptr<Checker> after_reading(const wire::Value& value) {
  auto checker = make_durable(std::make_shared<CommitLog>(kServer));
  wire::Read::Response read;
  read.mutable_id()->set_n(1);
  read.set_outcome(wire::OUTCOME_GOES_ON);
  read.add_keys("k");
  *read.add_found() = value;
  show(*checker, read);
  EXPECT_FALSE(checker->violated()) << "it may yet become durable";
  wire::Commit::Response committed;
  committed.mutable_id()->set_n(1);
  committed.set_outcome(wire::OUTCOME_COMMITTED);
  show(*checker, committed);
  return checker;
}

TEST(Durable, FindsWhoHasReadWhatTheDiskDoesNotHave) {
  EXPECT_FALSE(after_reading({})->violated()) << "there was nothing to read";
  wire::Value value;
  value.set_present(true);
  value.set_bytes("new");
  EXPECT_TRUE(after_reading(value)->violated());
}

}  // namespace
}  // namespace seedbed::isolation
