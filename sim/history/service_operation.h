// An operation on a feed, a lease or a job queue, as docs/reference/service_models.md specifies it.
// sim/history/formats/service_words.h reads these from a history, and
// sim/check/services/service_model.h judges them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/history/history.h"

namespace seedbed {

enum class ServiceKind : uint8_t { kFeed, kLease, kJobQueue };

enum class ServiceFunction : uint8_t {
  kPublish,
  kWatch,
  kGrant,
  kRenew,
  kRevoke,
  kInspect,
  kFencedWrite,
  kSubmit,
  kTake,
  kFinish,
  kAbandon,
  kAudit,
};

// The place of a message in a feed. Positions are ordered lexicographically.
using FeedPosition = std::vector<int64_t>;

struct FeedEvent {
  FeedPosition position;
  std::string message;
};

// Values are canonical texts. Only an ok operation has the fields of a result.
struct ServiceOperation {
  bool failed() const { return entry->outcome() == Outcome::kFail; }
  bool is_ok(ServiceFunction wanted) const { return function == wanted && entry->ok(); }

  const Entry* entry = nullptr;  // key, outcome and order; owned by the history
  ServiceFunction function{};
  std::optional<std::string> subject;  // the message, holder or job
  std::optional<Duration> duration;    // ttl_ms, grace_ms, delay_ms or lease_ms

  std::optional<FeedPosition> position;
  std::optional<FeedPosition> after;
  std::optional<FeedPosition> through;
  std::vector<FeedEvent> events;
  bool end = false;

  std::optional<int64_t> token;

  std::optional<int64_t> max_attempts;
  std::vector<std::string> jobs;
};

}  // namespace seedbed
