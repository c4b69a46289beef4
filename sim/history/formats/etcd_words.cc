#include "sim/history/formats/etcd_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>

#include "sim/core/check.h"
#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/jepsen/edn_parser.h"

namespace seedbed {
namespace {

// etcd's tests record a value of so many bytes or more by its 32-bit FNV-1a hash, except in the
// puts of a transaction.
constexpr size_t kHashedValueSize = 20;

[[noreturn]] void refuse_field(const Datum& object, std::string_view name, std::string expected) {
  throw BadInput(FindingKind::kWrongType, object ? object.offset() : 0,
                 fmt::format("{} for {}", shown(field_of(object, name)), name),
                 std::move(expected));
}

// Go omits some fields that have their zero value, and so may these.
int64_t integer_field(const Datum& object, std::string_view name) {
  const Datum value = field_of(object, name);
  if (value.is_nil()) return 0;
  if (!value.is(DatumKind::kInteger)) refuse_field(object, name, "a whole number");
  return value.integer();
}

std::string text_field(const Datum& object, std::string_view name) {
  const Datum value = field_of(object, name);
  if (value.is_nil()) return "";
  if (!value.is(DatumKind::kString)) refuse_field(object, name, "a string");
  return std::string(value.text());
}

bool flag_field(const Datum& object, std::string_view name) {
  const Datum value = field_of(object, name);
  if (value.is_nil()) return false;
  if (!value.is(DatumKind::kBoolean)) refuse_field(object, name, "true or false");
  return value.integer() != 0;
}

Datum array_field(const Datum& object, std::string_view name) {
  const Datum value = field_of(object, name);
  if (!value.is_nil() && !value.is_sequence()) refuse_field(object, name, "an array");
  return value;
}

// Returns `options`. To ignore an option could change a verdict, so each field of the object
// that is not `known` must have its zero value.
Datum checked_options(const Datum& options, std::initializer_list<std::string_view> known) {
  for (Datum::Iterator at = options.begin(); options.is(DatumKind::kMap) && at != options.end();
       ++at) {
    const Datum name = *at;
    const Datum value = *++at;
    if (name.is_name() && std::find(known.begin(), known.end(), name.text()) != known.end()) {
      continue;
    }
    const std::string text = canonical_text(value);
    if (text.empty() || text == "nil" || text == "0" || text == "false" || text == "[]") continue;
    throw BadInput(FindingKind::kUnsupported, name.offset(),
                   fmt::format("the option {} of a request", shown(name)));
  }
  return options;
}

Datum object_field(const Datum& object, std::string_view name) {
  const Datum value = field_of(object, name);
  if (!value.is(DatumKind::kMap)) refuse_field(object, name, "an object");
  return value;
}

std::string etcd_value(const Datum& holder) {
  const Datum value = field_of(holder, "Value");
  if (!value.is_nil() && !value.is(DatumKind::kMap)) refuse_field(holder, "Value", "an object");
  std::string text = text_field(value, "Value");
  auto hash = static_cast<uint32_t>(integer_field(value, "Hash"));
  if (text.size() >= kHashedValueSize) {
    hash = 2166136261u;
    for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619u;
  }
  // The words make it too long to be taken for a value that is not hashed.
  return hash == 0 ? text : fmt::format("a long value with the hash {}", hash);
}

struct ParsedSteps {
  std::vector<EtcdStep> steps;
  std::vector<bool> keys_only;  // for each step
};

void add_range_step(const Datum& range, ParsedSteps* parsed) {
  checked_options(range, {"Start", "End", "Limit", "KeysOnly", "Revision"});
  parsed->steps.push_back({.key = text_field(range, "Start"),
                           .end = text_field(range, "End"),
                           .limit = integer_field(range, "Limit")});
  parsed->keys_only.push_back(flag_field(range, "KeysOnly"));
}

ParsedSteps etcd_steps(const Datum& operations) {
  ParsedSteps parsed;
  for (const Datum& operation : operations) {
    const std::string type = text_field(operation, "Type");
    if (type == "range-operation") {
      add_range_step(object_field(operation, "Range"), &parsed);
      continue;
    }
    parsed.keys_only.push_back(false);
    if (type == "put-operation") {
      const Datum put =
          checked_options(object_field(operation, "Put"), {"Key", "Value", "LeaseID"});
      parsed.steps.push_back({.kind = EtcdStep::Kind::kPut,
                              .key = text_field(put, "Key"),
                              .value = etcd_value(put),
                              .lease = integer_field(put, "LeaseID")});
    } else if (type == "delete-operation") {
      const Datum erase = checked_options(object_field(operation, "Delete"), {"Key"});
      parsed.steps.push_back({.kind = EtcdStep::Kind::kDelete, .key = text_field(erase, "Key")});
    } else {
      refuse_field(operation, "Type", "range-operation, put-operation or delete-operation");
    }
  }
  return parsed;
}

EtcdResult etcd_result(const Datum& result, bool keys_only) {
  EtcdResult parsed{.count = integer_field(result, "Count"),
                    .deleted = integer_field(result, "Deleted")};
  for (const Datum& pair : array_field(result, "KVs")) {
    parsed.found.push_back({.key = text_field(pair, "Key"),
                            .value = keys_only ? std::nullopt : std::optional(etcd_value(pair)),
                            .mod_revision = integer_field(pair, "ModRevision"),
                            .version = integer_field(pair, "Version")});
    if (parsed.found.back().mod_revision <= 0) refuse_field(pair, "ModRevision", "a revision");
  }
  return parsed;
}

void read_etcd_range(const Datum& request, const Datum& response, EtcdOperation* operation) {
  ParsedSteps parsed;
  add_range_step(request, &parsed);
  operation->on_success = std::move(parsed.steps);
  operation->at_revision = std::max<int64_t>(integer_field(request, "Revision"), 0);
  if (!response) return;
  operation->results.push_back(etcd_result(object_field(response, "Range"), parsed.keys_only[0]));
}

void read_etcd_transaction(const Datum& request, const Datum& response, EtcdOperation* operation) {
  checked_options(request, {"Conditions", "OperationsOnSuccess", "OperationsOnFailure"});
  for (const Datum& condition : array_field(request, "Conditions")) {
    checked_options(condition, {"Key", "ExpectedRevision", "ExpectedVersion"});
    operation->conditions.push_back({.key = text_field(condition, "Key"),
                                     .mod_revision = integer_field(condition, "ExpectedRevision"),
                                     .version = integer_field(condition, "ExpectedVersion")});
  }
  const ParsedSteps on_success = etcd_steps(array_field(request, "OperationsOnSuccess"));
  const ParsedSteps on_failure = etcd_steps(array_field(request, "OperationsOnFailure"));
  operation->on_success = on_success.steps;
  operation->on_failure = on_failure.steps;
  if (!response) return;
  const Datum answer = object_field(response, "Txn");
  operation->succeeded = !flag_field(answer, "Failure");
  const std::vector<bool>& keys_only = (operation->succeeded ? on_success : on_failure).keys_only;
  const Datum results = array_field(answer, "Results");
  if (results.size() != keys_only.size()) {
    refuse_field(answer, "Results", fmt::format("{}, one for each operation", keys_only.size()));
  }
  for (const Datum& result : results) {
    operation->results.push_back(etcd_result(result, keys_only[operation->results.size()]));
  }
}

}  // namespace

Datum field_of(const Datum& object, std::string_view name) {
  if (!object.is(DatumKind::kMap)) return {};
  for (Datum::Iterator at = object.begin(); at != object.end(); ++at) {
    const Datum key = *at;
    ++at;
    if (key.is_name() && key.text() == name) return *at;
  }
  return {};
}

EtcdOperation etcd_operation_of(const Datum& request, const Datum& response) {
  using Kind = EtcdOperation::Kind;
  EtcdOperation operation;
  const std::string type = text_field(request, "Type");
  if (type == "range") {
    read_etcd_range(object_field(request, "Range"), response, &operation);
  } else if (type == "txn") {
    read_etcd_transaction(object_field(request, "Txn"), response, &operation);
  } else if (type == "leaseGrant" || type == "leaseRevoke") {
    const bool grants = type == "leaseGrant";
    operation.kind = grants ? Kind::kLeaseGrant : Kind::kLeaseRevoke;
    operation.lease =
        integer_field(object_field(request, grants ? "LeaseGrant" : "LeaseRevoke"), "LeaseID");
  } else if (type == "compact") {
    operation.kind = Kind::kCompact;
    operation.at_revision = integer_field(object_field(request, "Compact"), "Revision");
  } else if (type == "defragment") {
    operation.kind = Kind::kDefragment;
  } else {
    refuse_field(request, "Type", "range, txn, leaseGrant, leaseRevoke, compact or defragment");
  }
  if (!response || operation.kind == Kind::kCompact || operation.kind == Kind::kDefragment) {
    return operation;
  }
  operation.revision = integer_field(response, "Revision");
  if (operation.revision <= 0) refuse_field(response, "Revision", "a revision, from 1 on");
  return operation;
}

bool speaks_of_etcd(const History& history) {
  return !history.empty() &&
         std::all_of(history.entries().begin(), history.entries().end(), [](const Entry& entry) {
           return entry.operation.function.starts_with(kEtcdPrefix);
         });
}

std::vector<EtcdOperation> etcd_operations(const History& history) {
  std::vector<EtcdOperation> operations;
  operations.reserve(history.size());
  Form request, response;
  for (const Entry& entry : history.entries()) {
    try {
      const std::string answer = entry.ok() ? entry.response.output.value_or("nil") : "";
      const bool asked = EdnParser(entry.operation.argument, Notation::kEdn).next(&request);
      const bool answered = EdnParser(answer, Notation::kEdn).next(&response);
      operations.push_back(etcd_operation_of(asked ? request.root() : Datum(),
                                             answered ? response.root() : Datum()));
      operations.back().entry = &entry;
    } catch (const BadInput& bad) {
      throw ConfigError(fmt::format("{}: a request to etcd has {}; expected {}",
                                    history.place_of(entry), bad.found, bad.expected));
    }
  }
  return operations;
}

}  // namespace seedbed
