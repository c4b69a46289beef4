// StateMachine: a state that every member of a Raft group keeps by applying the group's commands
// (Ongaro, "Consensus", 2014, chapter 6). Unlike a GroupServer it survives the loss of leadership,
// so a node can host several groups.
//
//   StateMachine<Counter> counter(env, raft::group_options(setup, members, 150ms), Counter());
//   env.serve<Add>([&](NodeId, const Add::Request& add) { return counter.execute(add.bytes()); });
//   counter.run();                                            // Never returns.
//
// A State has these members:
//
//   apply(std::string_view command)       deterministic; returns the outcome for the caller
//   std::string bytes() const             encodes a snapshot
//   bool restore(std::string_view bytes)  decodes one
//   uint64_t fingerprint() const          hashes the state in memory, for the check Coherent
//   services::FieldList fields() const    optional: lets Coherent name the fields that differ
#pragma once

#include <algorithm>
#include <concepts>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/parts/machine/field_list.h"
#include "protocols/parts/replicated/replicated.pb.h"
#include "protocols/raft/server/group_member.h"
#include "sim/core/codec.h"
#include "sim/core/future.h"

namespace seedbed::replicated {

template <class State>
concept HasFields =
    std::same_as<decltype(std::declval<const State&>().fields()), services::FieldList>;

template <class State>
class StateMachine final : private raft::GroupService {
 public:
  using Outcome = decltype(std::declval<State&>().apply(std::string_view()));

  // All members must begin with the same state.
  StateMachine(Env& env, raft::GroupOptions options, State initial)
      : env_(env),
        report_every_(options.snapshot_entries),
        longest_wait_(std::max<Duration>(1s, 4 * options.config.election_timeout)),
        state_(std::move(initial)),
        elected_(env.scheduler()),
        member_(env, std::move(options), *this) {}

  // Never returns.
  void run() {
    report_fingerprint();
    member_.run();
  }

  // All that this member has applied. It may be out of date: see confirm().
  const State& state() const { return state_; }
  // True from the time when this member has applied all earlier terms until it is deposed.
  bool leads() const { return term_.has_value(); }
  // The term in which it leads().
  std::optional<raft::Term> term() const { return term_; }
  NodeId presumed_leader() const { return member_.leader().value_or(kWorld); }
  // Blocks until leads().
  void await_leadership() {
    while (!leads()) elected_.wait();
  }
  // Calls `changed` after each command and snapshot, and when this member is deposed. It must not
  // block.
  void on_change(std::function<void()> changed) { changed_ = std::move(changed); }
  // Asks `successor` to take over (section 3.10). That may fail.
  void transfer_leadership(NodeId successor) { member_.transfer_leadership(successor); }

  // Appends the command to the log. Returns nothing if it will never be applied. The future fails
  // with kTimeout if this member is deposed first; it need not be awaited.
  std::optional<Future<Outcome>> propose(std::string_view command) {
    if (!leads() || !member_.propose(command)) return std::nullopt;
    auto [promise, future] = Promise<Outcome>::make(env_.scheduler());
    proposed_.push_back(std::move(promise));
    return std::move(future);
  }
  // Blocks until the command is applied. Fails with kUnavailable if it never will be, and with
  // kTimeout if its fate is unknown.
  Result<Outcome> execute(std::string_view command) {
    std::optional<Future<Outcome>> outcome = propose(command);
    if (!outcome) return Error::kUnavailable;
    return outcome->await(longest_wait_);
  }
  // Blocks. If it returns true, state() has every command whose outcome any member had returned
  // before the call (section 6.4).
  bool confirm() {
    const std::optional<raft::Term> term = term_;
    return term && member_.try_confirm() && term_ == term;
  }

  // The position of state() in the group's log, and waits for a position: see GroupMember.
  raft::EntryId last_applied() const { return member_.last_applied(); }
  bool await_applied(raft::LogIndex index, Duration timeout) {
    return member_.await_applied(index, timeout);
  }
  bool await_durable(raft::EntryId committed, Duration timeout) {
    return member_.await_durable(committed, timeout);
  }

 private:
  void apply(const raft::Entry& command) override {
    Outcome outcome = state_.apply(std::string_view(command.data));
    ++commands_;
    logged_bytes_ += std::string_view(command.data).size();
    if (report_every_ > 0 && commands_ % report_every_ == 0 && is_small()) report_fingerprint();
    if (command.term == term_) {
      INVARIANT(!proposed_.empty(), "the leader did not propose entry {} of its term",
                command.index);
      proposed_.front().resolve(std::move(outcome));
      proposed_.pop_front();
    }
    changed_();
  }
  // A large state waits until the log is as large: else the work would grow with the square of it.
  bool wants_snapshot() const override { return is_small() || logged_bytes_ >= snapshot_bytes_; }
  bool is_small() const { return snapshot_bytes_ < (32 << 10); }
  std::string snapshot() const override {
    report_fingerprint();
    std::string bytes = Codec::encode(commands_, state_.bytes());
    snapshot_bytes_ = bytes.size();
    logged_bytes_ = 0;
    return bytes;
  }
  bool restore(std::string_view snapshot) override {
    std::string_view bytes;
    if (!Codec::decode_into(snapshot, commands_, bytes) || !state_.restore(bytes)) return false;
    report_fingerprint();
    changed_();
    return true;
  }
  void lead(raft::Term term) override {
    term_ = term;
    elected_.notify_all();
  }
  bool deposed(raft::Term /*term*/) override {
    term_.reset();
    for (Promise<Outcome>& promise : std::exchange(proposed_, {})) promise.resolve(Error::kTimeout);
    changed_();
    return true;
  }

  void report_fingerprint() const {
    if constexpr (HasFields<State>) {
      env_.report_state(StateOrigin::kLive, [this](StateFields& fields) {
        fields.at("replicated state", commands_);
        for (auto& [name, value] : state_.fields()) fields.add(std::move(name), std::move(value));
      });
    }
    wire::Fingerprint fingerprint;
    fingerprint.set_commands(commands_);
    fingerprint.set_hash(state_.fingerprint());
    env_.probe(fingerprint);
  }

  Env& env_;
  uint64_t report_every_;
  Duration longest_wait_;  // for a command to be applied
  State state_;
  uint64_t commands_ = 0;                  // applied to `state_`
  mutable size_t snapshot_bytes_ = 0;      // of the last snapshot that this member took
  mutable size_t logged_bytes_ = 0;        // of the commands since
  std::optional<raft::Term> term_;         // in which this member leads
  std::deque<Promise<Outcome>> proposed_;  // in that term and not yet applied, in log order
  Signal elected_;
  std::function<void()> changed_ = [] {};
  raft::GroupMember member_;
};

}  // namespace seedbed::replicated
