#include "sim/check/workloads/log.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/text.h"

namespace seedbed {
namespace {

// A record, and the operation that sent or polled it.
struct LogSighting {
  const LogOperation* operation = nullptr;
  const LogRecord* record = nullptr;

  const Entry* entry() const { return operation->entry; }
  int64_t offset() const { return record->offset.value_or(0); }
};

// What is known of one value in one log.
struct LogMessage {
  std::vector<const LogOperation*> senders;  // those that did not fail
  const LogOperation* failed_sender = nullptr;
  std::map<int64_t, LogSighting> offsets;
  bool polled = false;
  bool polled_by_ok = false;
};

struct KeyLog {
  std::map<std::string_view, LogMessage> messages;
  std::map<int64_t, LogSighting> by_offset;   // the first sighting at each offset
  std::optional<LogSighting> highest_polled;  // by an ok operation
  const Entry* last_empty_poll = nullptr;     // a consumer's last poll, without a message of it
};

using LogPositions = std::map<std::string_view, LogSighting>;  // the last record of each key

struct LogClient {
  LogPositions sent;
  LogPositions polled;
  const LogOperation* assignment = nullptr;  // the last ok assign or subscribe
  const LogOperation* last_poll = nullptr;   // the last ok one since then
};

bool has_key(const std::vector<std::string>& keys, std::string_view key) {
  return std::find(keys.begin(), keys.end(), key) != keys.end();
}

std::string record_text(const LogRecord& record) {
  const std::string where = record.offset ? fmt::format("at offset {} of", *record.offset) : "in";
  return fmt::format("{} {} key {}", in_quotes(record.value), where, record.key);
}

std::string client_of(const LogOperation& operation) {
  return client_name(operation.entry->client);
}

class LogJudge {
 public:
  explicit LogJudge(std::span<const LogOperation> operations) : operations_(operations) {}

  WorkloadOutcome run() {
    for (const LogOperation& operation : operations_) note_senders(operation);
    for (const LogOperation& operation : operations_) check_polled(operation);
    for (const LogOperation& operation : operations_) place_sent(operation);
    for (const LogOperation& operation : operations_) follow_client(operation);
    for (const auto& client : clients_) note_last_poll(client.second);
    check_delivery();
    check_cycles();
    if (outcome_.undecided.empty() && (!any_sent_ || !any_polled_)) {
      outcome_.undecided = any_polled_ ? "the history has no send, so what was polled is not known "
                                         "to have been sent"
                                       : "no ok poll returned a message: nothing shows what the "
                                         "logs hold";
    }
    if (allowed_jumps_ > 0) {
      outcome_.notes.push_back(fmt::format(
          "skips and non-monotonic polls after a subscribe, which a rebalance may cause: {}",
          allowed_jumps_));
    }
    outcome_.keys = logs_.size();
    return std::move(outcome_);
  }

 private:
  LogMessage& message_of(const LogRecord& record) {
    return logs_[record.key].messages[record.value];
  }

  void note_senders(const LogOperation& operation) {
    if (operation.entry->ok() && (operation.polls || !operation.sent.empty())) ++outcome_.evaluated;
    for (const LogRecord& record : operation.sent) {
      any_sent_ = true;
      if (operation.entry->outcome() == Outcome::kFail) {
        message_of(record).failed_sender = &operation;
      } else {
        message_of(record).senders.push_back(&operation);
      }
    }
  }

  // A poll must return committed messages only, whatever becomes of its own transaction.
  void check_polled(const LogOperation& operation) {
    for (const LogRecord& record : operation.polled) {
      LogMessage& message = message_of(record);
      message.polled = true;
      check_source(operation, record, message);
      if (message.senders.empty() && message.failed_sender != nullptr) continue;
      const LogSighting sighting{&operation, &record};
      place(sighting);
      if (!operation.entry->ok()) continue;
      any_polled_ = message.polled_by_ok = true;
      std::optional<LogSighting>& highest = logs_[record.key].highest_polled;
      if (record.offset && (!highest || highest->offset() < *record.offset)) highest = sighting;
    }
  }

  void check_source(const LogOperation& reader, const LogRecord& record,
                    const LogMessage& message) {
    const auto report = [&](std::string_view name, const LogOperation* sender,
                            std::string_view why) {
      outcome_.add(name, {sender != nullptr ? sender->entry : nullptr, reader.entry}, [&] {
        return fmt::format("{} polled {}, {}", client_of(reader), record_text(record), why);
      });
    };
    const std::vector<const LogOperation*>& senders = message.senders;
    if (senders.empty() && message.failed_sender != nullptr) {
      if (reader.entry->ok()) report("aborted-read", message.failed_sender, "whose send failed");
    } else if (senders.empty()) {
      if (any_sent_) report("unsent-read", nullptr, "which nobody sent");
    } else if (precedes(*reader.entry, *senders.front()->entry)) {
      report("unsent-read", senders.front(), "before its send began");
    } else if (senders.size() == 1 && senders.front() == &reader) {
      report("precommitted-read", nullptr, "which the same transaction sent and had not committed");
    }
  }

