#include "protocols/primary_backup/words.h"

#include <fmt/format.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "protocols/parts/idempotent/words.h"
#include "protocols/parts/storage/written.h"
#include "protocols/primary_backup/primary_backup.pb.h"
#include "protocols/primary_backup/records.h"
#include "protocols/raft/words.h"
#include "sim/check/payload.h"
#include "sim/check/stored_text.h"

namespace seedbed::primary_backup {
namespace {

std::string in_words(const wire::Replicate::Request& request) {
  const int count = request.entries_size();
  if (count == 0) return fmt::format("e{} heartbeat", request.epoch());
  const wire::Entry& last = request.entries(count - 1);
  if (count > 1) {
    return fmt::format("e{} entries {} to {}", request.epoch(), request.entries(0).id().index(),
                       last.id().index());
  }
  return fmt::format("e{} entry {}: {}", request.epoch(), last.id().index(),
                     idempotent::command_in_words(last.command()));
}

std::string record(uint8_t type, std::string_view payload) {
  const std::optional<Record> record = decode_record(type, payload);
  if (!record) return "";
  if (const auto* entry = std::get_if<LogEntry>(&*record)) {
    return fmt::format("entry {} of e{}: {}", entry->id.index, number(entry->id.epoch),
                       idempotent::command_in_words(entry->command));
  }
  if (const auto* cut = std::get_if<Truncated>(&*record)) {
    return fmt::format("drops its entries from {} on", cut->from);
  }
  if (const auto* epoch = std::get_if<EpochSeen>(&*record)) {
    return fmt::format("follows e{}", number(epoch->epoch));
  }
  return fmt::format("a state behind entry {}", std::get<Installed>(*record).id.index);
}

// Replays the commands that each replica reports into a shadow store, and compares the states.
class Reader {
 public:
  std::string read(const TraceEvent& event) {
    if (const auto* write = payload_as<wire::Write::Request>(event)) {
      if (auto command = idempotent::decode_command(write->command())) {
        const std::pair key(command->client, command->sequence);
        commands_.insert_or_assign(key, *std::move(command));
      }
    } else if (const auto* change = payload_as<wire::RoleChanged>(event)) {
      return change->primary() ? fmt::format("PRIMARY e{}", change->epoch()) : "deposed";
    } else if (const auto* restored = payload_as<wire::Restored>(event)) {
      restore(replicas_[event.node], *restored);
    } else if (const auto* applied = payload_as<wire::Applied>(event)) {
      return apply(replicas_[event.node], *applied);
    }
    return {};
  }

 private:
  struct Replica {
    idempotent::Store store;
    uint64_t index = 0;
    bool known = true;  // `store` matches the replica's state
  };

  // The restored state may come from any replica.
  void restore(Replica& replica, const wire::Restored& restored) {
    replica.known = false;
    for (const auto& [node, other] : replicas_) {
      if (!other.known || other.store.hash() != restored.state_hash()) continue;
      replica.store = idempotent::Store(other.store);
      replica.known = true;
      break;
    }
    replica.index = restored.id().index();
  }

  std::string apply(Replica& replica, const wire::Applied& applied) {
    const uint64_t index = applied.id().index();
    if (index == 1) replica = Replica();  // the replica starts from an empty state
    if (index != replica.index + 1) replica.known = false;
    replica.index = index;
    std::string text = fmt::format("apply {}", index);
    const auto asked = commands_.find({applied.client(), applied.sequence()});
    const idempotent::Command command =
        asked == commands_.end() ? idempotent::Command() : asked->second;
    const bool whole = replica.known && (applied.client() == 0 || asked != commands_.end());
    if (!whole) {
      replica.known = false;
      return text;
    }
    if (applied.client() != 0) text += ": " + idempotent::in_words(command);
    const std::string* value = replica.store.value(command.key);
    const std::string before = value == nullptr ? "nothing" : stored_text(*value);
    idempotent::Store ignoring({.overwrites = false});
    ignoring.restore(replica.store.data());
    replica.store.apply(command);
    if (replica.store.hash() == applied.state_hash()) return text;
    const std::string* now = replica.store.value(command.key);
    const std::string due = now == nullptr ? "nothing" : stored_text(*now);
    ignoring.apply(command);
    if (ignoring.hash() == applied.state_hash()) {
      replica.store.restore(ignoring.data());
      return fmt::format("!{}, but {} stays {}, and should be {}", text, command.key, before, due);
    }
    replica.known = false;
    return fmt::format("!{}, but its state is not what follows: {} was {} and should be {} now",
                       text, command.key, before, due);
  }

  std::map<std::pair<uint64_t, uint64_t>, idempotent::Command> commands_;  // by client and number
  std::map<NodeId, Replica> replicas_;
};

}  // namespace

std::string content(const TraceEvent& event) {
  const bool of_replica = event.name.starts_with(kDirectory);
  if (event.kind == EventKind::kDurable && of_replica) return storage::written(event, record);
  if (const auto* write = payload_as<wire::Write::Request>(event)) {
    return idempotent::command_in_words(write->command());
  }
  if (const auto* done = payload_as<wire::Write::Response>(event)) {
    return done->reply() == wire::REPLY_DONE ? "done" : "not done";
  }
  if (const auto* read = payload_as<wire::Read::Request>(event)) return read->key();
  if (const auto* read = payload_as<wire::Read::Response>(event)) {
    if (read->reply() != wire::REPLY_DONE) return "not here, or not now";
    return read->found() ? stored_text(read->value()) : "nothing";
  }
  if (const auto* entries = payload_as<wire::Replicate::Request>(event)) return in_words(*entries);
  if (const auto* answer = payload_as<wire::Replicate::Response>(event)) {
    return answer->accepted() ? fmt::format("e{} has {}", answer->epoch(), answer->match())
                              : fmt::format("refused, follows e{}", answer->epoch());
  }
  if (const auto* fence = payload_as<wire::Fence::Request>(event)) {
    return fmt::format("e{}", fence->epoch());
  }
  if (const auto* fence = payload_as<wire::Fence::Response>(event)) {
    return fmt::format("{}, log ends at {}", fence->granted() ? "granted" : "refused",
                       fence->last().index());
  }
  return raft::content(event);  // a message of the authority
}

std::function<std::string(const TraceEvent& event)> make_caption() {
  return [reader = std::make_shared<Reader>()](const TraceEvent& event) {
    return reader->read(event);
  };
}

}  // namespace seedbed::primary_backup
