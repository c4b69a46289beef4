#include "sim/programs/records/words.h"

#include "sim/check/payload.h"
#include "sim/programs/records/records.pb.h"
#include "sim/programs/records/values.h"

namespace seedbed::programs {

std::string caption_of_record(const TraceEvent& event) {
  if (const auto* observation = payload_as<wire::Observation>(event)) {
    const std::string value = in_words(value_from(observation->value()));
    // Reports give a meaning to a caption that begins with '!'.
    const std::string& name = observation->name();
    return (name.starts_with('!') ? " " : "") + name + (value.empty() ? "" : " " + value);
  }
  const auto* assertion = payload_as<wire::Assertion>(event);
  if (assertion == nullptr || assertion->is_declaration()) return "";
  switch (assertion->kind()) {
    case wire::Assertion::ALWAYS: return assertion->holds() ? "" : "FAILS: " + assertion->name();
    case wire::Assertion::UNREACHABLE: return "REACHES: " + assertion->name();
    default: return assertion->holds() ? "reaches: " + assertion->name() : "";
  }
}

}  // namespace seedbed::programs
