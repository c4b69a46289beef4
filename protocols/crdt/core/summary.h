// Summary: a hash of each object, so that two replicas exchange only the objects that differ. It
// serves a replica B that lacks updates which its peer A has pruned.
//
//   A to B:   summary_of(store)
//   B to A:   differing(summary_of(mine), theirs)    // the objects that B requests
//   A to B:   those objects, A's version, and A's current summary
//   B:        mine.join(*completed(part, wanted, theirs, mine));
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {

// Maps each object's key to a hash of the dots and values of its entries.
using Summary = std::map<std::string, uint64_t, std::less<>>;

Summary summary_of(const Store& store);
// Returns the summary's hash for the object `key`; nullopt if the store has no such object.
std::optional<uint64_t> hash_of(const Store& store, std::string_view key);
// Calls `visit` with the key and the hash of each object, in one pass and without allocating keys.
// If another object's paths sort between those of an object, it is called for each part of it.
void for_each_hash(const Store& store,
                   const std::function<void(std::string_view, uint64_t)>& visit);
// Returns the keys that are in only one summary, or whose hashes differ.
std::vector<std::string> differing(const Summary& mine, const Summary& theirs);

// Reconstructs a peer's full state. `part` has the peer's objects `told`; the rest is copied from
// `mine`. Returns nullopt if that rest does not match the peer's summary `theirs`, which happens
// when a store changes during the exchange.
std::optional<Store> completed(const Store& part, const std::vector<std::string>& told,
                               const Summary& theirs, const Store& mine);

}  // namespace seedbed::crdt
