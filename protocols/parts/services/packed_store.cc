#include "protocols/parts/services/packed_store.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/parts/services/fields.h"
#include "sim/core/bytes.h"

namespace seedbed::services {

bool PackedStore::take(uint8_t type, std::string_view payload) {
  TransactionView transaction;
  if (type != kTransaction || !decode(payload, transaction)) return false;
  take(transaction);
  return true;
}

void PackedStore::take(const TransactionView& transaction) {
  if (!transaction.key.empty()) inbox_.put(transaction.key, transaction.entry);
  for (const auto& [name, value] : transaction.rows) {
    if (value == 0) {
      rows_.erase(name);
    } else {
      rows_.put(name, value);
    }
  }
  for (const uint64_t post : transaction.settled) posts_.erase(post);
  for (Request post : transaction.posts) posts_[++last_post_] = std::move(post);
  token_ = std::max(token_, transaction.token);
  take_events(transaction);
}

void PackedStore::take_events(const TransactionView& transaction) {
  for (const EventView& event : transaction.heard) heard_.put(event.key, event.body);
  for (const auto& [number, event] : transaction.told) {
    told_.put(number, event);
    last_told_ = std::max(last_told_, number);
  }
  if (transaction.published <= published_) return;
  published_ = transaction.published;
  told_.erase_through(published_);
}

EntryView PackedStore::entry(std::string_view key) const {
  return key.empty() ? EntryView() : inbox_.find(key).value_or(EntryView());
}

FieldList PackedStore::fields() const {
  FieldList fields{{"the last provider request", fmt::to_string(last_post_)},
                   {"the fencing token", fmt::to_string(token_)},
                   {"the last published event", fmt::to_string(published_)},
                   {"the last committed event", fmt::to_string(last_told_)}};
  fields.reserve(fields.size() + rows_.size() + inbox_.size() + heard_.size());
  for (const auto& [name, value] : rows_) {
    fields.emplace_back(fmt::format(FMT_COMPILE("row {}"), name), fmt::to_string(value));
  }
  for (const auto& [key, entry] : inbox_) {
    fields.emplace_back(fmt::format(FMT_COMPILE("inbox entry {}"), key),
                        fmt::format(FMT_COMPILE("{}{}{}"), to_string(entry.status),
                                    entry.reason.empty() ? "" : ": ", entry.reason));
  }
  for (const auto& [number, post] : posts_) {
    fields.emplace_back(
        fmt::format("provider request {}", number),
        fmt::format("{} {} for {}, key {}, token {}, input {}", post.undo ? "undo" : "do",
                    post.action, post.work, post.key, post.token, post.input));
  }
  for (const auto& [key, body] : heard_) {
    fields.emplace_back(fmt::format(FMT_COMPILE("received event {}"), key), body);
  }
  for (const auto& [number, event] : told_) {
    fields.emplace_back(fmt::format("outbox event {}", number),
                        fmt::format("{} {}", event.key, event.body));
  }
  return fields;
}

std::string PackedStore::bytes() const {
  constexpr size_t kRest = 256;  // usual size of all else
  ByteWriter out;
  out.reserve(rows_.size_in_bytes() + inbox_.size_in_bytes() + heard_.size_in_bytes() +
              told_.size_in_bytes() + kRest);
  rows_.write(out);
  inbox_.write(out);
  out.u64(posts_.size());
  for (const auto& post : posts_) write_field(out, post);
  out.u64(last_post_);
  out.u64(token_);
  if (heard_.empty() && last_told_ == 0) return out.take();
  heard_.write(out);
  told_.write(out);
  out.u64(published_);
  out.u64(last_told_);
  return out.take();
}

bool PackedStore::restore(std::string_view bytes) {
  ByteReader in(bytes);
  PackedStore found;
  found.rows_ = RowTable::read(in);
  found.inbox_ = decltype(inbox_)::read(in);
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    const uint64_t number = in.u64();
    found.posts_[number] = Request::read(in);
  }
  found.last_post_ = in.u64();
  found.token_ = in.u64();
  if (!in.finished()) {
    found.heard_ = EventTable::read(in);
    found.told_ = decltype(told_)::read(in);
    found.published_ = in.u64();
    found.last_told_ = in.u64();
  }
  if (!in.finished()) return false;
  *this = std::move(found);
  return true;
}

}  // namespace seedbed::services
