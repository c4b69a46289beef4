#include "sim/history/formats/service_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "sim/core/join.h"
#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/jepsen/edn_parser.h"

namespace seedbed {
namespace {

// Keeps a duration in nanoseconds within 64 bits.
constexpr int64_t kMaxServiceMilliseconds = 1'000'000'000'000;

// The fields of a value or a result.
struct ServiceFields {
  bool has(std::string_view name) const {
    return std::find(names.begin(), names.end(), name) != names.end();
  }

  std::vector<std::string_view> names;
  bool first_is_required = false;
};

struct ServiceSignature {
  std::string_view name;
  ServiceKind kind;
  ServiceFunction function;
  ServiceFields value;
  ServiceFields result;
};

const ServiceSignature* find_service_signature(std::string_view name) {
  using enum ServiceKind;
  using enum ServiceFunction;
  static const ServiceSignature kSignatures[] = {
      {"publish", kFeed, kPublish, {{"message"}, true}, {{"position"}}},
      {"watch", kFeed, kWatch, {{"after"}}, {{"events", "through", "end"}, true}},
      {"grant", kLease, kGrant, {{"holder", "ttl_ms"}, true}, {{"token"}}},
      {"renew", kLease, kRenew, {{"holder", "ttl_ms"}, true}, {}},
      {"revoke", kLease, kRevoke, {{"holder"}, true}, {}},
      {"inspect", kLease, kInspect, {{"grace_ms"}}, {{"holder"}}},
      {"fenced-write", kLease, kFencedWrite, {{"token"}, true}, {}},
      {"submit", kJobQueue, kSubmit, {{"job", "max_attempts", "delay_ms"}, true}, {}},
      {"take", kJobQueue, kTake, {{"lease_ms"}}, {{"job"}}},
      {"finish", kJobQueue, kFinish, {{"job"}, true}, {}},
      {"abandon", kJobQueue, kAbandon, {{"job"}, true}, {}},
      {"audit", kJobQueue, kAudit, {}, {{"jobs"}, true}}};
  for (const ServiceSignature& signature : kSignatures) {
    if (signature.name == name) return &signature;
  }
  return nullptr;
}

struct ServiceMistake : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Reads the value and the result of one operation. Throws ServiceMistake.
class ServiceParser {
 public:
  ServiceParser(const ServiceSignature& signature, Notation notation)
      : signature_(signature), notation_(notation) {}

  ServiceOperation parse(const Entry& entry) && {
    operation_.entry = &entry;
    operation_.function = signature_.function;
    read_fields(entry.operation.argument, signature_.value);
    if (entry.ok() && !signature_.result.names.empty()) {
      part_ = "result";
      // A forgotten result must not count as a free lock.
      if (!entry.response.output && signature_.function == ServiceFunction::kInspect)
        refuse("lacks 'holder', which is null if the lock is free");
      read_fields(entry.response.output.value_or(""), signature_.result);
    }
    return std::move(operation_);
  }

 private:
  [[noreturn]] void refuse(std::string_view why) const {
    throw ServiceMistake(fmt::format("the {} of {} {}", part_, signature_.name, why));
  }

  void require(bool holds, const Datum& found, std::string_view expected) const {
    if (!holds) refuse(fmt::format("has {} in '{}'; expected {}", shown(found), field_, expected));
  }

  bool parse_map(std::string_view text, Form* form) const {
    try {
      return EdnParser(text, notation_).next(form) && form->root().is(DatumKind::kMap);
    } catch (const BadInput&) {
      return false;
    }
  }

