#include "protocols/parts/services/transaction.h"

#include <utility>

namespace seedbed::services {

std::string_view to_string(Status status) {
  switch (status) {
    case Status::kNone: return "unknown";
    case Status::kWaits: return "pending";
    case Status::kDone: return "done";
    case Status::kRefused: return "refused";
    case Status::kUndoing: return "being undone";
    case Status::kUndone: return "undone";
  }
  return "";
}

Request Request::read(ByteReader& in) {
  return {.work = in.string(),
          .key = in.string(),
          .action = in.string(),
          .undo = in.u8() != 0,
          .input = in.string(),
          .token = in.u64()};
}

void Request::write(ByteWriter& out) const {
  out.string(work);
  out.string(key);
  out.string(action);
  out.u8(undo ? 1 : 0);
  out.string(input);
  out.u64(token);
}

std::string encode(const Transaction& transaction) {
  ByteWriter out;
  out.string(transaction.key);
  EntryView{transaction.entry.status, transaction.entry.reason}.write(out);
  out.u64(transaction.rows.size());
  for (const auto& [name, value] : transaction.rows) write_field(out, RowView(name, value));
  out.u64(transaction.posts.size());
  for (const Request& post : transaction.posts) post.write(out);
  out.u64(transaction.settled.size());
  for (const uint64_t post : transaction.settled) out.u64(post);
  out.u64(transaction.token);
  // The event fields are optional: a transaction without events omits them.
  if (transaction.heard.empty() && transaction.told.empty() && transaction.published == 0) {
    return out.take();
  }
  out.u64(transaction.heard.size());
  for (const Event& event : transaction.heard) EventView{event.key, event.body}.write(out);
  out.u64(transaction.told.size());
  for (const auto& [number, event] : transaction.told) {
    out.u64(number);
    EventView{event.key, event.body}.write(out);
  }
  out.u64(transaction.published);
  return out.take();
}

bool decode(std::string_view bytes, TransactionView& transaction) {
  ByteReader in(bytes);
  transaction.key = in.string_view();
  transaction.entry = EntryView::read(in);
  transaction.rows = List<RowView>::read(in);
  transaction.posts = List<Request>::read(in);
  transaction.settled = List<uint64_t>::read(in);
  transaction.token = in.u64();
  if (in.finished()) return true;
  transaction.heard = List<EventView>::read(in);
  transaction.told = List<std::pair<uint64_t, EventView>>::read(in);
  transaction.published = in.u64();
  return in.finished();
}

bool decode(std::string_view bytes, Transaction& transaction) {
  TransactionView view;
  const bool whole = decode(bytes, view);
  transaction = view.copy();
  return whole;
}

Transaction TransactionView::copy() const {
  Transaction kept;
  kept.key = key;
  kept.entry = entry.copy();
  for (const auto& [name, value] : rows) kept.rows[std::string(name)] = value;
  for (Request post : posts) kept.posts.push_back(std::move(post));
  for (const uint64_t post : settled) kept.settled.push_back(post);
  kept.token = token;
  for (const EventView& event : heard) kept.heard.push_back(event.copy());
  for (const auto& [number, event] : told) kept.told[number] = event.copy();
  kept.published = published;
  return kept;
}

}  // namespace seedbed::services
