#include "protocols/calvin/words.h"

#include <fmt/format.h>

#include "protocols/calvin/checks/explanation.h"
#include "protocols/calvin/convert.h"
#include "protocols/calvin/procedures/operation.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"

namespace seedbed::calvin {
namespace {

std::string batches_text(const wire::Batches& message) {
  std::string text;
  Epoch epoch = message.first();
  for (const wire::Batches::Batch& batch : message.batches()) {
    for (const auto& transaction : batch.transactions()) {
      text += ' ';
      text += to_string(TxnId{epoch, Partition{message.partition()}, transaction.index()});
    }
    ++epoch;
  }
  return fmt::format("partition {}, through epoch {}:{}", message.partition(), epoch - 1,
                     text.empty() ? " empty" : text);
}

std::string ask_text(const wire::Ask& ask) {
  std::string text =
      ask.first() == 0 ? "for" : fmt::format("for batches from epoch {}", ask.first());
  for (const wire::TxnId& id : ask.reads()) text += " reads of " + to_string(from_wire(id));
  return text;
}

}  // namespace

std::string content(const TraceEvent& event) {
  if (const auto* submit = payload_as<wire::Submit::Request>(event))
    return to_string(decode_operation(submit->procedure()));
  if (const auto* reads = payload_as<wire::Reads>(event)) {
    return fmt::format("{}: {}", to_string(from_wire(reads->id())),
                       data_in_words(values_in(reads->values())));
  }
  if (const auto* found = payload_as<wire::Peek::Response>(event))
    return data_in_words(values_in(found->found()));
  if (const auto* overwrite = payload_as<wire::Overwrite>(event))
    return data_in_words(values_in(overwrite->values()));
  if (const auto* batches = payload_as<wire::Batches>(event)) return batches_text(*batches);
  const auto* ask = payload_as<wire::Ask>(event);
  return ask == nullptr ? "" : ask_text(*ask);
}

std::string caption(const TraceEvent& event) {
  if (leads(event) == true)
    return fmt::format("LEADER t{}", payload_as<raft::wire::RoleChanged>(event)->term());
  if (const auto* locked = payload_as<wire::Locked>(event))
    return to_string(from_wire(locked->id())) + " has its locks";
  if (const auto* saved = payload_as<wire::Checkpointed>(event))
    return fmt::format("checkpoint of epoch {}", saved->epoch());
  const auto* executed = payload_as<wire::Executed>(event);
  if (executed == nullptr) return "";
  const std::string name = to_string(from_wire(executed->id()));
  if (executed->restarts()) return name + " must restart: its footprint has changed";
  return fmt::format("runs {}: {}", name, data_in_words(values_in(executed->changes())));
}

std::optional<bool> leads(const TraceEvent& event) {
  constexpr uint32_t kLeader = 3;  // raft::Role
  const auto* change = payload_as<raft::wire::RoleChanged>(event);
  if (change == nullptr) return std::nullopt;
  return change->role() == kLeader;
}

}  // namespace seedbed::calvin
