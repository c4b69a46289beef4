#include "protocols/raft/checks/kv_model.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "sim/core/stored_values.h"

namespace seedbed::raft {
namespace {

// Unsigned, because sums wrap around.
uint64_t stored_number(const std::optional<std::string>& text) {
  return static_cast<uint64_t>(text ? decode_number(*text).value_or(0) : 0);
}

}  // namespace

std::optional<KvModel::Prediction> KvModel::apply(LogIndex index, const Stamped& stamped) {
  time_ = std::max(time_, stamped.time.value_or(time_));
  std::erase_if(sessions_, [this](const auto& session) {
    return time_ - session.second.last_active > limits_.session_timeout;
  });
  if (const auto* request = std::get_if<Request>(&stamped.command)) {
    return apply_request(index, *request);
  }
  if (const auto* activate = std::get_if<Activate>(&stamped.command)) {
    version_ = std::max(version_, activate->version);
  } else if (const auto* alive = std::get_if<KeepAlive>(&stamped.command)) {
    if (version_ >= KvVersion::k2) use_session(alive->session, index);
  } else {
    open_session(index);
  }
  return std::nullopt;
}

void KvModel::open_session(LogIndex index) {
  if (sessions_.size() >= limits_.sessions) {
    sessions_.erase(std::min_element(
        sessions_.begin(), sessions_.end(),
        [](const auto& a, const auto& b) { return a.second.last_used < b.second.last_used; }));
  }
  sessions_[index] = {.last_used = index, .last_active = time_};
}

KvModel::Session* KvModel::use_session(uint64_t id, LogIndex index) {
  const auto found = sessions_.find(id);
  if (found == sessions_.end()) return nullptr;
  found->second.last_used = index;
  found->second.last_active = time_;
  return &found->second;
}

KvModel::Prediction KvModel::apply_request(LogIndex index, const Request& request) {
  Session* session = use_session(request.session, index);
  if (session == nullptr) return {.status = KvStatus::kExpiredSession};
  session->lowest_unanswered = std::max(session->lowest_unanswered, request.lowest_unanswered);
  auto& replies = session->replies;
  replies.erase(replies.begin(), replies.lower_bound(session->lowest_unanswered));
  if (request.sequence < session->lowest_unanswered) return {.status = KvStatus::kForgotten};
  const auto [reply, is_new] = replies.try_emplace(request.sequence);
  if (is_new) reply->second = execute(request.operation);
  const Prediction prediction{.executed = is_new, .status = reply->second};
  if (replies.size() > limits_.replies_per_session) sessions_.erase(request.session);
  return prediction;
}

KvStatus KvModel::execute(const KvOperation& operation) {
  if (const auto* get = std::get_if<Get>(&operation)) {
    return values_.contains(get->key) ? KvStatus::kOk : KvStatus::kNotFound;
  }
  if (const auto* erase = std::get_if<Delete>(&operation)) {
    return values_.erase(erase->key) > 0 ? KvStatus::kOk : KvStatus::kNotFound;
  }
  if (const auto* put = std::get_if<Put>(&operation)) return execute_transaction({{*put}});
  if (const auto* append = std::get_if<Append>(&operation)) return execute_transaction({{*append}});
  if (const auto* cas = std::get_if<Cas>(&operation)) {
    return execute_transaction({{Expect{cas->key, cas->expected}, Put{cas->key, cas->desired}}});
  }
  const auto& transaction = std::get<Transaction>(operation);
  const bool in_version_1 =
      std::all_of(transaction.steps.begin(), transaction.steps.end(), [](const auto& step) {
        return std::holds_alternative<Get>(step) || std::holds_alternative<Append>(step);
      });
  if (version_ < KvVersion::k2 && !in_version_1) return KvStatus::kBadCommand;
  return execute_transaction(transaction);
}

KvStatus KvModel::execute_transaction(const Transaction& transaction) {
  for (const Transaction::Step& step : transaction.steps) {
    if (!holds(step)) return KvStatus::kMismatch;
  }
  Writes writes;
  for (const Transaction::Step& step : transaction.steps) {
    std::optional<Put> write;
    if (const auto* put = std::get_if<Put>(&step)) {
      write = *put;
    } else if (const auto* append = std::get_if<Append>(&step)) {
      write = Put{append->key, read(append->key, writes).value_or("") + append->suffix};
    } else if (const auto* add = std::get_if<Add>(&step)) {
      const uint64_t sum =
          stored_number(read(add->key, writes)) + static_cast<uint64_t>(add->amount);
      write = Put{add->key, encode_number(static_cast<int64_t>(sum))};
    } else if (const auto* erase = std::get_if<Delete>(&step)) {
      writes[erase->key] = std::nullopt;
    }
    if (!write) continue;
    if (write->value.size() > limits_.value_bytes) return KvStatus::kTooLong;
    writes[write->key] = std::move(write->value);
  }
  for (auto& [key, value] : writes) {
    if (value) {
      values_[key] = *std::move(value);
    } else {
      values_.erase(key);
    }
  }
  return KvStatus::kOk;
}

bool KvModel::holds(const Transaction::Step& step) const {
  if (const auto* expect = std::get_if<Expect>(&step)) {
    return read(expect->key, {}) == expect->value;
  }
  const auto* at_least = std::get_if<AtLeast>(&step);
  if (at_least == nullptr) return true;
  uint64_t sum = 0;
  for (const std::string& key : at_least->keys) sum += stored_number(read(key, {}));
  return static_cast<int64_t>(sum) >= at_least->least;
}

std::optional<std::string> KvModel::read(const std::string& key, const Writes& pending) const {
  if (const auto written = pending.find(key); written != pending.end()) return written->second;
  const auto found = values_.find(key);
  return found == values_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace seedbed::raft
