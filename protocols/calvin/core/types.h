// Calvin's basic types: epochs, batches, and transactions, which are identified by their position
// in the global order.
//
//   const TxnId id{.epoch = 7, .partition = Partition{1}, .index = 0};
//   if (id < other) ...                            // `id` is earlier in the order, on every server
//
// Section numbers in this folder refer to Thomson et al.: "Calvin: Fast Distributed Transactions
// for Partitioned Database Systems" (SIGMOD 2012).
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "protocols/calvin/core/key_set.h"

namespace seedbed::calvin {

// An interval in which sequencers collect requests (section 3.1). Epochs are numbered from 1.
using Epoch = uint64_t;

// A partition of the key space, numbered from 0. Each replica has one server per partition.
enum class Partition : uint32_t {};
constexpr uint32_t number(Partition partition) { return static_cast<uint32_t>(partition); }

// A transaction's position in the global order: its epoch, the partition whose batch contains it,
// and its index in that batch.
struct TxnId {
  Epoch epoch = 0;
  Partition partition{};
  uint32_t index = 0;

  auto fields() const { return std::tuple(epoch, partition, index); }
  [[gnu::always_inline]] auto operator<=>(const TxnId&) const = default;
};
std::string to_string(const TxnId& id);  // "7.1.0"

// The value of a key; nullopt if the key is absent.
using Value = std::optional<std::string>;
using Values = std::map<std::string, Value>;

// A transaction's read and write sets, declared before it is sequenced (section 3.2). A key may be
// in both.
struct Footprint {
  KeySet reads;
  KeySet writes;

  bool operator==(const Footprint&) const = default;
};

// Identifies a request: the client, the number of its operation, and how often the
// operation has restarted because its read and write sets changed (section 3.2.1).
struct RequestName {
  uint32_t client = 0;
  uint64_t number = 0;
  uint32_t restarts = 0;

  auto operator<=>(const RequestName&) const = default;
};

// A transaction request, as a sequencer logs it.
struct Request {
  RequestName name;
  Partition home{};       // the partition that records the result and answers the client
  std::string procedure;  // the encoded operation, opaque to the core
  Footprint footprint;

  bool operator==(const Request&) const = default;
};

// The digest of a partition's state after an epoch.
struct State {
  Epoch epoch = 0;
  uint64_t hash = 0;

  bool operator==(const State&) const = default;
};

// The requests that one partition contributes to an epoch.
using Batch = std::vector<Request>;

// A request with its position in the global order.
struct Sequenced {
  TxnId id;
  Request request;

  bool operator==(const Sequenced&) const = default;
};

}  // namespace seedbed::calvin