  // A transaction of unknown outcome committed if an ok poll returned one of its messages.
  bool has_committed(const LogOperation& operation) {
    if (operation.entry->outcome() != Outcome::kInfo) return operation.entry->ok();
    return std::any_of(operation.sent.begin(), operation.sent.end(), [&](const LogRecord& record) {
      const LogMessage& message = message_of(record);
      return message.polled_by_ok && message.senders.size() == 1;
    });
  }

  void place_sent(const LogOperation& operation) {
    if (!has_committed(operation)) return;
    for (const LogRecord& record : operation.sent) place({&operation, &record});
  }

  void place(const LogSighting& sighting) {
    const LogRecord& record = *sighting.record;
    LogMessage& message = message_of(record);
    if (!record.offset || !message.offsets.try_emplace(*record.offset, sighting).second) return;
    const LogSighting& first =
        logs_[record.key].by_offset.try_emplace(*record.offset, sighting).first->second;
    if (first.record->value != record.value) {
      outcome_.add("inconsistent-offsets", {first.entry(), sighting.entry()}, [&] {
        return fmt::format("{} saw {}, and {} saw {} there", client_of(*first.operation),
                           record_text(*first.record), client_of(*sighting.operation),
                           in_quotes(record.value));
      });
    }
    if (message.offsets.size() <= std::max<size_t>(message.senders.size(), 1)) return;
    const LogSighting& lowest = message.offsets.begin()->second;
    const LogSighting& highest = message.offsets.rbegin()->second;
    outcome_.add("duplicate", {lowest.entry(), highest.entry()}, [&] {
      return fmt::format("{} is also at offset {}: it is in the log more often than it was sent",
                         record_text(*lowest.record), highest.offset());
    });
  }

  void follow_client(const LogOperation& operation) {
    LogClient& client = clients_[operation.entry->client];
    if (operation.kind != LogOperation::Kind::kTransaction) {
      reassign(operation, &client);
      return;
    }
    if (operation.entry->ok()) follow_sends(operation, &client);
    follow_polls(operation, &client);
  }

  static void reassign(const LogOperation& operation, LogClient* client) {
    if (operation.entry->outcome() == Outcome::kFail) return;
    const bool same_kind =
        client->assignment == nullptr || client->assignment->kind == operation.kind;
    const bool continues = operation.entry->ok() && !operation.seeks && same_kind;
    std::erase_if(client->polled, [&](const auto& position) {
      return !continues || !has_key(operation.keys, position.first);
    });
    client->assignment = &operation;
    client->last_poll = nullptr;
  }

  void follow_sends(const LogOperation& operation, LogClient* client) {
    for (const LogRecord& record : operation.sent) {
      if (!record.offset) continue;
      const LogSighting next{&operation, &record};
      const auto [position, fresh] = client->sent.try_emplace(record.key, next);
      const LogSighting last = std::exchange(position->second, next);
      if (fresh || last.offset() < next.offset()) continue;
      report_step(last.operation == &operation ? "int-nonmonotonic-send" : "nonmonotonic-send",
                  "sent", last, next, nullptr);
    }
  }

  void follow_polls(const LogOperation& operation, LogClient* client) {
    const bool subscribed =
        client->assignment != nullptr && client->assignment->kind == LogOperation::Kind::kSubscribe;
    for (const LogRecord& record : operation.polled) {
      if (!record.offset || has_key(operation.rebalanced, record.key)) continue;
      const LogSighting next{&operation, &record};
      const auto [position, fresh] = client->polled.try_emplace(record.key, next);
      const LogSighting last = std::exchange(position->second, next);
      if (!fresh) check_poll_step(last, next, subscribed);
    }
    for (const std::string& key : operation.rebalanced) client->polled.erase(key);
    if (operation.entry->ok()) {
      if (operation.polls) client->last_poll = &operation;
      return;
    }
    // After an abort the consumer may go on, or return to its committed offsets.
    for (const LogRecord& record : operation.polled) client->polled.erase(record.key);
    if (operation.polls && operation.entry->outcome() == Outcome::kInfo) client->polled.clear();
  }

  void check_poll_step(const LogSighting& last, const LogSighting& next, bool subscribed) {
    const std::map<int64_t, LogSighting>& log = logs_[next.record->key].by_offset;
    const auto following = log.upper_bound(last.offset());
    const bool skips = following != log.end() && following->first < next.offset();
    if (!skips && last.offset() < next.offset()) return;
    const bool internal = last.operation == next.operation;
    if (!internal && subscribed) {
      ++allowed_jumps_;
    } else if (skips) {
      report_step(internal ? "int-poll-skip" : "poll-skip", "polled", last, next,
                  &following->second);
    } else {
      report_step(internal ? "int-nonmonotonic-poll" : "nonmonotonic-poll", "polled", last, next,
                  nullptr);
    }
  }

