#include "protocols/isolation/invariants_reads.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/check/payload.h"
#include "sim/check/stored_text.h"
#include "sim/core/bytes.h"

namespace seedbed::isolation {

void StaleReads::follow(const TraceEvent& event) {
  if (event.index <= seen_ && event.index != kNoEvent) return;
  seen_ = event.index;
  log_->follow(event);
  for (; next_ < log_->commits().size(); ++next_) judge(event, log_->commits()[next_]);
  if (event.kind != EventKind::kSend) return;
  const auto* read = payload_as<wire::Read::Response>(event);
  if (read != nullptr && read->outcome() == wire::OUTCOME_GOES_ON) note(event, *read);
}

std::vector<std::string_view> StaleReads::keys() const {
  std::vector<std::string_view> keys;
  for (const auto& [key, held] : values_) keys.push_back(key);
  return keys;
}

// A retried read may return another value, and it is unknown which one the client used.
void StaleReads::note(const TraceEvent& event, const wire::Read::Response& read) {
  std::map<std::string, std::vector<Shown>>& reads = reads_[{read.id().life(), read.id().n()}];
  for (int i = 0; i < read.keys_size(); ++i) {
    Value value = read.found(i).present() ? Value(read.found(i).bytes()) : std::nullopt;
    std::vector<Shown>& shown = reads[read.keys(i)];
    if (!shown.empty() && shown.back().value == value) continue;
    shown.push_back(
        {.value = std::move(value), .event = event.index, .time = event.time, .node = event.node});
  }
}

void StaleReads::judge(const TraceEvent& event, const Committed& commit) {
  const TransactionName name{commit.life, commit.n};
  std::set<std::string> touched;
  for (const auto& [key, shown] : reads_[name]) touched.insert(key);
  for (const auto& [key, value] : commit.writes) touched.insert(key);
  look_for_stale(event, commit, touched);
  look_at_mark(event, commit, touched);
  reads_.erase(name);
  for (const auto& [key, value] : commit.writes) values_[key] = {value, name};
}

namespace {

std::string text(const Value& value) { return value ? stored_text(*value) : "nothing"; }

}  // namespace

void StaleReads::look_for_stale(const TraceEvent& event, const Committed& commit,
                                const std::set<std::string>& touched) {
  const TransactionName name{commit.life, commit.n};
  for (const auto& [key, shown] : reads_[name]) {
    const auto place = values_.find(key);
    const Value now = place == values_.end() ? std::nullopt : place->second.value;
    const auto stale = std::find_if(shown.begin(), shown.end(),
                                    [&](const Shown& one) { return one.value != now; });
    if (stale == shown.end()) continue;
    found_.push_back({.by = name,
                      .key = key,
                      .writer = place == values_.end() ? "nobody" : to_string(place->second.by),
                      .writes_it = commit.writes.contains(key),
                      .touched = touched,
                      .read = {.event = stale->event,
                               .time = stale->time,
                               .node = stale->node,
                               .text = fmt::format("answers {}: {}={}", to_string(name), key,
                                                   text(stale->value))},
                      .committed = fact(event, fmt::format("commits {}, when {}={}",
                                                           to_string(name), key, text(now)))});
  }
}

// A deduplication record of carry_out_once() starts with the client's operation number.
void StaleReads::look_at_mark(const TraceEvent& event, const Committed& commit,
                              const std::set<std::string>& touched) {
  for (const auto& [key, value] : commit.writes) {
    if (!key.starts_with("last/") || !value) continue;
    const uint64_t number = ByteReader(*value).u64();
    const Fact now =
        fact(event, fmt::format("commits {}, which does operation {} of {}",
                                to_string({commit.life, commit.n}), number, key.substr(5)));
    const auto [first, fresh] = done_[key].try_emplace(number, now);
    if (!fresh) done_again_.push_back({.touched = touched, .first = first->second, .again = now});
  }
}

}  // namespace seedbed::isolation
