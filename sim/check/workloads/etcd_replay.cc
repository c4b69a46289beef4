#include "sim/check/workloads/etcd_replay.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

namespace seedbed {
namespace {

using EtcdPair = std::pair<std::string_view, std::string_view>;  // key and value

bool may_make_revision(const EtcdOperation& operation) {
  const auto writes = [](const EtcdStep& step) { return step.kind != EtcdStep::Kind::kRange; };
  return operation.kind == EtcdOperation::Kind::kLeaseRevoke ||
         std::any_of(operation.on_success.begin(), operation.on_success.end(), writes) ||
         std::any_of(operation.on_failure.begin(), operation.on_failure.end(), writes);
}

// What responses say about earlier revisions. The search uses it to reject a wrong choice at once,
// instead of at the response that contradicts it.
class EtcdHints {
 public:
  explicit EtcdHints(std::span<const EtcdOperation> operations) {
    for (const EtcdOperation& operation : operations) {
      count_puts(operation, operation.on_success);
      count_puts(operation, operation.on_failure);
      if (operation.entry->ok()) learn(operation);
    }
  }

  // A value of `revision` that was read, though no request that was called by `deadline` puts it.
  std::optional<EtcdConflict> unwritten_value(int64_t revision, Time deadline) const {
    const auto seen = seen_at_.find(revision);
    if (seen == seen_at_.end()) return std::nullopt;
    for (const auto& [key, sighting] : seen->second) {
      if (!sighting.value) continue;
      const auto puts = puts_.find({key, *sighting.value});
      if (puts != puts_.end() && puts->second.first_unknown_call <= deadline) continue;
      return EtcdConflict{
          .message = fmt::format("{} was read as {} of revision {}, which no request can have put",
                                 in_quotes(key), in_quotes(*sighting.value), revision),
          .entry = sighting.entry};
    }
    return std::nullopt;
  }

  // False if a response contradicts the newest revision of `store`, which changed `keys`.
  bool allow(const EtcdStore& store, const std::vector<std::string_view>& keys) const {
    const int64_t revision = store.revision();
    if (const auto seen = seen_at_.find(revision); seen != seen_at_.end()) {
      for (const auto& [key, sighting] : seen->second) {
        const EtcdStore::Record* record = store.find(key);
        if (record == nullptr || record->mod_revision != revision) return false;
        if (sighting.value && sighting.value != record->value) return false;
      }
    }
    return std::all_of(keys.begin(), keys.end(),
                       [&](std::string_view key) { return may_change(store, key); });
  }

 private:
  struct Sighting {
    std::optional<std::string_view> value;
    const Entry* entry = nullptr;
  };
  struct Puts {
    uint64_t count = 0;
    Time first_unknown_call = Time::max();
    int64_t seen_revision = 0;  // 0: the value was never read
  };

  void count_puts(const EtcdOperation& operation, const std::vector<EtcdStep>& steps) {
    for (const EtcdStep& step : steps) {
      if (step.kind != EtcdStep::Kind::kPut) continue;
      Puts& puts = puts_[{step.key, step.value}];
      ++puts.count;
      if (operation.entry->outcome() != Outcome::kInfo) continue;
      puts.first_unknown_call = std::min(puts.first_unknown_call, operation.entry->invoked_at);
    }
  }

  void learn(const EtcdOperation& operation) {
    const int64_t read_at = operation.at_revision > 0
                                ? operation.at_revision
                                : operation.revision - (made_revision(operation) ? 1 : 0);
    const auto add = [&](std::string_view key, int64_t mod_revision,
                         std::optional<std::string_view> value) {
      int64_t& until = unchanged_until_[{key, mod_revision}];
      until = std::max(until, read_at);
      Sighting& sighting = seen_at_[mod_revision][key];
      if (!sighting.value) sighting = {value, operation.entry};
      if (value) puts_[{key, *value}].seen_revision = mod_revision;
    };
    for (const EtcdCondition& condition : operation.conditions) {
      if (operation.succeeded && condition.version <= 0 && condition.mod_revision > 0) {
        add(condition.key, condition.mod_revision, std::nullopt);
      }
    }
    for (const EtcdResult& result : operation.results) {
      for (const EtcdKeyValue& pair : result.found) add(pair.key, pair.mod_revision, pair.value);
    }
  }

