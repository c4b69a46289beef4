#include "sim/check/replicas/convergence.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/check/text.h"
#include "sim/core/limits.h"
#include "sim/history/operation.h"

namespace seedbed {
namespace {

constexpr Duration kLately = std::chrono::seconds(1);

std::vector<std::string> parts_of(const std::string& digest) {
  constexpr std::string_view kBetween = "; ";
  std::vector<std::string> parts;
  for (size_t at = 0; at <= digest.size();) {
    const size_t end = std::min(digest.find(kBetween, at), digest.size());
    parts.push_back(digest.substr(at, end - at));
    at = end + kBetween.size();
  }
  return parts;
}

// What the one says and the other does not: of a state that is written as a list, those parts.
std::string apart_from(const std::string& digest, const std::string& other) {
  const std::vector<std::string> known = parts_of(other);
  std::string text;
  for (const std::string& part : parts_of(digest)) {
    if (std::find(known.begin(), known.end(), part) != known.end()) continue;
    text += (text.empty() ? "" : "; ") + part;
  }
  return text.empty() ? "nothing" : in_quotes(text);
}

// The keys in which two states differ, if they are lists of "key=value" or "key value".
std::vector<std::string> differing_keys(const std::string& digest, const std::string& other) {
  std::vector<std::string> first = parts_of(digest);
  std::vector<std::string> second = parts_of(other);
  const std::string_view separators = first.size() > 1 || second.size() > 1 ? "= " : "=";
  std::sort(first.begin(), first.end());
  std::sort(second.begin(), second.end());
  std::vector<std::string> parts;
  std::set_symmetric_difference(first.begin(), first.end(), second.begin(), second.end(),
                                std::back_inserter(parts));
  std::vector<std::string> keys;
  for (const std::string& part : parts) {
    const size_t end = part.find_first_of(separators);
    const bool is_version = part.starts_with('{');
    if (end != std::string::npos && end > 0 && !is_version) keys.push_back(part.substr(0, end));
  }
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

}  // namespace

void ConvergenceChecker::on_event(const TraceEvent& event) {
  switch (event.kind) {
    case EventKind::kHeal:
      healed_ = true;
      for (Replica& replica : replicas_) replica.reported = false;
      break;
    case EventKind::kStart:
    case EventKind::kCrash:
      if (Replica* replica = find(event.node)) {
        replica->up = event.kind == EventKind::kStart;
        replica->reported = false;
      }
      break;
    case EventKind::kOutside:
      outside_.push_back(event.node);  // it may not have reported anything yet
      break;
    case EventKind::kProbe:
      // Before the heal it matters only that a node reports, not what.
      if (!healed_ && find(event.node) != nullptr) break;
      if (std::optional<std::string> digest = digest_of_(event)) report(event, std::move(*digest));
      break;
    case EventKind::kEnd:
      end_ = event.time;
      cut_off_ = event.value != static_cast<uint64_t>(RunEnd::kCompleted);
      break;
    default: break;
  }
}

ConvergenceChecker::Replica* ConvergenceChecker::find(NodeId node) {
  for (Replica& replica : replicas_) {
    if (replica.node == node) return &replica;
  }
  return nullptr;
}

void ConvergenceChecker::report(const TraceEvent& event, std::string digest) {
  Replica* replica = find(event.node);
  if (replica == nullptr) {
    replica = &replicas_.emplace_back();
    replica->node = event.node;
  }
  if (!replica->reported) replica->before.clear();
  if (replica->reported && replica->digest != digest) {
    replica->before.emplace_back(std::move(replica->digest), event.time);
    while (event.time - replica->before.front().second > kLately) replica->before.pop_front();
  }
  replica->reported = true;
  replica->digest = std::move(digest);
  replica->event = event.index;
  replica->time = event.time;
}

void ConvergenceChecker::finish() {
  if (!healed_) {
    conclude(CheckStatus::kInconclusive, "the run ended before its faults were healed");
    return;
  }
  if (cut_off_) {
    conclude(CheckStatus::kInconclusive, "the run was cut off before the replicas could agree");
    return;
  }
  std::vector<const Replica*> live;
  for (const Replica& replica : replicas_) {
    const bool outside =
        std::find(outside_.begin(), outside_.end(), replica.node) != outside_.end();
    if (!replica.up || outside || !takes_part(replica.node)) continue;
    if (!replica.reported) {
      conclude(CheckStatus::kInconclusive,
               fmt::format("{} is up but has not reported its state since it was started and the "
                           "faults were healed",
                           server_name(replica.node)));
      return;
    }
    live.push_back(&replica);
  }
  if (live.size() < 2 && !outside_.empty()) {
    evaluated();  // the others are away for good: nobody is left to agree with
    return;
  }
  if (live.size() < 2) {
    conclude(
        CheckStatus::kInconclusive,
        fmt::format("{} replicas are up and report their state; comparing needs two", live.size()));
    return;
  }
  evaluated(live.size());
  compare(live);
}

bool ConvergenceChecker::held_lately(const Replica& replica, const std::string& digest) const {
  return replica.digest == digest ||
         std::any_of(replica.before.begin(), replica.before.end(), [&](const auto& earlier) {
           return earlier.first == digest && end_ - earlier.second < kLately;
         });
}

// Names the first two that differ, in the order of their ids.
void ConvergenceChecker::compare(const std::vector<const Replica*>& live) {
  std::vector<const Replica*> sorted = live;
  std::sort(sorted.begin(), sorted.end(),
            [](const Replica* a, const Replica* b) { return number(a->node) < number(b->node); });
  const Replica& first = *sorted.front();
  const auto all_held = [&](const std::string& digest) {
    return std::all_of(sorted.begin(), sorted.end(),
                       [&](const Replica* replica) { return held_lately(*replica, digest); });
  };
  const auto common = [&](const auto& earlier) { return all_held(earlier.first); };
  if (all_held(first.digest)) return;
  if (std::any_of(first.before.begin(), first.before.end(), common)) return;
  const auto other = std::find_if(sorted.begin(), sorted.end(), [&](const Replica* replica) {
    return replica->digest != first.digest;
  });
  if (other == sorted.end()) return;
  std::vector<Fact> facts;
  for (const Replica* replica : sorted) {
    const bool as_first = replica != &first && replica->digest == first.digest;
    const std::string& others = replica == &first ? (*other)->digest : first.digest;
    facts.push_back({replica->event, replica->time, replica->node,
                     as_first
                         ? fmt::format("{} has the same state as {}", server_name(replica->node),
                                       server_name(first.node))
                         : fmt::format("{} last reported the state {}", server_name(replica->node),
                                       apart_from(replica->digest, others))});
  }
  std::sort(facts.begin(), facts.end(),
            [](const Fact& a, const Fact& b) { return a.event < b.event; });
  const EventIndex last = facts.back().event;
  conclude(CheckStatus::kViolation,
           fmt::format("the replicas did not converge: {} ended with the state {} (at {}), {} with "
                       "{} (at {})",
                       server_name(first.node), in_quotes(first.digest), seconds(first.time),
                       server_name((*other)->node), in_quotes((*other)->digest),
                       seconds((*other)->time)),
           std::move(facts), last,
           {.actual =
                fmt::format("where they differ, {} has {}, and {} has {}", server_name(first.node),
                            apart_from(first.digest, (*other)->digest), server_name((*other)->node),
                            apart_from((*other)->digest, first.digest)),
            .expected = "one state on all replicas, some time after the faults",
            .keys = differing_keys(first.digest, (*other)->digest)});
}

}  // namespace seedbed
