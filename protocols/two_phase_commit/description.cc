#include "protocols/two_phase_commit/description.h"

#include <fmt/format.h>

#include <string>
#include <vector>

namespace seedbed::two_phase_commit {
namespace {

std::string transaction_name(const TxnId& id) {
  return fmt::format("transaction n{}.{}.{}", number(id.coordinator), id.incarnation, id.n);
}

std::string node_list(const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId node : nodes)
    text += fmt::format("{}n{}", text.empty() ? "" : " ", number(node));
  return text;
}

// Values are binary, so bytes that are not printable are written in hexadecimal.
std::string quoted_value(const Value& value) {
  if (!value) return "nothing";
  std::string text(1, '"');
  for (const char c : *value) {
    if (c >= ' ' && c <= '~' && c != '\\') {
      text += c;
    } else {
      text += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    }
  }
  return text += '"';
}

void describe_in_doubt(const Prepared& prepared, StateFields& fields) {
  const std::string name = transaction_name(prepared.age.id);
  fields.add("the age of " + name, prepared.age.begun);
  fields.add("the writers of " + name, node_list(prepared.writers));
  for (const Lock& lock : prepared.locks) {
    fields.add(fmt::format("the lock of {} on {}", name, lock.key),
               lock.mode == LockMode::kShared ? "shared" : "exclusive");
  }
  for (const Write& write : prepared.writes) {
    fields.add(fmt::format("the write of {} to {}", name, write.key),
               fmt::format("from {} to {}", quoted_value(write.before), quoted_value(write.after)));
  }
}

}  // namespace

void describe_durable(const ParticipantImage& state, Place end, StateFields& fields) {
  ParticipantImage voted = state;
  voted.undo_losers();
  fields.at("data and votes", end);
  for (const auto& [key, value] : voted.data) fields.add("key " + key, quoted_value(value));
  for (const auto& [id, prepared] : voted.in_doubt) describe_in_doubt(prepared, fields);
}

void describe_durable(const CoordinatorImage& state, Place end, StateFields& fields) {
  fields.at("decisions", end);
  fields.add("the incarnation", static_cast<int64_t>(state.incarnation));
  for (const auto& [id, writers] : state.committed) {
    fields.add(fmt::format("the writers of committed {}", transaction_name(id)),
               node_list(writers));
  }
}

}  // namespace seedbed::two_phase_commit
