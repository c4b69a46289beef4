#include "protocols/redis_cluster/checks/oracle.h"

#include <algorithm>
#include <cstdlib>
#include <initializer_list>
#include <set>
#include <utility>

#include "sim/core/strings.h"

namespace seedbed::redis_cluster::oracle {
namespace {

__extension__ using Wide = __int128;

bool fits(Wide number) { return number >= INT64_MIN && number <= INT64_MAX; }

bool is_any(std::string_view word, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, word) != names.end();
}

std::optional<int64_t> number_in(const std::string& word) {
  const int64_t number = std::strtoll(word.c_str(), nullptr, 10);
  return std::to_string(number) == word ? std::optional(number) : std::nullopt;
}

wire::Reply count_reply(Wide number) {
  wire::Reply result;
  result.set_integer(static_cast<int64_t>(number));
  return result;
}

wire::Reply status_reply(const char* status) {
  wire::Reply result;
  result.set_status(status);
  return result;
}

wire::Reply error_reply() {
  wire::Reply result;
  result.set_error("ERR");
  return result;
}

wire::Reply value_reply(const std::optional<Value>& value) {
  wire::Reply result;
  if (value) result.set_bulk(value->bytes);
  return result;
}

bool has_valid_length(const std::string& name, int words) {
  if (is_any(name, {"GET", "GETDEL", "STRLEN", "INCR", "DECR", "TYPE", "TTL", "PTTL", "EXPIRETIME",
                    "PEXPIRETIME", "PERSIST"})) {
    return words == 2;
  }
  if (is_any(name, {"APPEND", "SETNX", "GETSET", "INCRBY", "DECRBY"})) return words == 3;
  if (is_any(name, {"SETEX", "PSETEX"})) return words == 4;
  if (is_any(name, {"MGET", "DEL", "UNLINK", "EXISTS"})) return words >= 2;
  return is_any(name, {"SET", "MSET", "MSETNX", "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT"}) &&
         words >= 3;
}

// One command with a valid number of words.
class Evaluation {
 public:
  Evaluation(const Words& words, int64_t now, Values& values, size_t max_string_bytes)
      : words_(words),
        name_(ascii_upper(words[0])),
        now_(now),
        max_string_bytes_(max_string_bytes),
        values_(values),
        first_(values[words[1]]) {}

  wire::Reply run() {
    if (name_ == "GET") return value_reply(first_);
    if (name_ == "SET") return set();
    if (name_ == "GETDEL") return value_reply(std::exchange(first_, std::nullopt));
    if (name_ == "GETSET") return value_reply(std::exchange(first_, Value{.bytes = words_[2]}));
    if (name_ == "STRLEN") return count_reply(first_ ? first_->bytes.size() : 0);
    if (name_ == "TYPE") return status_reply(first_ ? "string" : "none");
    if (name_ == "PERSIST")
      return count_reply(first_ && std::exchange(first_->expires_at, std::nullopt) ? 1 : 0);
    if (name_ == "APPEND") return append();
    if (name_ == "MGET") return get_all();
    if (is_any(name_, {"SETNX", "MSET", "MSETNX"})) return set_all();
    if (is_any(name_, {"SETEX", "PSETEX"})) return set_expiring();
    if (is_any(name_, {"DEL", "UNLINK", "EXISTS"})) return count_keys();
    if (is_any(name_, {"INCR", "INCRBY", "DECR", "DECRBY"})) return add();
    if (is_any(name_, {"TTL", "PTTL", "EXPIRETIME", "PEXPIRETIME"})) return read_deadline();
    return set_deadline();
  }

 private:
  // `unit` is a command or an option: the prefix P means milliseconds, and the suffix AT a date.
  std::optional<int64_t> deadline(std::string_view unit, int64_t amount) const {
    const Wide milliseconds = Wide{amount} * (unit.starts_with('P') ? 1 : 1000);
    const Wide date = milliseconds + (unit.ends_with("AT") ? 0 : now_);
    if (!fits(milliseconds) || !fits(date)) return std::nullopt;
    return static_cast<int64_t>(date);
  }