  void report_step(std::string_view name, std::string_view verb, const LogSighting& last,
                   const LogSighting& next, const LogSighting* skipped) {
    const Entry* before = last.operation == next.operation ? nullptr : last.entry();
    outcome_.add(
        name, {before, next.entry(), skipped != nullptr ? skipped->entry() : nullptr}, [&] {
          std::string text =
              fmt::format("{} {} {}, and next {} at offset {}", client_of(*next.operation), verb,
                          record_text(*last.record), in_quotes(next.record->value), next.offset());
          if (skipped == nullptr) return text + ", which is not higher";
          return text + fmt::format(", which skips {} at offset {}",
                                    in_quotes(skipped->record->value), skipped->offset());
        });
  }

  void note_last_poll(const LogClient& client) {
    if (client.last_poll == nullptr) return;
    std::set<std::string_view> keys;
    for (const auto& position : client.polled) keys.insert(position.first);
    if (client.assignment != nullptr) {
      keys.insert(client.assignment->keys.begin(), client.assignment->keys.end());
    }
    for (const LogRecord& record : client.last_poll->polled) keys.erase(record.key);
    for (const std::string_view key : keys) {
      const Entry*& latest = logs_[key].last_empty_poll;
      const Entry* poll = client.last_poll->entry;
      if (latest == nullptr || latest->invoked < poll->invoked) latest = poll;
    }
  }

  void check_delivery() {
    uint64_t unseen = 0;
    for (const LogOperation& operation : operations_) {
      if (!has_committed(operation)) continue;
      for (const LogRecord& record : operation.sent) {
        if (message_of(record).polled) continue;
        const KeyLog& log = logs_[record.key];
        if (record.offset && log.highest_polled && *record.offset < log.highest_polled->offset()) {
          const LogSighting& later = *log.highest_polled;
          outcome_.add("lost-write", {operation.entry, later.entry()}, [&] {
            return fmt::format("{} sent {} and nobody polled it, though {} polled offset {}",
                               client_of(operation), record_text(record),
                               client_of(*later.operation), later.offset());
          });
          continue;
        }
        ++unseen;
        const bool overdue =
            log.last_empty_poll != nullptr && precedes(*operation.entry, *log.last_empty_poll);
        if (!overdue || !outcome_.undecided.empty()) continue;
        outcome_.undecided = fmt::format(
            "{} sent {} and nobody polled it; the last poll of {} came later and returned nothing "
            "of that key, so the message is lost or late",
            client_of(operation), record_text(record), client_name(log.last_empty_poll->client));
      }
    }
    if (unseen == 0) return;
    outcome_.notes.push_back(
        fmt::format("acknowledged messages at the ends of logs that nobody polled: {}", unseen));
  }

  // The transactions whose messages `reader` polled, and that poll themselves.
  std::vector<const LogOperation*> sources_of(const LogOperation& reader) {
    std::vector<const LogOperation*> sources;
    for (const LogRecord& record : reader.polled) {
      const std::vector<const LogOperation*>& senders = message_of(record).senders;
      if (senders.size() != 1 || senders.front() == &reader) continue;
      if (!senders.front()->polled.empty()) sources.push_back(senders.front());
    }
    return sources;
  }

  // A depth-first search along "polled a message of".
  void check_cycles() {
    enum class Visit : uint8_t { kNew, kOnPath, kDone };
    struct Frame {
      const LogOperation* operation;
      std::vector<const LogOperation*> sources;
    };
    std::vector<Visit> visits(operations_.size(), Visit::kNew);
    const auto visit = [&](const LogOperation* operation) -> Visit& {
      return visits[static_cast<size_t>(operation - operations_.data())];
    };
    for (const LogOperation& root : operations_) {
      if (root.sent.empty() || visit(&root) != Visit::kNew) continue;
      visit(&root) = Visit::kOnPath;
      std::vector<Frame> path{{&root, sources_of(root)}};
      while (!path.empty()) {
        if (path.back().sources.empty()) {
          visit(path.back().operation) = Visit::kDone;
          path.pop_back();
          continue;
        }
        const LogOperation* source = path.back().sources.back();
        path.back().sources.pop_back();
        if (visit(source) == Visit::kNew) {
          visit(source) = Visit::kOnPath;
          path.push_back({source, sources_of(*source)});
        } else if (visit(source) == Visit::kOnPath) {
          std::vector<const Entry*> cycle;
          for (const Frame& frame : path) {
            if (frame.operation == source || !cycle.empty())
              cycle.push_back(frame.operation->entry);
          }
          outcome_.add("G1c", cycle, [&] {
            return fmt::format("each of {} transactions polled a message of the next, in a cycle",
                               cycle.size());
          });
          return;
        }
      }
    }
  }

  std::span<const LogOperation> operations_;
  std::map<std::string_view, KeyLog> logs_;
  std::map<NodeId, LogClient> clients_;
  bool any_sent_ = false;
  bool any_polled_ = false;  // by an ok operation
  uint64_t allowed_jumps_ = 0;
  WorkloadOutcome outcome_;
};

}  // namespace

WorkloadOutcome check_logs(std::span<const LogOperation> operations) {
  return LogJudge(operations).run();
}

}  // namespace seedbed
