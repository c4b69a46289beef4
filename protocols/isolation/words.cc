#include "protocols/isolation/words.h"

#include <fmt/format.h>

#include <optional>

#include "protocols/isolation/invariants_log.h"
#include "protocols/isolation/isolation.pb.h"
#include "protocols/isolation/records.h"
#include "protocols/parts/storage/written.h"
#include "sim/check/payload.h"
#include "sim/check/stored_text.h"

namespace seedbed::isolation {
namespace {

std::string name(const wire::TxnId& id) { return to_string(TransactionName{id.life(), id.n()}); }

std::string value(const wire::Value& value) {
  return value.present() ? stored_text(value.bytes()) : "nothing";
}

std::string_view verb(wire::Outcome outcome) {
  switch (outcome) {
    case wire::OUTCOME_ABORTED: return "aborted";
    case wire::OUTCOME_COMMITTED: return "committed";
    case wire::OUTCOME_GOES_ON: return "goes on";
    default: return "unknown";
  }
}

std::string found(const wire::Read::Response& read) {
  std::string text = name(read.id());
  if (read.outcome() != wire::OUTCOME_GOES_ON)
    return fmt::format("{} {}", text, verb(read.outcome()));
  for (int i = 0; i < read.keys_size() && i < read.found_size(); ++i) {
    text += fmt::format(" {}={}", read.keys(i), value(read.found(i)));
  }
  return text;
}

std::string record(uint8_t type, std::string_view payload) {
  const std::optional<Committed> committed = decode_committed(payload);
  if (type != kCommitted || !committed) return "";
  std::string text = "commits " + to_string(TransactionName{committed->life, committed->n});
  for (const auto& [key, value] : committed->writes) {
    if (key.starts_with("last/")) continue;  // a deduplication record
    text += fmt::format(" {}={}", key, value ? stored_text(*value) : "nothing");
  }
  return text;
}

}  // namespace

std::string content(const TraceEvent& event) {
  if (event.kind == EventKind::kDurable) return storage::written(event, record);
  if (const auto* begun = payload_as<wire::Begin::Response>(event)) return name(begun->id());
  if (const auto* read = payload_as<wire::Read::Response>(event)) return found(*read);
  if (const auto* read = payload_as<wire::Read::Request>(event)) {
    std::string text = name(read->id());
    for (const std::string& key : read->keys()) text += " " + key;
    return text;
  }
  if (const auto* commit = payload_as<wire::Commit::Request>(event)) {
    std::string text = name(commit->id());
    for (const wire::Write& write : commit->writes()) {
      if (write.key().starts_with("last/")) continue;  // a deduplication record
      text += fmt::format(" {}={}", write.key(), value(write.value()));
    }
    return text;
  }
  if (const auto* answer = payload_as<wire::Commit::Response>(event)) {
    return fmt::format("{} {}", name(answer->id()), verb(answer->outcome()));
  }
  return "";
}

}  // namespace seedbed::isolation
