#include "protocols/crdt_counter/invariants.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "protocols/crdt_counter/own_file.h"
#include "sim/check/payload.h"
#include "sim/history/history.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"

namespace seedbed::crdt_counter {
namespace {

Amounts known(const PNCounter& counter) {
  return {.added = counter.added().value(), .taken = counter.taken().value()};
}

std::string in_words(const Amounts& amounts) {
  return fmt::format("+{} -{}", amounts.added, amounts.taken);
}

bool same(const Entry& one, const Entry& other) {
  return one.replica() == other.replica() && one.added() == other.added() &&
         one.taken() == other.taken();
}
bool same(const Gift& one, const Gift& other) {
  return one.from() == other.from() && one.to() == other.to() && one.amount() == other.amount();
}
bool same(const Counter& one, const Counter& other);

template <class T>
bool same(const google::protobuf::RepeatedPtrField<T>& some,
          const google::protobuf::RepeatedPtrField<T>& others) {
  return std::equal(some.begin(), some.end(), others.begin(), others.end(),
                    [](const T& one, const T& other) { return same(one, other); });
}

bool same(const Counter& one, const Counter& other) {
  return one.key() == other.key() && same(one.entries(), other.entries()) &&
         same(one.gifts(), other.gifts());
}

bool holds(const Counters& counters, const std::string& key, const PNCounter& counter) {
  const auto place = counters.find(key);
  return place != counters.end() && place->second == counter;
}

}  // namespace

std::optional<Counters> reported_state(const TraceEvent& event) {
  if (event.kind != EventKind::kProbe) return std::nullopt;
  const auto* report = payload_if<StateReport>(event);
  if (report == nullptr) return std::nullopt;
  return counters_from(report->counters());
}

ReportedStates::State ReportedStates::in(const TraceEvent& event) {
  if (event.kind != EventKind::kProbe) return nullptr;
  const auto* report = payload_as<StateReport>(event);
  if (report == nullptr) return nullptr;
  Last& last = last_[event.node];
  if (event.index != kNoEvent && std::exchange(last.event, event.index) == event.index) {
    return last.state;
  }
  if (last.state == nullptr || !same(last.report.counters(), report->counters())) {
    last.report = *report;
    last.state = std::make_shared<const Counters>(counters_from(report->counters()));
    last.digest.clear();
  }
  return last.state;
}

std::optional<std::string> ReportedStates::digest_in(const TraceEvent& event) {
  if (in(event) == nullptr) return std::nullopt;
  Last& last = last_[event.node];
  if (last.digest.empty()) last.digest = *digest(event);
  return last.digest;
}

std::optional<std::string> digest(const TraceEvent& event) {
  const auto* report = payload_if<StateReport>(event);
  if (report == nullptr) return std::nullopt;
  fmt::memory_buffer text;
  for (const Counter& counter : report->counters()) {
    if (text.size() > 0) text.append(std::string_view("; "));
    text.append(counter.key());
    for (const Entry& entry : counter.entries()) {
      fmt::format_to(fmt::appender(text), FMT_COMPILE(" n{}:+{}-{}"), entry.replica(),
                     entry.added(), entry.taken());
    }
    for (const Gift& gift : counter.gifts()) {
      fmt::format_to(fmt::appender(text), FMT_COMPILE(" n{}>n{}:{}"), gift.from(), gift.to(),
                     gift.amount());
    }
  }
  return fmt::to_string(text);
}

std::vector<Asked> asked_of(const TraceEvent& event) {
  const auto* payload = payload_if<history::Operation>(event);
  if (payload == nullptr) return {};
  const Operation what = operation_from(event.name, *payload);
  if (what.amount <= 0) return {};
  const auto amount = static_cast<uint64_t>(what.amount);
  if (event.name == kIncrement) return {{.key = what.key, .amount = amount}};
  std::vector<Asked> changes;
  if (event.name == kDecrement || event.name == kWithdraw || event.name == kTransfer) {
    changes.push_back({.key = what.key, .amount = amount, .taken = true});
  }
  if (event.name == kTransfer) changes.push_back({.key = what.argument, .amount = amount});
  return changes;
}

bool may_have_happened(const TraceEvent& returned) {
  return outcome_from(returned.value) != Outcome::kFail &&
         !response_from(returned).is_insufficient();
}

void OwnEntriesAreGreatest::on_event(const TraceEvent& event) {
  const ReportedStates::State state = reports_->in(event);
  if (!state) return;
  Judged& judged = judged_[event.node];
  if (judged.state == state && judged.news == news_) return;
  if (judged.state != state || judged.overtaken) judge_own(event, *state);
  for (const auto& [key, counter] : *state) {
    if (judged.state == state || (judged.state != nullptr && holds(*judged.state, key, counter))) {
      evaluated(entries_of(counter));  // none is greater than when it was last reported
      continue;
    }
    look_at(event, key, counter.added(), {.kind = Part::Kind::kAdded});
    look_at(event, key, counter.taken(), {.kind = Part::Kind::kTaken});
    for (const auto& [to, given] : counter.rights().given()) {
      look_at(event, key, given, {.kind = Part::Kind::kGiven, .to = to});
    }
  }
  judged = {.state = state, .news = news_};
}

// Against what others know of it: an entry that the report lacks counts as 0.
void OwnEntriesAreGreatest::judge_own(const TraceEvent& event, const Counters& state) {
  constexpr std::array<std::string_view, 3> kNames{"added", "given", "taken"};
  const PNCounter nothing;
  for (const auto& [key, greatest] : greatest_[event.node]) {
    const auto counter = state.find(key);
    const PNCounter& own = counter == state.end() ? nothing : counter->second;
    for (const auto& [part, seen] : greatest) {
      const uint64_t count = entry(own, event.node, part);
      if (count >= seen.count) continue;
      const std::string_view name = kNames.at(static_cast<size_t>(part.kind));
      Fact reported = seen.fact;
      reported.text =
          fmt::format("reports {} for replica {} in {}", seen.count, number(event.node), key);
      violate(
          event,
          fmt::format("{}: n{} holds {} as {} by itself, though {} had been reported of it", key,
                      number(event.node), count, name, seen.count),
          {reported, fact(event, fmt::format("reports {} for itself", count))},
          {.actual = fmt::format("{} {} by n{}, in what n{} knows of itself", count, name,
                                 number(event.node), number(event.node)),
           .expected = fmt::format("{} or more: what others have heard of its counting, it must "
                                   "not forget",
                                   seen.count)});
    }
  }
}

uint64_t OwnEntriesAreGreatest::entry(const PNCounter& counter, NodeId replica, Part part) {
  if (part.kind == Part::Kind::kAdded) return counter.added().entry(replica);
  if (part.kind == Part::Kind::kTaken) return counter.taken().entry(replica);
  const auto given = counter.rights().given().find(part.to);
  return given == counter.rights().given().end() ? 0 : given->second.entry(replica);
}

void OwnEntriesAreGreatest::look_at(const TraceEvent& event, const std::string& key,
                                    const GCounter& counts, Part part) {
  for (const auto& [replica, count] : counts.entries()) {
    evaluated();
    Seen& seen = greatest_[replica][key][part];
    if (count <= seen.count) continue;
    ++news_;
    judged_[replica].overtaken = true;
    seen = {.count = count, .fact = fact(event, {})};
  }
}

void SavedStates::follow(const TraceEvent& event) {
  if (event.kind != EventKind::kDurable && event.kind != EventKind::kStart) return;
  if (event.index <= seen_ && event.index != kNoEvent) return;
  seen_ = event.index;
  Kept& kept = kept_[event.node];
  kept.disk.apply(event);
  kept.read = false;
  ++kept.changes;
}

const OwnState& SavedStates::of(NodeId replica) {
  Kept& kept = kept_[replica];
  if (!kept.read) {
    const DurableFile* file = kept.disk.find(kOwnFile);
    const std::string_view bytes = file == nullptr ? std::string_view() : file->bytes();
    if (bytes != kept.file) {
      kept.file = bytes;
      Result<OwnState> own = own_state_from(bytes);
      kept.own = own ? *std::move(own) : OwnState();
    }
    kept.read = true;
  }
  return kept.own;
}

namespace {

// Whether `kept` has all that the replica itself has counted in `shown`.
bool has_own(const PNCounter& kept, const PNCounter& shown, NodeId replica) {
  for (const auto& [to, given] : shown.rights().given()) {
    const auto place = kept.rights().given().find(to);
    const uint64_t count = place == kept.rights().given().end() ? 0 : place->second.entry(replica);
    if (count < given.entry(replica)) return false;
  }
  return kept.added().entry(replica) >= shown.added().entry(replica) &&
         kept.taken().entry(replica) >= shown.taken().entry(replica);
}

std::string own_in_words(const PNCounter& counter, NodeId replica) {
  return in_words(
      {.added = counter.added().entry(replica), .taken = counter.taken().entry(replica)});
}

}  // namespace

void OwnEntriesDurable::on_event(const TraceEvent& event) {
  saved_->follow(event);
  const ReportedStates::State state = reports_->in(event);
  if (!state) return;
  evaluated();
  Judged& judged = judged_[event.node];
  if (judged.state == state && judged.changes == saved_->changes(event.node)) return;
  judged = {.state = state, .changes = saved_->changes(event.node)};
  const Counters& saved = saved_->of(event.node).counters;
  const PNCounter nothing;
  for (const auto& [key, counter] : *state) {
    const auto place = saved.find(key);
    const PNCounter& kept = place == saved.end() ? nothing : place->second;
    if (has_own(kept, counter, event.node)) continue;
    violate(
        event,
        fmt::format("{}: replica {} shows +{} -{} by itself, which its disk does not have", key,
                    number(event.node), counter.added().entry(event.node),
                    counter.taken().entry(event.node)),
        {fact(event, fmt::format("reports what it has counted in {}", key))},
        {.actual = fmt::format("it shows {} by itself; its disk has {}",
                               own_in_words(counter, event.node), own_in_words(kept, event.node)),
         .expected = "on its disk before anybody sees it"});
  }
}

void RequestsRemembered::on_event(const TraceEvent& event) {
  saved_->follow(event);
  if (event.kind == EventKind::kProbe) evaluated();
  if (event.kind != EventKind::kSend) return;
  uint64_t operation = 0;
  if (const auto* counted = payload_as<Increment::Response>(event)) {
    operation = counted->operation();
  } else if (const auto* taken = payload_as<Decrement::Response>(event)) {
    operation = taken->operation();
  } else if (const auto* moved = payload_as<Move::Response>(event)) {
    operation = moved->operation();
  }
  if (operation == 0) return;
  evaluated();
  const auto& known = saved_->of(event.node).last_operations;
  const auto last = known.find(event.peer);
  if (last != known.end() && last->second.number >= operation) return;
  violate(
      event,
      fmt::format("replica {} answers operation {} of c{}, and its disk would not know it again",
                  number(event.node), operation, number(event.peer)),
      {fact(event, fmt::format("answers operation {}", operation))},
      {.actual = last == known.end()
                     ? fmt::format("its disk knows of no operation of c{}", number(event.peer))
                     : fmt::format("its disk knows operation {} as the last of c{}",
                                   last->second.number, number(event.peer)),
       .expected = fmt::format("operation {}, saved together with what it counted", operation)});
}

uint64_t& AskedFor::sum(const Asked& change) {
  Amounts& amounts = asked_[change.key];
  return change.taken ? amounts.taken : amounts.added;
}

void AskedFor::follow(const TraceEvent& event) {
  if (event.kind == EventKind::kInvoke) {
    std::vector<Asked> changes = asked_of(event);
    for (const Asked& change : changes) sum(change) += change.amount;
    if (!changes.empty()) running_[event.id] = std::move(changes);
  } else if (event.kind == EventKind::kReturn) {
    const auto place = running_.find(event.id);
    if (place == running_.end()) return;
    if (!may_have_happened(event)) {
      for (const Asked& change : place->second) sum(change) -= change.amount;
      ++failures_;
    }
    running_.erase(place);
  }
}

Amounts AskedFor::of(const std::string& key) const {
  const auto place = asked_.find(key);
  return place == asked_.end() ? Amounts() : place->second;
}

void NothingCountedTwice::on_event(const TraceEvent& event) {
  asked_.follow(event);
  const ReportedStates::State state = reports_->in(event);
  if (!state) return;
  evaluated();
  Judged& judged = judged_[event.node];
  if (judged.state == state && judged.failures == asked_.failures()) return;
  judged = {.state = state, .failures = asked_.failures()};
  judge(event, *state);
}

void NothingCountedTwice::judge(const TraceEvent& event, const Counters& state) {
  for (const auto& [key, counter] : state) {
    const Amounts knows = known(counter);
    const Amounts asked = asked_.of(key);
    if (knows.added <= asked.added && knows.taken <= asked.taken) continue;
    violate(event,
            fmt::format("{}: replica {} knows of {}, but clients asked for no more than {}", key,
                        number(event.node), in_words(knows), in_words(asked)),
            {fact(event, fmt::format("reports {} for {}", in_words(knows), key))},
            {.actual = in_words(knows),
             .expected = fmt::format("at most {}, for which clients have asked", in_words(asked))});
  }
}

void ReadsArePossible::judge(const TraceEvent& event, const std::string& key, int64_t value) {
  evaluated();
  const Amounts asked = asked_.of(key);
  const bool too_much = value > 0 && static_cast<uint64_t>(value) > asked.added;
  const bool too_little = value < 0 && static_cast<uint64_t>(-value) > asked.taken;
  if (!too_much && !too_little) return;
  violate(event,
          fmt::format("a client read {} in {}, but clients asked for no more than {}", value, key,
                      in_words(asked)),
          {fact(event, fmt::format("reads {} in {}", value, key))},
          {.actual = fmt::format("{}", value),
           .expected = fmt::format("between -{} and {}, by what clients have asked for",
                                   asked.taken, asked.added)});
}

void ReadsArePossible::on_event(const TraceEvent& event) {
  asked_.follow(event);
  if (event.kind == EventKind::kInvoke && event.name == kRead) {
    if (const auto* payload = payload_if<history::Operation>(event)) {
      reads_[event.id] = payload->key();
    }
    return;
  }
  if (event.kind != EventKind::kReturn) return;
  if (event.name == kReadAll) {
    for (const Balance& balance : response_from(event).balances) {
      judge(event, balance.account, balance.amount - opening_balance(balance.account));
    }
    return;
  }
  const auto read = reads_.find(event.id);
  if (read == reads_.end()) return;
  const Response answer = response_from(event);
  if (answer.ok()) judge(event, read->second, answer.number);
  reads_.erase(read);
}

void ReadsAreHeld::on_event(const TraceEvent& event) {
  if (ReportedStates::State state = reports_->in(event)) {
    ReportedStates::State& last = last_[event.node];
    if (last == state) return;
    for (auto& [operation, read] : running_) read.states.push_back(state);
    last = std::move(state);
  } else if (event.kind == EventKind::kInvoke) {
    const auto* payload = payload_if<history::Operation>(event);
    if (payload == nullptr || (event.name != kRead && event.name != kReadAll)) return;
    Running& read = running_[event.id];
    if (event.name == kRead) read.key = payload->key();
    for (const auto& [replica, state] : last_) read.states.push_back(state);
  } else if (event.kind == EventKind::kReturn) {
    const auto read = running_.find(event.id);
    if (read == running_.end()) return;
    if (response_from(event).ok()) judge(event, read->second);
    running_.erase(read);
  }
}

void ReadsAreHeld::judge(const TraceEvent& event, const Running& read) {
  evaluated();
  std::map<std::string, int64_t> found;
  const Response answer = response_from(event);
  if (event.name == kRead) found[read.key] = answer.number;
  for (const Balance& balance : answer.balances) {
    found[balance.account] = balance.amount - opening_balance(balance.account);
  }
  const auto holds = [&](const ReportedStates::State& state) {
    return std::all_of(found.begin(), found.end(), [&](const auto& one) {
      const auto counter = state->find(one.first);
      return one.second == (counter == state->end() ? 0 : counter->second.value());
    });
  };
  if (std::any_of(read.states.begin(), read.states.end(), holds)) return;
  const std::string what =
      event.name == kRead ? fmt::format("{} in {}", answer.number, read.key) : "what";
  violate(event, fmt::format("a client read {} that no replica held while it asked", what),
          {fact(event, "is told so")},
          {.actual = what, .expected = "what some replica held at one moment while it asked"});
}

void NoIncrementLost::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kDurable || event.kind == EventKind::kStart) {
    disks_[event.node].apply(event);
  } else if (event.kind == EventKind::kCrash) {
    reported_.erase(event.node);
  } else if (event.kind == EventKind::kInvoke) {
    std::vector<Asked> changes = asked_of(event);
    if (!changes.empty()) running_[event.id] = std::move(changes);
  } else if (event.kind == EventKind::kReturn) {
    const auto place = running_.find(event.id);
    if (place == running_.end()) return;
    if (outcome_from(event.value) == Outcome::kOk && may_have_happened(event)) {
      evaluated();
      for (const Asked& change : place->second) {
        Amounts& sum = acknowledged_[change.key];
        (change.taken ? sum.taken : sum.added) += change.amount;
      }
    }
    running_.erase(place);
  } else if (ReportedStates::State state = reports_->in(event)) {
    reported_[event.node] = {.state = std::move(state), .event = event.index, .time = event.time};
  }
}