  bool may_change(const EtcdStore& store, std::string_view key) const {
    const int64_t revision = store.revision();
    auto earlier = unchanged_until_.lower_bound({key, revision});
    if (earlier != unchanged_until_.begin() && (--earlier)->first.first == key &&
        earlier->second >= revision) {
      return false;
    }
    const EtcdStore::Record* record = store.find(key);
    if (record == nullptr) return true;
    const Puts& puts = puts_.at({key, record->value.value_or("")});
    return puts.count > 1 || puts.seen_revision == 0 || puts.seen_revision == revision;
  }

  std::map<EtcdPair, Puts> puts_;
  std::map<int64_t, std::map<std::string_view, Sighting>> seen_at_;  // by mod revision, and key
  // By key and mod revision: the last revision at which the key was read with it.
  std::map<std::pair<std::string_view, int64_t>, int64_t> unchanged_until_;
};

class EtcdSearch {
 public:
  EtcdSearch(std::span<const EtcdOperation> operations, const EtcdRevisions& revisions)
      : revisions_(revisions), hints_(operations) {
    for (const EtcdOperation& operation : operations) {
      if (operation.entry->outcome() == Outcome::kInfo && may_make_revision(operation)) {
        unknown_.push_back(&operation);
      }
      if (!operation.entry->ok() || operation.revision == 0) continue;
      const Entry*& first = first_to_return_[operation.revision];
      if (first == nullptr || operation.entry->returned_at < first->returned_at) {
        first = operation.entry;
      }
    }
    const Entry* first = nullptr;
    for (auto at = first_to_return_.rbegin(); at != first_to_return_.rend(); ++at) {
      if (first == nullptr || at->second->returned_at < first->returned_at) first = at->second;
      at->second = first;
    }
    used_.resize(unknown_.size());
  }

  EtcdReplay run(uint64_t max_steps) {
    if (auto conflict = find_unfillable_revision()) {
      return {.status = EtcdReplay::Status::kImpossible, .conflict = std::move(*conflict)};
    }
    const int64_t last = revisions_.rbegin()->first;
    bool consistent = apply_readers();
    while (!consistent || store_.revision() < last) {
      if (!consistent && choices_.empty()) return {EtcdReplay::Status::kImpossible, furthest_};
      if (steps_ > max_steps) return {EtcdReplay::Status::kOutOfSteps, furthest_};
      const EtcdOperation* writer = at(store_.revision() + 1).writer;
      if (consistent && writer != nullptr) {
        consistent = apply(*writer) && apply_readers();
        continue;
      }
      if (consistent) choices_.push_back({.before = store_.savepoint()});
      consistent = choose_next() && apply_readers();
    }
    return {};
  }

 private:
  // The candidates for a revision are its readers (of which revocations count), and then the
  // requests of unknown outcome, the latest first.
  struct Choice {
    EtcdStore::Savepoint before;
    size_t next = 0;             // candidate
    std::optional<size_t> used;  // of unknown_
  };

  const EtcdRevision& at(int64_t revision) const {
    const auto found = revisions_.find(revision);
    return found == revisions_.end() ? unseen_ : found->second;
  }

  // The first response that shows that the store had reached `revision`.
  const Entry& witness_of(int64_t revision) const {
    return *first_to_return_.lower_bound(revision)->second;
  }

  size_t unknown_called_by(Time deadline) const {
    const auto end = std::partition_point(unknown_.begin(), unknown_.end(), [&](const auto* one) {
      return one->entry->invoked_at <= deadline;
    });
    return static_cast<size_t>(end - unknown_.begin());
  }

