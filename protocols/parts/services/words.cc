#include "protocols/parts/services/words.h"

#include <fmt/format.h>

#include "protocols/parts/services/service.h"
#include "protocols/parts/services/services.pb.h"
#include "protocols/parts/storage/written.h"
#include "sim/check/payload.h"
#include "sim/core/join.h"

namespace seedbed::services {
namespace {

std::string_view reply_text(wire::Reply reply) {
  switch (reply) {
    case wire::REPLY_DONE: return "ok";
    case wire::REPLY_REFUSED: return "refused";
    case wire::REPLY_LATER: return "pending";
    case wire::REPLY_STALE: return "stale token";
    default: return "unknown";
  }
}

std::string record_text(uint8_t type, std::string_view payload) {
  Transaction transaction;
  return type == kTransaction && decode(payload, transaction) ? in_words(transaction) : "";
}

}  // namespace

std::string in_words(const Transaction& transaction) {
  std::vector<std::string> parts;
  if (!transaction.key.empty())
    parts.push_back(fmt::format("{} {}", transaction.key, to_string(transaction.entry.status)));
  for (const Event& event : transaction.heard) parts.push_back("received " + event.key);
  for (const auto& [number, event] : transaction.told)
    parts.push_back(fmt::format("outbox #{} {}", number, event.key));
  for (const Request& post : transaction.posts) parts.push_back("outbox " + post.key);
  if (transaction.published != 0)
    parts.push_back(fmt::format("outbox sent through #{}", transaction.published));
  return join_with(parts, ", ");
}

std::string content(const TraceEvent& event) {
  if (event.kind == EventKind::kDurable) {
    return event.name.starts_with(kDirectory) ? storage::written(event, record_text) : "";
  }
  if (const auto* request = payload_as<wire::Perform::Request>(event)) {
    const std::string token =
        request->token() > 1 ? fmt::format(", token {}", request->token()) : "";
    return fmt::format("{} {}{}", request->undo() ? "undo" : "do", request->key(), token);
  }
  const auto* response = payload_as<wire::Perform::Response>(event);
  return response == nullptr ? ""
                             : fmt::format("{} {}", response->key(), reply_text(response->reply()));
}

}  // namespace seedbed::services
