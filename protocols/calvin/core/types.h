// The words of Calvin: epochs, batches, and transactions whose place in the order is their name.
//
//   const TxnId id{.epoch = 7, .partition = Partition{1}, .index = 0};
//   if (id < other) ...                            // it comes first, on every machine
//
// Thomson et al.: "Calvin: Fast Distributed Transactions for Partitioned Database Systems" (SIGMOD
// 2012) is cited by its sections.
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

// A slice of time in which requests are collected (section 3.1). They are numbered from 1.
using Epoch = uint64_t;

// A part of the keys, from 0. Every replica has all of them, each on a server of its own.
enum class Partition : uint32_t {};
constexpr uint32_t number(Partition partition) { return static_cast<uint32_t>(partition); }

// The place of a transaction in the one order of all: by epoch, then by the partition whose batch
// it came with, then by its place in that batch.
struct TxnId {
  Epoch epoch = 0;
  Partition partition{};
  uint32_t index = 0;

  auto fields() const { return std::tuple(epoch, partition, index); }
  [[gnu::always_inline]] auto operator<=>(const TxnId&) const = default;
};
std::string to_string(const TxnId& id);  // "7.1.0"

// What a key holds; nothing: it has no value.
using Value = std::optional<std::string>;
using Values = std::map<std::string, Value>;

// All that a transaction may touch, declared before it is put in order (section 3.2). A key may be
// in both.
struct Footprint {
  KeySet reads;
  KeySet writes;

  bool operator==(const Footprint&) const = default;
};

// Whose operation it is, and how often it had to be put in order again because its footprint was
// not what it had declared (section 3.2.1).
struct RequestName {
  uint32_t client = 0;
  uint64_t number = 0;
  uint32_t restarts = 0;

  auto operator<=>(const RequestName&) const = default;
};

// What a sequencer puts in order.
struct Request {
  RequestName name;
  Partition home{};       // where it is remembered that it was done
  std::string procedure;  // what is to be done, opaque to the core
  Footprint footprint;

  bool operator==(const Request&) const = default;
};

// What a partition holds behind an epoch, as a digest.
struct State {
  Epoch epoch = 0;
  uint64_t hash = 0;

  bool operator==(const State&) const = default;
};

// What one partition contributes to an epoch.
using Batch = std::vector<Request>;

// A request with its place.
struct Sequenced {
  TxnId id;
  Request request;

  bool operator==(const Sequenced&) const = default;
};

}  // namespace seedbed::calvin
