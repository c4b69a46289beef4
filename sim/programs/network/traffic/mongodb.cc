// MongoDB's wire protocol without compression. A unit is a message, whose sections are documents of
// BSON (https://bsonspec.org/spec.html).
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>

#include "sim/programs/network/traffic/byte_text.h"
#include "sim/programs/network/traffic/decoder.h"
#include "sim/programs/network/traffic/field_reader.h"

namespace seedbed::programs::traffic {
namespace {

constexpr uint64_t kOpReply = 1;
constexpr uint64_t kOpQuery = 2004;  // today only for the greeting
constexpr uint64_t kOpMessage = 2013;
constexpr size_t kMongoHeaderBytes = 16;
constexpr int kMaxBsonDepth = 8;

// Their fields are not shown, since some have a password's proof.
constexpr auto kSessionCommands = std::to_array<std::string_view>(
    {"hello", "isMaster", "ismaster", "saslStart", "saslContinue", "authenticate", "ping",
     "buildInfo", "buildinfo", "endSessions"});
constexpr auto kRoutineFields = std::to_array<std::string_view>(
    {"lsid", "txnNumber", "$db", "$clusterTime", "$readPreference", "operationTime", "electionId",
     "opTime", "ordered", "ns", "id", "pwd"});

FieldReader bson_document_in(FieldReader& fields) {
  return FieldReader(fields.bytes(std::max<uint64_t>(fields.little_endian(4), 4) - 4));
}

std::string bson_members(FieldReader fields, int depth, bool has_names);

// An unknown type has an unknown size, so it takes the rest of `fields`.
std::string bson_value(uint64_t type, FieldReader& fields, int depth) {
  switch (type) {
    case 0x01: return fmt::format("{}", std::bit_cast<double>(fields.little_endian(8)));
    case 0x02:
      return '"' + field_text(FieldReader(fields.bytes(fields.little_endian(4))).c_string()) + '"';
    case 0x03: return "{" + bson_members(bson_document_in(fields), depth + 1, true) + "}";
    case 0x04: return "[" + bson_members(bson_document_in(fields), depth + 1, false) + "]";
    case 0x05: return hex_text(fields.bytes(fields.little_endian(4) + 1));
    case 0x07: return hex_text(fields.bytes(12));
    case 0x08: return fields.little_endian(1) != 0 ? "true" : "false";
    case 0x0a: return "null";
    case 0x10: return std::to_string(sign_extended(fields.little_endian(4), 4));
    case 0x09:
    case 0x11:
    case 0x12: return std::to_string(sign_extended(fields.little_endian(8), 8));
    case 0x13: return hex_text(fields.bytes(16));
    default: fields.bytes(fields.rest().size()); return "..";
  }
}

// NOLINTNEXTLINE(misc-no-recursion): kMaxBsonDepth bounds it
std::string bson_members(FieldReader fields, int depth, bool has_names) {
  if (depth > kMaxBsonDepth) return "..";
  std::string text;
  for (uint64_t type = 0; (type = fields.little_endian(1)) != 0;) {
    const std::string_view name = fields.c_string();
    const std::string value = bson_value(type, fields, depth);
    if (depth <= 1 && std::ranges::count(kRoutineFields, name) > 0) continue;
    append_item(text, ", ", has_names ? field_text(name) + ": " + value : value);
  }
  return text.size() > 2 * kMaxTextBytes ? ".." : text;
}

class MongoDecoder final : public Decoder {
 public:
  std::string_view name() const override { return "MongoDB"; }
  std::optional<uint64_t> executions() const override { return executions_; }

  Unit read(Side from, std::string_view bytes) override {
    if (!is_known_ && from == Side::kServer) return Unit::invalid();
    FieldReader fields(bytes);
    const uint64_t size = fields.little_endian(4);
    if (!is_known_ && !fields.failed() && size > kMaxUnitBytes) return Unit::invalid();
    fields.bytes(8);  // the ids of this message and of its request
    const uint64_t operation = fields.little_endian(4);
    if (fields.failed()) return Unit::incomplete();
    if (size <= kMongoHeaderBytes ||
        (operation != kOpMessage && operation != kOpQuery && operation != kOpReply))
      return Unit::invalid();
    if (!holds_unit(bytes, size)) return Unit::incomplete();
    is_known_ = true;
    if (operation != kOpMessage) return {.size = size, .text = "hello"};
    FieldReader message(fields.bytes(size - kMongoHeaderBytes));
    message.bytes(4);  // flags
    return {.size = size, .text = read_sections(from, message)};
  }

 private:
  std::string read_sections(Side from, FieldReader& message) {
    std::string command;
    std::string documents;
    while (message.rest().size() > 4) {  // a checksum may follow
      const bool is_body = message.little_endian(1) == 0;
      FieldReader section = bson_document_in(message);
      if (is_body) {
        FieldReader first = section;
        first.bytes(1);
        const std::string_view name = first.c_string();
        if (from == Side::kClient) is_of_session_ = std::ranges::count(kSessionCommands, name) > 0;
        if (is_of_session_) return from == Side::kClient ? std::string(name) : "answer";
        command = bson_members(section, 0, true);
        continue;
      }
      for (section.c_string(); !section.rest().empty();)
        append_item(documents, " ", "{" + bson_members(bson_document_in(section), 2, true) + "}");
    }
    executions_ += from == Side::kClient ? 1 : 0;
    return "{" + command + "}" + (documents.empty() ? "" : " " + documents);
  }

  bool is_known_ = false;
  bool is_of_session_ = false;  // the latest command
  uint64_t executions_ = 0;
};

}  // namespace

std::unique_ptr<Decoder> make_mongodb_decoder() { return std::make_unique<MongoDecoder>(); }

}  // namespace seedbed::programs::traffic
