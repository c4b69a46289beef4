#include "protocols/parts/shop/records.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <array>
#include <charconv>
#include <utility>

#include "sim/core/codec.h"

namespace seedbed::saga {

std::string to_string(const SagaId& id) {
  return fmt::format(FMT_COMPILE("c{}.{}"), id.client, id.number);
}

std::optional<SagaId> saga_from(std::string_view text) {
  if (text.empty() || text.front() != 'c') return std::nullopt;
  SagaId id;
  const char* const end = text.data() + text.size();
  const char* const dot = std::from_chars(text.data() + 1, end, id.client).ptr;
  if (dot == end || *dot != '.') return std::nullopt;
  if (std::from_chars(dot + 1, end, id.number).ptr != end) return std::nullopt;
  return id;
}

std::string_view to_string(Kind kind) {
  static constexpr std::array<std::string_view, 12> kNames{
      "nothing", "TAKE_OVER",  "START",     "STEP_START", "STEP_DONE", "STEP_FAIL",
      "TURN",    "COMP_START", "COMP_DONE", "ESCALATE",   "WRITE_OFF", "END"};
  return kNames.at(static_cast<size_t>(kind));
}

std::string encode(const Record& record) {
  constexpr size_t kFixedBytes = 32;  // the numbers, and the lengths of the two strings
  ByteWriter out;
  out.reserve(kFixedBytes + record.text.size() + record.plan.size());
  Codec::write(out, record.saga, record.step, record.text, record.plan, record.token);
  return out.take();
}

std::optional<Record> decode_record(uint8_t kind, std::string_view bytes) {
  const bool known =
      kind >= static_cast<uint8_t>(Kind::kTakeOver) && kind <= static_cast<uint8_t>(Kind::kEnd);
  std::optional<Record> record(std::in_place);
  record->kind = static_cast<Kind>(kind);
  if (!known || !Codec::decode_into(bytes, record->saga, record->step, record->text, record->plan,
                                    record->token)) {
    record.reset();
  }
  return record;
}

}  // namespace seedbed::saga
