// State: what a server keeps on its disk, as a value made from log records. The server runs it as a
// machine::DurableMachine, and the checks rebuild it from the disk.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/dynamo/core/cluster.h"
#include "protocols/dynamo/core/versions.h"
#include "protocols/parts/machine/field_list.h"

namespace seedbed::dynamo {

inline constexpr std::string_view kLogDirectory = "dynamo";

enum RecordType : uint8_t {
  // The payload is a wire::Object.
  kObjectRecord = 1,   // replaces an object; without versions, removes it after a handoff
  kCertificateRecord,  // replaces the certificate of a key
  kReapRecord,         // removes these tombstones from the object and the certificate
  // The payload is a wire::Counters, to which the state's counters are raised.
  kSessionsRecord,
  kMembershipRecord,
  kFencesRecord,
};

struct Object {
  Versions versions;          // not empty
  std::vector<NodeId> hints;  // the owners for which a fallback holds the versions; sorted

  bool operator==(const Object&) const = default;
};

struct State {
  std::map<std::string, Object> objects;
  // Tombstones that are about to be removed (reaper.h), whoever owns their keys.
  std::map<std::string, Versions> certificates;
  Counters sessions;    // the last write of each client that this server executed or forwarded
  Counters membership;  // see cluster.h
  Counters fences;      // the lowest generation of each server whose versions are still accepted

  // Both are empty if there is none for `key`.
  const Object& object(const std::string& key) const;
  const Versions& certificate(const std::string& key) const;

  // Applies a record. Returns false if it is malformed.
  bool take(uint8_t type, std::string_view payload);
  std::string bytes() const;
  bool restore(std::string_view checkpoint);
  services::FieldList fields() const;

  bool operator==(const State&) const = default;
};

wire::Object object_record(const std::string& key, const Object& object);
wire::Counters counters_record(const Counters& counters);

}  // namespace seedbed::dynamo
