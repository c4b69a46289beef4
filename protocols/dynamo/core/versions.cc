#include "protocols/dynamo/core/versions.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/core/codec.h"
#include "sim/core/hash.h"

namespace seedbed::dynamo {

RequestId id_from(const wire::RequestId& message) {
  return {.client = NodeId{message.client()}, .number = message.number()};
}

wire::RequestId to_wire(const RequestId& id) {
  wire::RequestId message;
  message.set_client(number(id.client));
  message.set_number(id.number);
  return message;
}

Versions united(Versions versions, const Versions& others) {
  for (const Version& other : others) {
    const auto place =
        std::partition_point(versions.begin(), versions.end(),
                             [&](const Version& one) { return one.clock.dot < other.clock.dot; });
    if (place == versions.end() || *place != other) versions.insert(place, other);
  }
  return versions;
}

Versions newest(Versions versions, wire::Conflicts conflicts) {
  const auto supersedes = [conflicts](const Version& a, const Version& b) {
    if (conflicts == wire::SIBLINGS) return a.clock.sees(b.clock);
    return std::tie(a.timestamp, a.clock.dot) > std::tie(b.timestamp, b.clock.dot);
  };
  std::vector<Dot> superseded;
  for (const Version& version : versions) {
    const auto is_newer = [&](const Version& other) { return supersedes(other, version); };
    if (std::any_of(versions.begin(), versions.end(), is_newer)) {
      superseded.push_back(version.clock.dot);
    }
  }
  std::erase_if(versions, [&](const Version& version) {
    return std::binary_search(superseded.begin(), superseded.end(), version.clock.dot);
  });
  return versions;
}

VersionVector context_of(const Versions& versions) {
  VersionVector context;
  for (const Version& version : versions) {
    context.merge(version.clock.seen);
    context.add(version.clock.dot);
  }
  return context;
}

bool is_deleted(const Versions& versions) {
  const auto has_value = [](const Version& version) { return version.value.has_value(); };
  return !versions.empty() && std::none_of(versions.begin(), versions.end(), has_value);
}

uint64_t digest_of(const Versions& versions) {
  uint64_t digest = 0;
  for (const Version& version : versions) {
    digest = mix(mix(digest, clocks::number(version.clock.dot.replica)), version.clock.dot.number);
  }
  return digest;
}

std::string encode_context(const VersionVector& context) {
  return context.empty() ? "" : Codec::encode(context.entries());
}

std::optional<VersionVector> decode_context(std::string_view bytes) {
  VersionVector::Entries entries;
  if (!bytes.empty() && !Codec::decode_into(bytes, entries)) return std::nullopt;
  return VersionVector(std::move(entries));
}

void store(const Version& version, wire::Version* message) {
  message->set_actor(clocks::number(version.clock.dot.replica));
  message->set_counter(version.clock.dot.number);
  message->set_seen(encode_context(version.clock.seen));
  *message->mutable_write() = to_wire(version.write);
  if (version.value) message->set_value(*version.value);
  message->set_timestamp(version.timestamp);
}

void store(const Versions& versions, WireVersions* messages) {
  for (const Version& version : versions) store(version, messages->Add());
}

Version version_from(const wire::Version& message) {
  Version version{.clock = {.dot = {clocks::ReplicaId{message.actor()}, message.counter()},
                            .seen = decode_context(message.seen()).value_or(VersionVector())},
                  .write = id_from(message.write()),
                  .timestamp = message.timestamp()};
  if (message.has_value()) version.value = message.value();
  return version;
}

Versions versions_from(const WireVersions& messages) {
  Versions versions;
  versions.reserve(messages.size());
  for (const wire::Version& message : messages) versions.push_back(version_from(message));
  return versions;
}

std::string value_text(std::string_view value) {
  constexpr size_t kMaxLength = 32;
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  if (value.size() <= kMaxLength && std::all_of(value.begin(), value.end(), is_printable)) {
    return fmt::format("\"{}\"", value);
  }
  return fmt::format("({} bytes)", value.size());
}

std::string to_string(const Version& version) {
  const VersionVector& seen = version.clock.seen;
  return fmt::format("{}={}{}", to_string(version.clock.dot),
                     version.value ? value_text(*version.value) : "tombstone",
                     seen.empty() ? "" : " after " + to_string(seen));
}

std::string to_string(const Versions& versions) {
  std::string text;
  for (const Version& version : versions) text += (text.empty() ? "" : " | ") + to_string(version);
  return text.empty() ? "nothing" : text;
}

}  // namespace seedbed::dynamo