  EtcdConflict no_writer(int64_t revision) const {
    return {.message = fmt::format("no request can have made revision {}", revision),
            .entry = &witness_of(revision)};
  }

  // Looks for a revision that no choice can explain. Ends after as many as there are operations.
  std::optional<EtcdConflict> find_unfillable_revision() const {
    size_t needed = 0;  // requests of unknown outcome
    for (int64_t before = 1; before < revisions_.rbegin()->first; ++before) {
      const int64_t revision = before + 1;
      const EtcdRevision& known = at(revision);
      if (known.writer != nullptr) continue;
      const Time deadline = witness_of(revision).returned_at;
      if (auto conflict = hints_.unwritten_value(revision, deadline)) return conflict;
      const bool revokes = std::any_of(known.readers.begin(), known.readers.end(), is_revocation);
      if (!revokes && ++needed > unknown_called_by(deadline)) return no_writer(revision);
    }
    return std::nullopt;
  }

  static bool is_revocation(const EtcdOperation* operation) {
    return operation->kind == EtcdOperation::Kind::kLeaseRevoke;
  }

  void note(int64_t revision, EtcdConflict conflict) {
    if (revision <= furthest_revision_) return;
    furthest_revision_ = revision;
    furthest_ = std::move(conflict);
  }

  bool apply(const EtcdOperation& operation) {
    ++steps_;
    const int64_t revision = store_.revision() + (made_revision(operation) ? 1 : 0);
    std::optional<EtcdConflict> conflict = store_.apply(operation);
    if (conflict) note(revision, std::move(*conflict));
    return !conflict;
  }

  bool apply_readers() {
    const std::vector<const EtcdOperation*>& readers = at(store_.revision()).readers;
    return std::all_of(readers.begin(), readers.end(),
                       [&](const EtcdOperation* reader) { return apply(*reader); });
  }

  bool try_writer(const EtcdOperation& operation, const EtcdStore::Savepoint& before) {
    ++steps_;
    if (store_.execute(operation) && hints_.allow(store_, store_.keys_changed_since(before))) {
      return true;
    }
    store_.roll_back(before);
    return false;
  }

  // Undoes the last choice and executes its next candidate. If there is none, drops the choice and
  // returns false.
  bool choose_next() {
    Choice& choice = choices_.back();
    store_.roll_back(choice.before);
    if (choice.used) used_[*choice.used] = false;
    choice.used.reset();
    const int64_t revision = store_.revision() + 1;
    const Time deadline = witness_of(revision).returned_at;
    const std::vector<const EtcdOperation*>& readers = at(revision).readers;
    while (choice.next < readers.size()) {
      const EtcdOperation* reader = readers[choice.next++];
      const bool fits = is_revocation(reader) && reader->entry->invoked_at <= deadline;
      if (fits && try_writer(*reader, choice.before)) return true;
    }
    const size_t candidates = readers.size() + unknown_called_by(deadline);
    while (choice.next < candidates) {
      const size_t i = candidates - ++choice.next;
      if (used_[i] || !try_writer(*unknown_[i], choice.before)) continue;
      used_[i] = true;
      choice.used = i;
      return true;
    }
    note(revision, no_writer(revision));
    choices_.pop_back();
    return false;
  }

  const EtcdRevisions& revisions_;
  const EtcdRevision unseen_;
  EtcdHints hints_;
  std::vector<const EtcdOperation*> unknown_;        // that may write, in the order of their calls
  std::vector<bool> used_;                           // for each of unknown_: it made a revision
  std::map<int64_t, const Entry*> first_to_return_;  // with this revision, or a later one
  EtcdStore store_;
  std::vector<Choice> choices_;
  uint64_t steps_ = 0;
  int64_t furthest_revision_ = 0;
  EtcdConflict furthest_;
};

}  // namespace

EtcdReplay replay_etcd(std::span<const EtcdOperation> operations, const EtcdRevisions& revisions,
                       uint64_t max_steps) {
  return EtcdSearch(operations, revisions).run(max_steps);
}

}  // namespace seedbed
