#include "sim/check/workloads/etcd.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "sim/check/text.h"
#include "sim/check/workloads/etcd_replay.h"

namespace seedbed {
namespace {

bool is_compaction(const EtcdOperation& operation) {
  return operation.kind == EtcdOperation::Kind::kCompact;
}

// The revision that the store had reached when `operation` returned, at least.
int64_t revision_reached(const EtcdOperation& operation) {
  return is_compaction(operation) ? operation.at_revision : operation.revision;
}

void check_after_newest(const EtcdOperation& operation, const EtcdOperation& newest,
                        WorkloadOutcome* outcome) {
  const bool writes = made_revision(operation);
  if (is_compaction(operation) ||
      operation.revision - (writes ? 1 : 0) >= revision_reached(newest)) {
    return;
  }
  outcome->add("stale-revision", {newest.entry, operation.entry}, [&] {
    return fmt::format("{} {} revision {}, but {} had seen revision {} before that request began",
                       client_name(operation.entry->client), writes ? "wrote" : "was answered at",
                       operation.revision, client_name(newest.entry->client),
                       revision_reached(newest));
  });
}

void check_after_compaction(const EtcdOperation& operation, const EtcdOperation& compaction,
                            WorkloadOutcome* outcome) {
  const bool too_old =
      is_compaction(operation)
          ? operation.at_revision <= compaction.at_revision
          : operation.at_revision > 0 && operation.at_revision < compaction.at_revision;
  if (!too_old) return;
  outcome->add("compacted-revision", {compaction.entry, operation.entry}, [&] {
    return fmt::format("{} {} revision {} after the compaction of revision {} had returned",
                       client_name(operation.entry->client),
                       is_compaction(operation) ? "compacted" : "read", operation.at_revision,
                       compaction.at_revision);
  });
}

// `answered` is in the order of calls. Operations that meet at one nanosecond are concurrent.
void check_etcd_real_time(const std::vector<const EtcdOperation*>& answered,
                          WorkloadOutcome* outcome) {
  std::vector<const EtcdOperation*> by_return = answered;
  std::stable_sort(by_return.begin(), by_return.end(), [](const auto* a, const auto* b) {
    return a->entry->returned_at < b->entry->returned_at;
  });
  const EtcdOperation* newest = nullptr;
  const EtcdOperation* compaction = nullptr;
  auto next = by_return.begin();
  for (const EtcdOperation* operation : answered) {
    for (; next != by_return.end(); ++next) {
      const EtcdOperation* ended = *next;
      if (ended->entry->returned_at >= operation->entry->invoked_at) break;
      if (newest == nullptr || revision_reached(*ended) > revision_reached(*newest)) newest = ended;
      if (!is_compaction(*ended)) continue;
      if (compaction == nullptr || ended->at_revision > compaction->at_revision) compaction = ended;
    }
    if (newest != nullptr) check_after_newest(*operation, *newest, outcome);
    if (compaction != nullptr) check_after_compaction(*operation, *compaction, outcome);
  }
}

EtcdRevisions by_revision(const std::vector<const EtcdOperation*>& answered,
                          WorkloadOutcome* outcome) {
  EtcdRevisions revisions;
  for (const EtcdOperation* operation : answered) {
    if (is_compaction(*operation)) continue;
    const std::string client = client_name(operation->entry->client);
    EtcdRevision& own = revisions[operation->revision];
    if (operation->at_revision > operation->revision) {
      outcome->add("future-revision", {operation->entry}, [&] {
        return fmt::format("{} read revision {} from a store at revision {}", client,
                           operation->at_revision, operation->revision);
      });
    } else if (!made_revision(*operation)) {
      (operation->at_revision > 0 ? revisions[operation->at_revision] : own)
          .readers.push_back(operation);
    } else if (own.writer != nullptr || operation->revision == 1) {
      const Entry* other = own.writer != nullptr ? own.writer->entry : nullptr;
      outcome->add("duplicate-revision", {other, operation->entry}, [&] {
        return fmt::format(
            "{} wrote revision {}, which is also that of {}", client, operation->revision,
            other != nullptr ? "a write by " + client_name(other->client) : "the empty store");
      });
    } else {
      own.writer = operation;
    }
  }
  return revisions;
}

// Assumes nothing about the revisions that no response claims.
std::optional<EtcdConflict> first_etcd_conflict(const EtcdRevisions& revisions) {
  EtcdStore store;
  for (const auto& [revision, known] : revisions) {
    store.skip_to(known.writer != nullptr ? revision - 1 : revision);
    if (known.writer != nullptr) {
      if (auto conflict = store.apply(*known.writer)) return conflict;
    }
    for (const EtcdOperation* reader : known.readers) {
      if (auto conflict = store.apply(*reader)) return conflict;
    }
  }
  return std::nullopt;
}

void explain_all_revisions(std::span<const EtcdOperation> operations,
                           const EtcdRevisions& revisions, const EtcdOptions& options,
                           WorkloadOutcome* outcome) {
  const EtcdReplay replay = replay_etcd(operations, revisions, options.max_steps);
  if (replay.status == EtcdReplay::Status::kExplained) return;
  const EtcdConflict& conflict = replay.conflict;
  if (replay.status == EtcdReplay::Status::kOutOfSteps) {
    outcome->out_of_steps = true;
    outcome->undecided = fmt::format(
        "no response contradicts another, but {} steps did not find out which requests of unknown "
        "outcome took effect",
        options.max_steps);
  } else if (!options.all_clients) {
    outcome->undecided = fmt::format(
        "no response contradicts another, but {}: requests of other clients may be missing; give "
        "the directory that holds all client-N/operations.json",
        conflict.message);
  } else if (revisions.begin()->first > 2) {
    outcome->undecided = fmt::format(
        "no response contradicts another, but the first is of revision {}: the store may not have "
        "been empty at the start",
        revisions.begin()->first);
  } else {
    outcome->add("unexplained-revision", {conflict.source, conflict.entry}, [&] {
      return conflict.message + ", whichever requests of unknown outcome took effect";
    });
  }
}

uint64_t count_etcd_keys(std::span<const EtcdOperation> operations) {
  std::set<std::string_view> keys;
  for (const EtcdOperation& operation : operations) {
    for (const auto* branch : {&operation.on_success, &operation.on_failure}) {
      for (const EtcdStep& step : *branch) {
        if (step.end.empty()) keys.insert(step.key);
      }
    }
  }
  return keys.size();
}

}  // namespace

WorkloadOutcome check_etcd(std::span<const EtcdOperation> operations, const EtcdOptions& options) {
  WorkloadOutcome outcome{.keys = count_etcd_keys(operations)};
  std::vector<const EtcdOperation*> answered;
  uint64_t refused = 0;
  for (const EtcdOperation& operation : operations) {
    if (operation.entry->outcome() == Outcome::kFail) ++refused;
    if (operation.entry->ok() && operation.kind != EtcdOperation::Kind::kDefragment) {
      answered.push_back(&operation);
    }
  }
  outcome.evaluated = answered.size();
  outcome.notes.emplace_back("watches and the write-ahead log, which are in other files");
  if (refused > 0) {
    outcome.notes.push_back(fmt::format(
        "whether etcd was right to refuse a compacted or future revision: {}", refused));
  }
  check_etcd_real_time(answered, &outcome);
  const EtcdRevisions revisions = by_revision(answered, &outcome);
  if (const auto conflict = first_etcd_conflict(revisions)) {
    outcome.add("wrong-response", {conflict->source, conflict->entry},
                [&] { return conflict->message; });
  }
  if (revisions.empty()) {
    outcome.undecided = "no request was answered with a revision: nothing was judged";
  } else if (outcome.anomalies.empty()) {
    explain_all_revisions(operations, revisions, options, &outcome);
  }
  return outcome;
}

}  // namespace seedbed
