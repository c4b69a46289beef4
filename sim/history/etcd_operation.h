// A request to etcd and its response, as etcd's robustness tests record them.
// sim/history/formats/etcd_words.h reads these from a history, and sim/check/workloads/etcd.h
// judges them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/history/history.h"

namespace seedbed {

// One operation in a branch of a transaction.
struct EtcdStep {
  enum class Kind : uint8_t { kRange, kPut, kDelete };

  Kind kind = Kind::kRange;
  std::string key;
  std::string end;    // range: exclusive; empty: `key` alone; "\0": no end
  int64_t limit = 0;  // range: 0 is none
  std::string value;  // put
  int64_t lease = 0;  // put: 0 is none
};

// Compares the key's version if `version` is positive, and otherwise the revision of its last
// change. Both are 0 for a key that is absent.
struct EtcdCondition {
  std::string key;
  int64_t mod_revision = 0;
  int64_t version = 0;
};

struct EtcdKeyValue {
  std::string key;
  std::optional<std::string> value;  // nullopt: the range asked for keys only
  int64_t mod_revision = 0;
  int64_t version = 0;  // 0: not recorded
};

// The response to one step.
struct EtcdResult {
  std::vector<EtcdKeyValue> found;
  int64_t count = 0;  // of the keys in the range, whatever its limit
  int64_t deleted = 0;
};

struct EtcdOperation {
  // A plain range, put or delete is a transaction of one step.
  enum class Kind : uint8_t { kTransaction, kLeaseGrant, kLeaseRevoke, kCompact, kDefragment };

  const Entry* entry = nullptr;  // client, outcome and times; owned by the history
  Kind kind = Kind::kTransaction;
  std::vector<EtcdCondition> conditions;
  std::vector<EtcdStep> on_success;
  std::vector<EtcdStep> on_failure;
  int64_t at_revision = 0;  // range: the revision to read, 0 for the newest; compact: up to which
  int64_t lease = 0;        // grant, revoke

  // The response, if the entry is ok.
  int64_t revision = 0;  // of the store after the request
  bool succeeded = true;
  std::vector<EtcdResult> results;  // one for each of executed()

  const std::vector<EtcdStep>& executed() const { return succeeded ? on_success : on_failure; }
};

}  // namespace seedbed
