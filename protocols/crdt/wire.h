// Conversions between the types of core/ and their protobuf messages.
#pragma once

#include <optional>

#include "protocols/crdt/core/objects.h"
#include "protocols/crdt/core/store.h"
#include "protocols/crdt/crdt.pb.h"

namespace seedbed::crdt {

void store(const Dot& dot, wire::Name* name);
Dot dot_from(const wire::Name& name);

void store(const VersionVector& version, wire::Version* message);
VersionVector version_from(const wire::Version& message);
// Like version.contains(version_from(message)), without building a vector.
bool contains(const VersionVector& version, const wire::Version& message);
// Like version->merge(version_from(message)). Returns true if `version` grew.
bool merge(const wire::Version& message, VersionVector* version);

void store(const Update& update, wire::Update* message);
Update update_from(const wire::Update& message);

void store(const Store& state, wire::State* message);
Store store_from(const wire::State& message, Rules rules);

}  // namespace seedbed::crdt