  void read_fields(std::string_view text, const ServiceFields& fields) {
    const auto expected = [&] {
      return fields.names.empty() ? "none" : "an object with " + join_with(fields.names, ", ");
    };
    Form form;
    if (!parse_map(text.empty() ? "{}" : text, &form))
      refuse(fmt::format("is {}; expected {}", in_quotes(text), expected()));
    bool is_complete = !fields.first_is_required;
    for (Datum::Iterator at = form.root().begin(); at != form.root().end(); ++at) {
      const Datum name = *at;
      const Datum value = *++at;
      field_ = name.is_name() ? name.text() : "";
      // A result may repeat the fields of the value.
      if (!fields.has(field_) && !signature_.value.has(field_))
        refuse(fmt::format("has the unknown field {}; expected {}", shown(name), expected()));
      if (!fields.has(field_) || value.is_nil()) continue;
      read_field(value);
      is_complete = is_complete || field_ == fields.names.front();
    }
    if (!is_complete) refuse(fmt::format("lacks '{}'", fields.names.front()));
  }

  void read_field(const Datum& value) {
    const bool is_integer = value.is(DatumKind::kInteger);
    if (field_.ends_with("_ms")) {
      require(is_integer && value.integer() >= 0 && value.integer() <= kMaxServiceMilliseconds,
              value, "whole milliseconds, from 0 to 10^12");
      operation_.duration = std::chrono::milliseconds(value.integer());
    } else if (field_ == "position") {
      operation_.position = read_position(value);
    } else if (field_ == "after") {
      operation_.after = read_position(value);
    } else if (field_ == "through") {
      operation_.through = read_position(value);
    } else if (field_ == "events") {
      read_events(value);
    } else if (field_ == "end") {
      require(value.is(DatumKind::kBoolean), value, "true or false");
      operation_.end = value.integer() != 0;
    } else if (field_ == "token") {
      require(is_integer, value, "an integer of 64 bits");
      operation_.token = value.integer();
    } else if (field_ == "max_attempts") {
      require(is_integer && value.integer() > 0, value, "a positive integer");
      operation_.max_attempts = value.integer();
    } else if (field_ == "jobs") {
      require(value.is_sequence() || value.is(DatumKind::kSet), value, "a list");
      for (const Datum& job : value) operation_.jobs.push_back(canonical_text(job));
    } else {
      operation_.subject = canonical_text(value);
    }
  }

  void read_events(const Datum& events) {
    require(events.is_sequence(), events, "a list of [position, message]");
    for (const Datum& event : events) {
      require(event.is_sequence() && event.size() == 2, event, "[position, message]");
      operation_.events.push_back({read_position(event.part(0)), canonical_text(event.part(1))});
    }
  }

  FeedPosition read_position(const Datum& value) const {
    constexpr std::string_view kExpected = "a position: an integer of 64 bits, or a list of them";
    if (value.is(DatumKind::kInteger)) return {value.integer()};
    require(value.is_sequence() && value.size() > 0, value, kExpected);
    FeedPosition position;
    for (const Datum& part : value) {
      require(part.is(DatumKind::kInteger), value, kExpected);
      position.push_back(part.integer());
    }
    return position;
  }

  const ServiceSignature& signature_;
  Notation notation_;
  std::string_view part_ = "value";  // or "result": what is being read
  std::string field_;                // the name of the field that is being read
  ServiceOperation operation_;
};

}  // namespace

std::optional<ServiceKind> service_of(std::string_view function) {
  const ServiceSignature* signature = find_service_signature(function);
  return signature == nullptr ? std::nullopt : std::optional(signature->kind);
}

ServiceReading read_service_operations(const History& history, ServiceKind kind) {
  // A trace has the JSON that programs recorded. The readers of other files leave canonical texts.
  const Notation notation = history.parts().format.empty() ? Notation::kJson : Notation::kEdn;
  ServiceReading reading;
  for (const Entry& entry : history.entries()) {
    const ServiceSignature* signature = find_service_signature(entry.operation.function);
    if (signature == nullptr || signature->kind != kind) continue;
    try {
      reading.operations.push_back(ServiceParser(*signature, notation).parse(entry));
    } catch (const ServiceMistake& mistake) {
      return {.malformed = &entry, .mistake = mistake.what()};
    }
  }
  return reading;
}

}  // namespace seedbed