  std::optional<int64_t> positive_deadline(std::string_view unit, const std::string& word) const {
    const int64_t amount = number_in(word).value_or(0);
    return amount > 0 ? deadline(unit, amount) : std::nullopt;
  }

  wire::Reply set() {
    std::map<std::string, std::string> conditions;  // with their arguments
    std::map<std::string, std::string> expiries;
    bool gets = false;
    for (int i = 3; i < words_.size(); ++i) {
      const std::string option = ascii_upper(words_[i]);
      const bool has_argument = is_any(option, {"IFEQ", "EX", "PX", "EXAT", "PXAT"});
      if (has_argument && ++i == words_.size()) return error_reply();
      if (is_any(option, {"NX", "XX", "IFEQ"})) {
        conditions[option] = words_[i];
      } else if (has_argument || option == "KEEPTTL") {
        expiries[option] = words_[i];
      } else if (option == "GET") {
        gets = true;
      } else {
        return error_reply();
      }
    }
    if (conditions.size() > 1 || expiries.size() > 1) return error_reply();
    const std::optional<Value> old = first_;
    Value next{.bytes = words_[2]};
    if (expiries.contains("KEEPTTL")) {
      if (old) next.expires_at = old->expires_at;
    } else if (!expiries.empty()) {
      next.expires_at = positive_deadline(expiries.begin()->first, expiries.begin()->second);
      if (!next.expires_at) return error_reply();
    }
    const bool is_refused =
        conditions.contains(old ? "NX" : "XX") ||
        (conditions.contains("IFEQ") && (!old || old->bytes != conditions["IFEQ"]));
    if (!is_refused) first_ = next;
    if (gets) return value_reply(old);
    return is_refused ? wire::Reply() : status_reply("OK");
  }

  wire::Reply set_expiring() {
    const std::optional<int64_t> date = positive_deadline(name_, words_[2]);
    if (!date) return error_reply();
    first_ = Value{words_[3], date};
    return status_reply("OK");
  }

  wire::Reply set_all() {
    if (words_.size() % 2 == 0) return error_reply();
    for (int i = 1; i < words_.size(); i += 2) {
      if (name_ != "MSET" && values_[words_[i]]) return count_reply(0);
    }
    for (int i = 1; i < words_.size(); i += 2) values_[words_[i]] = Value{.bytes = words_[i + 1]};
    return name_ == "MSET" ? status_reply("OK") : count_reply(1);
  }

  wire::Reply get_all() {
    wire::Reply all;
    size_t bytes = 0;
    for (int i = 1; i < words_.size(); ++i) {
      bytes +=
          (*all.mutable_array()->add_elements() = value_reply(values_[words_[i]])).bulk().size();
      if (bytes > 4 * max_string_bytes_) return error_reply();
    }
    return all;
  }

  wire::Reply append() {
    const size_t length = (first_ ? first_->bytes.size() : 0) + words_[2].size();
    if (length > max_string_bytes_) return error_reply();
    if (!first_) first_.emplace();
    first_->bytes += words_[2];
    return count_reply(length);
  }

  wire::Reply count_keys() {
    int count = 0;
    for (int i = 1; i < words_.size(); ++i) {
      if (values_[words_[i]]) ++count;
      if (name_ != "EXISTS") values_[words_[i]].reset();
    }
    return count_reply(count);
  }

  wire::Reply add() {
    const std::optional<int64_t> old = number_in(first_ ? first_->bytes : "0");
    const std::optional<int64_t> amount = number_in(name_.ends_with("BY") ? words_[2] : "1");
    if (!old || !amount) return error_reply();
    const Wide step = name_.starts_with("DECR") ? -Wide{*amount} : Wide{*amount};
    if (!fits(step) || !fits(*old + step)) return error_reply();
    if (!first_) first_.emplace();
    first_->bytes = std::to_string(static_cast<int64_t>(*old + step));
    return count_reply(*old + step);
  }

  wire::Reply read_deadline() const {
    if (!first_ || !first_->expires_at) return count_reply(first_ ? -1 : -2);
    const Wide milliseconds = Wide{*first_->expires_at} - (name_.ends_with("TTL") ? now_ : 0);
    return count_reply(name_.starts_with('P') ? milliseconds : (milliseconds + 500) / 1000);
  }

