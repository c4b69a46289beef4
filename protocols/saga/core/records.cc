#include "protocols/saga/core/records.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <array>
#include <charconv>

#include "sim/core/bytes.h"

namespace seedbed::saga {

std::string to_string(const SagaId& id) {
  return fmt::format(FMT_COMPILE("c{}.{}"), id.client, id.number);
}

std::optional<SagaId> saga_from(std::string_view text) {
  SagaId id;
  const size_t dot = text.find('.');
  if (dot == std::string_view::npos || text.front() != 'c') return std::nullopt;
  const char* const end = text.data() + text.size();
  const auto client = std::from_chars(text.data() + 1, text.data() + dot, id.client);
  const auto number = std::from_chars(text.data() + dot + 1, end, id.number);
  if (client.ptr != text.data() + dot || number.ptr != end) return std::nullopt;
  return id;
}

std::string_view to_string(Kind kind) {
  static constexpr std::array<std::string_view, 12> kNames{
      "nothing", "TAKE_OVER",  "START",     "STEP_START", "STEP_DONE", "STEP_FAIL",
      "TURN",    "COMP_START", "COMP_DONE", "ESCALATE",   "WRITE_OFF", "END"};
  return kNames.at(static_cast<size_t>(kind));
}

std::string encode(const Record& record) {
  ByteWriter out;
  out.u32(record.saga.client);
  out.u64(record.saga.number);
  out.u32(record.step);
  out.string(record.text);
  out.string(record.plan);
  out.u64(record.token);
  return out.take();
}

std::optional<Record> decode_record(uint8_t kind, std::string_view bytes) {
  const bool known =
      kind >= static_cast<uint8_t>(Kind::kTakeOver) && kind <= static_cast<uint8_t>(Kind::kEnd);
  if (!known) return std::nullopt;
  ByteReader in(bytes);
  Record record{.kind = static_cast<Kind>(kind)};
  record.saga.client = in.u32();
  record.saga.number = in.u64();
  record.step = in.u32();
  record.text = in.string();
  record.plan = in.string();
  record.token = in.u64();
  if (!in.finished()) return std::nullopt;
  return record;
}

}  // namespace seedbed::saga