void NoIncrementLost::finish() {
  Counters together;
  for (const NodeId replica : replicas_) {
    const auto place = reported_.find(replica);
    if (place != reported_.end()) {
      merge(together, *place->second.state);
    } else if (const DurableFile* own = disks_[replica].find(kOwnFile)) {
      if (const Result<OwnState> kept = own_state_from(own->bytes())) {
        merge(together, kept->counters);
      }
    }
  }
  for (const auto& [key, acknowledged] : acknowledged_) {
    const Amounts knows = known(together[key]);
    if (knows.added >= acknowledged.added && knows.taken >= acknowledged.taken) continue;
    std::vector<Fact> facts;
    EventIndex last{};
    for (const auto& [replica, reported] : reported_) {
      const auto counter = reported.state->find(key);
      const Amounts own = counter == reported.state->end() ? Amounts{} : known(counter->second);
      facts.push_back({reported.event, reported.time, replica,
                       fmt::format("last reports {} for {}", in_words(own), key)});
      last = std::max(last, reported.event);
    }
    conclude(
        CheckStatus::kViolation,
        fmt::format("{}: clients were told that {} was counted, but all replicas together "
                    "know of {}",
                    key, in_words(acknowledged), in_words(knows)),
        std::move(facts), last,
        {.actual = in_words(knows),
         .expected = fmt::format("{} or more, which was acknowledged", in_words(acknowledged))});
    return;
  }
}

}  // namespace seedbed::crdt_counter