  wire::Reply set_deadline() {
    const std::optional<int64_t> amount = number_in(words_[2]);
    const std::optional<int64_t> date = amount ? deadline(name_, *amount) : std::nullopt;
    if (!date) return error_reply();
    const bool expires = first_ && first_->expires_at;
    const Wide old = expires ? Wide{*first_->expires_at} : Wide{INT64_MAX} + 1;
    const std::map<std::string, bool> holds = {
        {"NX", !expires}, {"XX", expires}, {"GT", *date > old}, {"LT", *date < old}};
    std::set<std::string> flags;
    bool applies = first_.has_value();
    for (int i = 3; i < words_.size(); ++i) {
      const auto flag = holds.find(ascii_upper(words_[i]));
      if (flag == holds.end()) return error_reply();
      flags.insert(flag->first);
      applies = applies && flag->second;
    }
    if (flags.contains("NX") && flags.size() > 1) return error_reply();
    if (flags.contains("GT") && flags.contains("LT")) return error_reply();
    if (!applies) return count_reply(0);
    first_->expires_at = date;
    if (*date <= now_) first_.reset();
    return count_reply(1);
  }

  const Words& words_;
  std::string name_;
  int64_t now_;
  size_t max_string_bytes_;
  Values& values_;
  std::optional<Value>& first_;  // the value of the first key
};

}  // namespace

Slot slot_of(std::string_view key) {
  if (const size_t brace = key.find('{'); brace != std::string_view::npos) {
    const size_t length = key.substr(brace + 1).find('}');
    if (length != std::string_view::npos && length != 0) key = key.substr(brace + 1, length);
  }
  // Division by x^16 + x^12 + x^5 + 1, one byte at a time.
  uint32_t remainder = 0;
  for (const char byte : key) {
    uint32_t quotient = (remainder >> 8) ^ static_cast<uint8_t>(byte);
    quotient ^= quotient >> 4;
    remainder = ((remainder << 8) ^ (quotient << 12) ^ (quotient << 5) ^ quotient) & 0xffff;
  }
  return remainder & 0x3fff;
}

bool claims_slot(const wire::Claim& claim, Slot slot) {
  for (int i = 0; i + 1 < claim.slots_size(); i += 2) {
    if (claim.slots(i) <= slot && slot <= claim.slots(i + 1)) return claim.master() == 0;
  }
  return false;
}

NodeId owner_of(const Claims& claims, Slot slot) {
  const wire::Claim* best = &wire::Claim::default_instance();
  for (const wire::Claim& claim : claims) {
    const bool wins = claim.config_epoch() == best->config_epoch()
                          ? claim.node() < best->node()
                          : claim.config_epoch() > best->config_epoch();
    if (wins && claims_slot(claim, slot)) best = &claim;
  }
  return NodeId{best->node()};
}

std::optional<Value> value_of(const wire::Change& change) {
  if (!change.has_value()) return std::nullopt;
  return Value{change.value(),
               change.has_expires_at() ? std::optional(change.expires_at()) : std::nullopt};
}

std::vector<std::string> keys_in(const Words& words) {
  const std::string name = ascii_upper(words[0]);
  const bool has_only_keys = is_any(name, {"MGET", "DEL", "UNLINK", "EXISTS"});
  std::vector<std::string> keys;
  for (int i = 1; i < words.size(); ++i) {
    if (i == 1 || has_only_keys || (name.starts_with("MSET") && i % 2 == 1))
      keys.push_back(words[i]);
  }
  return keys;
}

bool is_executable(const Words& words) {
  return !words.empty() && has_valid_length(ascii_upper(words[0]), words.size()) &&
         std::ranges::all_of(keys_in(words), [&](const std::string& key) {
           return slot_of(key) == slot_of(words[1]);
         });
}

wire::Reply execute(const Words& words, int64_t now, Values& values, size_t max_string_bytes) {
  if (!has_valid_length(ascii_upper(words[0]), words.size())) return error_reply();
  return Evaluation(words, now, values, max_string_bytes).run();
}

}  // namespace seedbed::redis_cluster::oracle
