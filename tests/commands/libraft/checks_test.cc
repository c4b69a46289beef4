// The two checks of the example that no reproducer breaks: in a run, another check fails first.
#include "checks/checks.h"

#include <gtest/gtest.h>

#include <cstdint>

#include "libraft.pb.h"
#include "sim/check/payload.h"

namespace seedbed {
namespace {

template <class Payload>
void show(Checker& checker, EventKind kind, NodeId node, const Payload& payload) {
  checker.on_event(
      {.kind = kind, .node = node, .value = hash_of_type<Payload>(), .payload = &payload});
}

TEST(LibraftChecks, ElectionSafetyFailsWhenASecondServerAppendsInATerm) {
  const auto checker = libraft::make_election_safety();
  const auto append = [&](NodeId leader, uint64_t term) {
    libraft::AppendEntries message;
    message.set_term(term);
    show(*checker, EventKind::kSend, leader, message);
  };
  append(NodeId{1}, 2);
  append(NodeId{2}, 3);
  append(NodeId{1}, 2);
  EXPECT_EQ(checker->result().status, CheckStatus::kPass);
  append(NodeId{1}, 3);
  EXPECT_EQ(checker->result().message, "n2 and n1 both lead term 3");
}

TEST(LibraftChecks, StateMachineSafetyFailsWhenAnIndexHasEntriesOfTwoTerms) {
  const auto checker = libraft::make_state_machine_safety();
  const auto apply_entry_2 = [&](NodeId server, uint64_t term) {
    libraft::Applied applied;
    libraft::Applied::Item& entry = *applied.add_entries();
    entry.set_index(2);
    entry.set_term(term);
    show(*checker, EventKind::kProbe, server, applied);
  };
  apply_entry_2(NodeId{1}, 4);
  apply_entry_2(NodeId{2}, 4);
  EXPECT_EQ(checker->result().status, CheckStatus::kPass);
  apply_entry_2(NodeId{3}, 5);
  EXPECT_EQ(checker->result().message,
            "at index 2, n1 applied an entry of term 4, and n3 one of term 5");
}

}  // namespace
}  // namespace seedbed
