// The versions of one key, ordered by dotted version vectors (section 4.4).
//
//   Versions siblings = newest(united(mine, theirs), wire::SIBLINGS);
//   const VersionVector context = context_of(siblings);    // a write with it supersedes them all
//
// A context names a dot and all earlier dots of its actor. That is exact only because replicas
// always exchange all siblings of a key together, never a single version.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/dynamo/dynamo.pb.h"
#include "protocols/dynamo/options.pb.h"
#include "protocols/parts/clocks/dotted_version.h"

namespace seedbed::dynamo {

using clocks::Dot;
using clocks::VersionVector;

struct RequestId {
  NodeId client{};
  uint64_t number = 0;

  auto operator<=>(const RequestId&) const = default;
};
RequestId id_from(const wire::RequestId& message);
wire::RequestId to_wire(const RequestId& id);

struct Version {
  clocks::DottedVersion clock;
  RequestId write;
  std::optional<std::string> value;  // nullopt: a tombstone
  int64_t timestamp = 0;             // decides only where the last writer wins

  // A dot identifies a version.
  bool operator==(const Version& other) const { return clock.dot == other.clock.dot; }
};
using Versions = std::vector<Version>;  // sorted by dot; the dots are distinct

// Returns the versions of both, including superseded ones.
Versions united(Versions versions, const Versions& others);
// Returns the versions that no other one supersedes.
Versions newest(Versions versions, wire::Conflicts conflicts);
VersionVector context_of(const Versions& versions);
// True if there are versions, and all of them are tombstones.
bool is_deleted(const Versions& versions);
// A hash of the dots, for Merkle trees.
uint64_t digest_of(const Versions& versions);

std::string encode_context(const VersionVector& context);
// The empty string is the empty context. Returns nullopt if `bytes` is malformed.
std::optional<VersionVector> decode_context(std::string_view bytes);

using WireVersions = google::protobuf::RepeatedPtrField<wire::Version>;
void store(const Version& version, wire::Version* message);
void store(const Versions& versions, WireVersions* messages);
Version version_from(const wire::Version& message);
Versions versions_from(const WireVersions& messages);

// `n2:5="c6.3" after {n1: 2}`, or `n2:5=tombstone`; several are joined by " | ".
std::string to_string(const Version& version);
std::string to_string(const Versions& versions);
// A short, quoted form of a value. Binary values are shown by their size.
std::string value_text(std::string_view value);

}  // namespace seedbed::dynamo
