// Summary: a hash for each object, so that two replicas that have much in common tell each other
// only where they differ. For whoever was away for so long that nobody has the updates any more.
//
//   one, to the other:     summary_of(store)                      // and what it has seen
//   the other, back:       differing(summary_of(mine), theirs)    // the objects that it wants
//   one, to the other:     those objects, and its summary again
//   the other:             mine.join(*completed(part, wanted, theirs, mine));
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {

// By key. Equal hashes stand for equal entries, by name and value.
using Summary = std::map<std::string, uint64_t, std::less<>>;

Summary summary_of(const Store& store);
// What that says of one object; nothing if there is none.
std::optional<uint64_t> hash_of(const Store& store, std::string_view key);
// The objects that only one of them has, or that are not the same.
std::vector<std::string> differing(const Summary& mine, const Summary& theirs);

// The whole state of somebody who has told only the objects `told`, and whose summary is `theirs`:
// the others are as they are here. Nothing if they are not, as both go on changing.
std::optional<Store> completed(const Store& part, const std::vector<std::string>& told,
                               const Summary& theirs, const Store& mine);

}  // namespace seedbed::crdt
