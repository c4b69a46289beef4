#include "protocols/raft/words.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <variant>

#include "protocols/parts/storage/written.h"
#include "protocols/raft/core/ready.h"
#include "protocols/raft/kv/command.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"
#include "sim/check/stored_text.h"
#include "sim/core/join.h"
#include "sim/trace/field_format.h"

namespace seedbed::raft {
namespace {

std::string or_nothing(const std::optional<std::string>& value) {
  return value ? stored_text(*value) : "nothing";
}

// "if a1 is 100, a1=77", "read a1".
struct StepInWords {
  std::string operator()(const Get& get) const { return "read " + get.key; }
  std::string operator()(const Append& append) const {
    return fmt::format("{}+{}", append.key, stored_text(append.suffix));
  }
  std::string operator()(const Expect& expect) const {
    return fmt::format("if {} is {}", expect.key, or_nothing(expect.value));
  }
  std::string operator()(const Put& put) const {
    return fmt::format("{}={}", put.key, stored_text(put.value));
  }
  std::string operator()(const Delete& erase) const { return erase.key + "=nothing"; }
  std::string operator()(const Add& add) const {
    return fmt::format("{}{:+}", add.key, add.amount);
  }
  std::string operator()(const AtLeast& at_least) const {
    return fmt::format("if {} >= {}", join_with(at_least.keys, "+"), at_least.least);
  }
};

std::string in_words(const Transaction& transaction) {
  std::string text;
  for (const Transaction::Step& step : transaction.steps) {
    const std::string words = std::visit(StepInWords(), step);
    if (words.find("last/") != std::string::npos) continue;  // a deduplication record
    text += (text.empty() ? "" : ", ") + words;
  }
  return text;
}

std::string in_words(const Command& command) {
  if (std::holds_alternative<KeepAlive>(command)) return "keep alive";
  if (const auto* activate = std::get_if<Activate>(&command)) {
    return fmt::format("version {} from here on", number(activate->version));
  }
  const auto* one = std::get_if<Request>(&command);
  if (one == nullptr) return "register";
  const auto* transaction = std::get_if<Transaction>(&one->operation);
  return transaction == nullptr ? to_string(one->operation) : in_words(*transaction);
}

std::string in_words(const wire::ClientCommand::Request& request) {
  const std::optional<Command> command = decode_command(request.command());
  return command ? in_words(*command) : "";
}

struct BriefOperation {
  std::string operator()(const Get& get) const { return "get " + get.key; }
  std::string operator()(const Put& put) const { return put.key + "=" + put.value; }
  std::string operator()(const Append& append) const { return append.key + "+=" + append.suffix; }
  std::string operator()(const Cas& cas) const { return "cas " + cas.key; }
  std::string operator()(const Delete& erase) const { return "del " + erase.key; }
  std::string operator()(const Transaction& transaction) const { return in_words(transaction); }
};

std::string record(uint8_t type, std::string_view payload) {
  const std::optional<WalRecord> record = decode_record(type, payload);
  if (!record) return "";
  if (const auto* entry = std::get_if<WalEntry>(&*record)) return in_words(*entry);
  if (const auto* cut = std::get_if<WalTruncate>(&*record)) {
    return fmt::format("drops its entries from {} on", cut->from);
  }
  const auto& state = std::get<HardState>(*record);
  return state.voted_for
             ? fmt::format("term {}, vote for n{}", number(state.term), number(*state.voted_for))
             : fmt::format("term {}, no vote", number(state.term));
}

// What a transaction has read is a list of values.
std::string found(const std::string& value) {
  const bool text = std::all_of(value.begin(), value.end(), [](char c) { return c >= ' '; });
  const std::optional<FoundValues> reads = text ? std::nullopt : decode_found(value);
  if (!reads || reads->empty()) return stored_text(value);
  std::string list;
  for (const auto& one : *reads) list += (list.empty() ? "" : " ") + or_nothing(one);
  return list;
}

std::string answer(wire::Reply reply, const std::string& value) {
  switch (reply) {
    case wire::REPLY_EXECUTED: return value.empty() ? "executed" : found(value);
    case wire::REPLY_NOT_LEADER: return "not the leader";
    case wire::REPLY_BUSY: return "busy";
    default: return "unknown";
  }
}

std::string in_words(const wire::AppendEntries& append) {
  const int count = append.entries_size();
  if (count == 0) return fmt::format("t{} heartbeat, round {}", append.term(), append.round());
  const uint64_t first = append.entries(0).index();
  const uint64_t last = append.entries(count - 1).index();
  return first == last ? fmt::format("t{} entry {}", append.term(), first)
                       : fmt::format("t{} entries {} to {}", append.term(), first, last);
}

std::string format_role(uint64_t role) { return std::string(to_string(static_cast<Role>(role))); }

std::string format_server(uint64_t id) { return id == 0 ? "none" : fmt::format("n{}", id); }

const std::array kFieldFormats{
    FieldFormat("seedbed.raft.wire.RoleChanged.role", format_role),
    FieldFormat("seedbed.raft.wire.RoleChanged.leader", format_server),
    FieldFormat("seedbed.raft.wire.TransferChanged.to", format_server),
    FieldFormat("seedbed.raft.wire.Configuration.voters", format_server),
    FieldFormat("seedbed.raft.wire.Configuration.outgoing", format_server),
    FieldFormat("seedbed.raft.wire.Configuration.learners", format_server),
    FieldFormat("seedbed.raft.wire.Configuration.removed", format_server),
};

}  // namespace

std::string in_words(const WalEntry& entry) {
  std::string text = fmt::format("entry {} of t{}", entry.index, number(entry.term));
  if (entry.kind != EntryKind::kCommand) return text;
  const std::optional<Stamped> stamped = decode_stamped(entry.data);
  return stamped ? text + ": " + in_words(stamped->command) : text;
}

CommandText command_text(const Entry& entry) {
  if (entry.kind == EntryKind::kNoOp) return {.brief = "no-op", .full = "a new leader's no-op"};
  if (entry.kind == EntryKind::kConfiguration)
    return {.brief = "members", .full = "a new configuration"};
  const std::optional<Stamped> stamped = decode_stamped(entry.data);
  if (!stamped) return {.brief = "?", .full = "an unknown command"};
  const std::string full = in_words(stamped->command);
  const auto* request = std::get_if<Request>(&stamped->command);
  return {.brief = request == nullptr ? full : std::visit(BriefOperation(), request->operation),
          .full = full};
}

std::string content(const TraceEvent& event) {
  if (event.kind == EventKind::kDurable) return storage::written(event, record);
  if (const auto* asked = payload_as<wire::ClientCommand::Request>(event)) return in_words(*asked);
  if (const auto* done = payload_as<wire::ClientCommand::Response>(event)) {
    return answer(done->reply(), done->value());
  }
  if (const auto* asked = payload_as<wire::ClientQuery::Request>(event)) return asked->key();
  if (const auto* done = payload_as<wire::ClientQuery::Response>(event)) {
    return answer(done->reply(), done->value());
  }
  if (const auto* append = payload_as<wire::AppendEntries>(event)) return in_words(*append);
  if (const auto* ack = payload_as<wire::AppendEntriesResponse>(event)) {
    return ack->success()
               ? fmt::format("t{} has {}, round {}", ack->term(), ack->match(), ack->round())
               : fmt::format("t{} refused", ack->term());
  }
  if (const auto* vote = payload_as<wire::RequestVote>(event)) {
    return fmt::format("t{}{}", vote->term(), vote->pre_vote() ? " pre-vote" : "");
  }
  if (const auto* vote = payload_as<wire::RequestVoteResponse>(event)) {
    return fmt::format("t{}{} {}", vote->requested(), vote->pre_vote() ? " pre-vote" : "",
                       vote->granted() ? "yes" : "no");
  }
  if (const auto* index = payload_as<wire::ReadIndexResponse>(event)) {
    return fmt::format("entry {}", index->index());
  }
  if (const auto* snapshot = payload_as<wire::InstallSnapshot>(event)) {
    return fmt::format("t{} through {}, from byte {}", snapshot->term(), snapshot->last().index(),
                       snapshot->offset());
  }
  return "";
}

}  // namespace seedbed::raft
