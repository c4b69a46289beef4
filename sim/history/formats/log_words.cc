#include "sim/history/formats/log_words.h"

#include <fmt/format.h>

#include <map>
#include <utility>

#include "sim/core/check.h"
#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/jepsen/edn_parser.h"

namespace seedbed {
namespace {

bool sends_or_polls(std::string_view function) {
  return function == "send" || function == "poll" || function == kTransaction ||
         function == kOtherTransaction;
}

bool changes_assignment(std::string_view function) {
  return function == "assign" || function == "subscribe";
}

// These say nothing about the content of a log.
bool is_log_housekeeping(std::string_view function) {
  return function == "crash" || function == "debug-topic-partitions";
}

bool is_log_step(const Datum& step, std::string_view name) {
  return step.is_sequence() && step.size() > 0 && step.part(0).is_name() &&
         step.part(0).text() == name;
}

bool is_log_steps(const Datum& value) {
  if (!value.is_sequence() || value.size() == 0) return false;
  for (const Datum& step : value) {
    if (!is_log_step(step, "send") && !is_log_step(step, "poll")) return false;
  }
  return true;
}

// JSON makes a string of a number that is the key of a map, so "3" and 3 are the same log.
std::string log_key(const Datum& key) {
  return key.is_name() ? std::string(key.text()) : canonical_text(key);
}

bool is_offset_pair(const Datum& pair) {
  return pair.is_sequence() && pair.size() == 2 &&
         (pair.part(0).is_nil() || pair.part(0).is(DatumKind::kInteger));
}

[[noreturn]] void refuse_log_value(const Datum& found, std::string expected) {
  throw BadInput(FindingKind::kWrongType, 0, shown(found), std::move(expected));
}

LogRecord record_at_offset(const Datum& key, const Datum& pair) {
  if (!is_offset_pair(pair)) refuse_log_value(pair, "[offset value]");
  LogRecord record{.key = log_key(key), .value = canonical_text(pair.part(1))};
  if (!pair.part(0).is_nil()) record.offset = pair.part(0).integer();
  return record;
}

void read_poll(const Datum& step, LogOperation* operation) {
  operation->polls = true;
  if (step.size() < 2 || step.part(1).is_nil()) return;
  const Datum logs = step.part(1);
  if (!logs.is(DatumKind::kMap)) refuse_log_value(step, "[:poll {key [[offset value] ...]}]");
  for (Datum::Iterator at = logs.begin(); at != logs.end(); ++at) {
    const Datum key = *at;
    const Datum pairs = *++at;
    if (!pairs.is_nil() && !pairs.is_sequence()) refuse_log_value(pairs, "[[offset value] ...]");
    for (const Datum& pair : pairs) operation->polled.push_back(record_at_offset(key, pair));
  }
}

// Replaces the sends and polls of `operation`. Only a `returned` send has an offset.
void read_log_steps(const Datum& steps, bool returned, LogOperation* operation) {
  if (!is_log_steps(steps)) refuse_log_value(steps, "[[:send key value] [:poll] ...]");
  const std::vector<LogRecord> asked = std::move(operation->sent);
  operation->sent.clear();
  operation->polled.clear();
  for (const Datum& step : steps) {
    if (is_log_step(step, "poll")) {
      read_poll(step, operation);
      continue;
    }
    if (step.size() != 3) refuse_log_value(step, "[:send key value]");
    LogRecord record{.key = log_key(step.part(1)), .value = canonical_text(step.part(2))};
    const size_t position = operation->sent.size();
    const bool repeats = position < asked.size() && asked[position].value == record.value;
    if (returned && is_offset_pair(step.part(2)) && (operation->entry->ok() || !repeats)) {
      record = record_at_offset(step.part(1), step.part(2));
    }
    operation->sent.push_back(std::move(record));
  }
}

// The value that `text` is the canonical text of, in `form`. Valid as long as both.
Datum parse_log_value(const std::string& text, Form* form) {
  return EdnParser(text, Notation::kEdn).next(form) ? form->root() : Datum();
}

// In a history without invocations, the argument of an entry is its return.
LogOperation log_operation_of(const Entry& entry, bool has_invocations) {
  LogOperation operation{.entry = &entry};
  const std::string& function = entry.operation.function;
  Form form;
  const Datum asked = parse_log_value(entry.operation.argument, &form);
  if (changes_assignment(function)) {
    operation.kind =
        function == "assign" ? LogOperation::Kind::kAssign : LogOperation::Kind::kSubscribe;
    for (const Datum& key : asked) operation.keys.push_back(log_key(key));
  } else if (sends_or_polls(function) && !entry.is_transaction()) {
    // A return that repeats its invocation leaves no output.
    const bool answered = entry.ok() && entry.response.output;
    read_log_steps(asked, !has_invocations || (entry.ok() && !answered), &operation);
    if (answered) read_log_steps(parse_log_value(*entry.response.output, &form), true, &operation);
  }
  return operation;
}

// `details` is [client seeks [rebalanced keys] steps], as log_details() writes it.
void add_log_details(const Datum& details, LogOperation* operation) {
  operation->seeks = operation->seeks || canonical_text(details.part(1)) == "true";
  for (const Datum& key : details.part(2)) operation->rebalanced.push_back(log_key(key));
  if (!details.part(3).is_nil()) read_log_steps(details.part(3), true, operation);
}

// The keys of [{:keys [k ...]} ...], as EDN.
std::string rebalanced_keys(const Datum& rebalances) {
  std::string keys;
  for (const Datum& rebalance : rebalances) {
    bool are_keys = false;
    for (const Datum& part : rebalance) {
      if (are_keys) {
        for (const Datum& key : part) {
          if (!keys.empty()) keys += ' ';
          keys += edn_of(canonical_text(key));
        }
      }
      are_keys = part.is_name() && part.text() == "keys";
    }
  }
  return keys;
}

}  // namespace

bool is_log_operation(std::string_view function, const Datum& value) {
  if (changes_assignment(function)) return value.is_sequence() || value.is(DatumKind::kSet);
  return is_log_housekeeping(function) || (sends_or_polls(function) && is_log_steps(value));
}

std::optional<std::string> log_details(const JepsenOp& op, const Entry& entry) {
  const bool seeks = op.seeks.is(DatumKind::kBoolean) && op.seeks.integer() != 0;
  const bool has_results = entry.returned != kNoEvent && !entry.ok() && is_log_steps(op.value) &&
                           canonical_text(op.value) != entry.operation.argument;
  const std::string keys = rebalanced_keys(op.rebalances);
  if (!seeks && !has_results && keys.empty()) return std::nullopt;
  return fmt::format("[{} {} [{}] {}]", number(entry.client), seeks, keys,
                     has_results ? canonical_text(op.value) : "nil");
}

bool speaks_of_logs(const History& history) {
  bool has_steps = false;
  for (const Entry& entry : history.entries()) {
    const std::string& function = entry.operation.function;
    if (changes_assignment(function) || is_log_housekeeping(function)) continue;
    if (!sends_or_polls(function) || entry.steps.count > 0) return false;
    if (has_steps || entry.is_transaction()) continue;
    try {
      Form form;
      has_steps = is_log_steps(parse_log_value(entry.operation.argument, &form));
    } catch (const BadInput&) {
      return false;
    }
  }
  return has_steps;
}

std::vector<LogOperation> log_operations(const History& history) {
  std::vector<LogOperation> operations;
  std::map<int64_t, size_t> latest;  // by client: the position of its last operation so far
  const std::vector<Aside>& asides = history.parts().asides;
  auto aside = asides.begin();
  uint64_t place = 0;
  const auto add_details_before = [&](std::optional<EventIndex> end) {
    for (; aside != asides.end() && (!end || aside->at < *end); ++aside) {
      if (aside->process != kLogDetails) continue;
      place = aside->place;
      Form form;
      const Datum details = parse_log_value(aside->value, &form);
      if (!details.is_sequence() || details.size() != 4) continue;
      const auto position = latest.find(details.part(0).integer());
      if (position != latest.end()) add_log_details(details, &operations[position->second]);
    }
  };
  try {
    for (const Entry& entry : history.entries()) {
      add_details_before(entry.invoked);
      place = entry.place;
      latest[number(entry.client)] = operations.size();
      operations.push_back(log_operation_of(entry, history.order() == Order::kRealTime));
    }
    add_details_before(std::nullopt);
  } catch (const BadInput& bad) {
    throw ConfigError(fmt::format("{} {}: an operation on logs has {}; expected {}",
                                  history.parts().places == Places::kBytes ? "byte" : "line", place,
                                  bad.found, bad.expected));
  }
  return operations;
}

}  // namespace seedbed
