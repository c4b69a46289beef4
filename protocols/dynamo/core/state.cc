#include "protocols/dynamo/core/state.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/codec.h"

namespace seedbed::dynamo {
namespace {

// A checkpoint is a list of records that rebuild the state.
using Checkpoint = std::vector<std::pair<uint8_t, std::string>>;

bool take_counters(std::string_view payload, Counters* counters) {
  wire::Counters record;
  if (!record.ParseFromArray(payload.data(), static_cast<int>(payload.size()))) return false;
  raise(counters, counters_from(record.counters()));
  return true;
}

void remove_versions(const Versions& removed, Versions* versions) {
  std::erase_if(*versions, [&](const Version& version) {
    return std::find(removed.begin(), removed.end(), version) != removed.end();
  });
}

}  // namespace

const Object& State::object(const std::string& key) const {
  static const Object kNoObject;
  const auto found = objects.find(key);
  return found == objects.end() ? kNoObject : found->second;
}

const Versions& State::certificate(const std::string& key) const {
  static const Versions kNoCertificate;
  const auto found = certificates.find(key);
  return found == certificates.end() ? kNoCertificate : found->second;
}

bool State::take(uint8_t type, std::string_view payload) {
  if (type == kSessionsRecord) return take_counters(payload, &sessions);
  if (type == kMembershipRecord) return take_counters(payload, &membership);
  if (type == kFencesRecord) return take_counters(payload, &fences);
  wire::Object record;
  if (!record.ParseFromArray(payload.data(), static_cast<int>(payload.size()))) return false;
  const std::string& key = record.key();
  Versions versions = versions_from(record.versions());
  if (type == kObjectRecord) {
    Object& stored = objects[key] = {.versions = std::move(versions)};
    for (const uint32_t hint : record.hints()) stored.hints.push_back(NodeId{hint});
    if (record.has_created()) {
      const RequestId write = id_from(record.created().write());
      raise(&sessions, {{write.client, write.number}});
    }
  } else if (type == kCertificateRecord) {
    certificates[key] = std::move(versions);
  } else if (type == kReapRecord) {
    remove_versions(versions, &objects[key].versions);
    remove_versions(versions, &certificates[key]);
  } else {
    return false;
  }
  if (object(key).versions.empty()) objects.erase(key);
  if (certificate(key).empty()) certificates.erase(key);
  return true;
}

std::string State::bytes() const {
  Checkpoint records{{kSessionsRecord, counters_record(sessions).SerializeAsString()},
                     {kMembershipRecord, counters_record(membership).SerializeAsString()},
                     {kFencesRecord, counters_record(fences).SerializeAsString()}};
  for (const auto& [key, stored] : objects) {
    records.emplace_back(kObjectRecord, object_record(key, stored).SerializeAsString());
  }
  for (const auto& [key, tombstones] : certificates) {
    records.emplace_back(kCertificateRecord, object_record(key, {tombstones}).SerializeAsString());
  }
  return Codec::encode(records);
}

bool State::restore(std::string_view checkpoint) {
  const auto records = Codec::decode<Checkpoint>(checkpoint);
  return records && std::all_of(records->begin(), records->end(), [this](const auto& record) {
           return take(record.first, record.second);
         });
}

services::FieldList State::fields() const {
  services::FieldList fields;
  for (const auto& [key, stored] : objects) {
    std::string text = to_string(stored.versions);
    for (const NodeId hint : stored.hints) text += fmt::format(", hint for n{}", number(hint));
    fields.emplace_back("the object " + key, std::move(text));
  }
  for (const auto& [key, tombstones] : certificates) {
    fields.emplace_back("the certificate of " + key, to_string(tombstones));
  }
  const auto add = [&](std::string_view name, const Counters& counters) {
    for (const auto& [node, value] : counters) {
      fields.emplace_back(fmt::format("{}{}", name, number(node)), fmt::to_string(value));
    }
  };
  add("the last write of c", sessions);
  add("the count of joins and leaves of n", membership);
  add("the fence for n", fences);
  return fields;
}

wire::Object object_record(const std::string& key, const Object& object) {
  wire::Object record;
  record.set_key(key);
  store(object.versions, record.mutable_versions());
  for (const NodeId hint : object.hints) record.add_hints(number(hint));
  return record;
}

wire::Counters counters_record(const Counters& counters) {
  wire::Counters record;
  store(counters, record.mutable_counters());
  return record;
}

}  // namespace seedbed::dynamo
