#include "protocols/crdt/words.h"

#include <fmt/format.h>

#include "protocols/clocks/dot.h"
#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/wire.h"
#include "sim/check/payload.h"
#include "sim/history/operation.h"

namespace seedbed::crdt {
namespace {

std::string in_words(const wire::Change::Request& request) {
  return to_string(Operation{.function = request.function(),
                             .key = request.key(),
                             .argument = request.argument(),
                             .amount = request.amount()});
}

std::string in_words(const wire::Update& update) {
  std::string text = to_string(dot_from(update.name()));
  for (const wire::Part& part : update.parts()) {
    text += ' ' + part.path();
    if (part.has_put()) text += fmt::format("+{}", in_quotes(part.put()));
    if (part.taken_size() > 0) text += fmt::format(" less {}", part.taken_size());
  }
  return text;
}

}  // namespace

std::string caption(const TraceEvent& event) {
  const auto* shown = payload_as<wire::Shown>(event);
  std::string text;
  if (shown == nullptr) return text;
  for (const wire::Object& object : shown->objects()) {
    text += fmt::format("{}{}={}", text.empty() ? "" : " ", object.key(), object.value());
  }
  return text;
}

std::string content(const TraceEvent& event) {
  if (const auto* change = payload_as<wire::Change::Request>(event)) return in_words(*change);
  if (const auto* read = payload_as<wire::Read::Request>(event)) return read->key();
  if (const auto* read = payload_as<wire::Read::Response>(event)) return read->value();
  const auto* gossip = payload_as<wire::Gossip>(event);
  if (gossip == nullptr) return "";
  if (gossip->has_state()) return "all there is";
  std::string text;
  for (const wire::Update& update : gossip->updates()) {
    text += (text.empty() ? "" : "; ") + in_words(update);
  }
  return text.empty() ? "no news" : text;
}

}  // namespace seedbed::crdt
