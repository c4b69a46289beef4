#include "protocols/services/store.h"

#include <utility>

namespace seedbed::services {
namespace {

void write(ByteWriter& out, const Request& request) {
  out.string(request.work);
  out.string(request.key);
  out.string(request.action);
  out.u8(request.undo ? 1 : 0);
  out.string(request.input);
  out.u64(request.token);
}

Request read_request(ByteReader& in) {
  return {.work = in.string(),
          .key = in.string(),
          .action = in.string(),
          .undo = in.u8() != 0,
          .input = in.string(),
          .token = in.u64()};
}

void write(ByteWriter& out, const Entry& entry) {
  out.u8(static_cast<uint8_t>(entry.status));
  out.string(entry.reason);
}

Entry read_entry(ByteReader& in) {
  const auto status = static_cast<Status>(in.u8());
  return {.status = status, .reason = in.string()};
}

void write(ByteWriter& out, const Rows& rows) {
  out.u64(rows.size());
  for (const auto& [name, value] : rows) {
    out.string(name);
    out.u64(static_cast<uint64_t>(value));
  }
}

void write(ByteWriter& out, const Event& event) {
  out.string(event.key);
  out.string(event.body);
}

Event read_event(ByteReader& in) { return {.key = in.string(), .body = in.string()}; }

void write(ByteWriter& out, const std::map<uint64_t, Event>& told) {
  out.u64(told.size());
  for (const auto& [number, event] : told) {
    out.u64(number);
    write(out, event);
  }
}

std::map<uint64_t, Event> read_told(ByteReader& in) {
  std::map<uint64_t, Event> told;
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    const uint64_t number = in.u64();
    told.insert_or_assign(told.end(), number, read_event(in));
  }
  return told;
}

Rows read_rows(ByteReader& in) {
  Rows rows;
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    const std::string_view name = in.string_view();
    rows.emplace_hint(rows.end(), name, 0)->second = static_cast<int64_t>(in.u64());
  }
  return rows;
}

// Into an empty transaction.
bool read_transaction(std::string_view bytes, Transaction& transaction) {
  ByteReader in(bytes);
  transaction.key = in.string();
  transaction.entry = read_entry(in);
  transaction.rows = read_rows(in);
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    transaction.posts.push_back(read_request(in));
  }
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    transaction.settled.push_back(in.u64());
  }
  transaction.token = in.u64();
  if (in.finished()) return true;
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    transaction.heard.push_back(read_event(in));
  }
  transaction.told = read_told(in);
  transaction.published = in.u64();
  return in.finished();
}

}  // namespace

std::string encode(const Transaction& transaction) {
  ByteWriter out;
  out.string(transaction.key);
  write(out, transaction.entry);
  write(out, transaction.rows);
  out.u64(transaction.posts.size());
  for (const Request& post : transaction.posts) write(out, post);
  out.u64(transaction.settled.size());
  for (const uint64_t post : transaction.settled) out.u64(post);
  out.u64(transaction.token);
  // Services that tell nobody anything write no more.
  if (transaction.heard.empty() && transaction.told.empty() && transaction.published == 0) {
    return out.take();
  }
  out.u64(transaction.heard.size());
  for (const Event& event : transaction.heard) write(out, event);
  write(out, transaction.told);
  out.u64(transaction.published);
  return out.take();
}

bool decode(std::string_view bytes, Transaction& transaction) {
  transaction = Transaction();
  return read_transaction(bytes, transaction);
}

bool Store::take(uint8_t type, std::string_view payload) {
  Transaction transaction;
  if (type != kTransaction || !read_transaction(payload, transaction)) return false;
  if (!transaction.key.empty()) inbox_[std::move(transaction.key)] = std::move(transaction.entry);
  for (const auto& [name, value] : transaction.rows) {
    if (value == 0) {
      rows_.erase(name);
    } else {
      rows_[name] = value;
    }
  }
  for (const uint64_t post : transaction.settled) posts_.erase(post);
  for (Request& post : transaction.posts) posts_[++last_post_] = std::move(post);
  token_ = std::max(token_, transaction.token);
  take_events(transaction);
  return true;
}

void Store::take_events(Transaction& transaction) {
  for (Event& event : transaction.heard) {
    heard_.insert_or_assign(std::move(event.key), std::move(event.body));
  }
  for (auto& [number, event] : transaction.told) {
    told_.insert_or_assign(told_.end(), number, std::move(event));
    last_told_ = std::max(last_told_, number);
  }
  if (transaction.published <= published_) return;
  published_ = transaction.published;
  told_.erase(told_.begin(), told_.upper_bound(published_));
}

Entry Store::entry(const std::string& key) const {
  if (key.empty()) return {};
  const auto place = inbox_.find(key);
  return place == inbox_.end() ? Entry() : place->second;
}

std::string Store::bytes() const {
  ByteWriter out;
  write(out, rows_);
  out.u64(inbox_.size());
  for (const auto& [key, entry] : inbox_) {
    out.string(key);
    write(out, entry);
  }
  out.u64(posts_.size());
  for (const auto& [number, post] : posts_) {
    out.u64(number);
    write(out, post);
  }
  out.u64(last_post_);
  out.u64(token_);
  if (heard_.empty() && last_told_ == 0) return out.take();
  out.u64(heard_.size());
  for (const auto& [key, body] : heard_) {
    out.string(key);
    out.string(body);
  }
  write(out, told_);
  out.u64(published_);
  out.u64(last_told_);
  return out.take();
}

// Keys were written in order, so each belongs at the end of its map.
bool Store::restore(std::string_view bytes) {
  ByteReader in(bytes);
  Store found;
  found.rows_ = read_rows(in);
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    std::string key = in.string();
    found.inbox_.insert_or_assign(found.inbox_.end(), std::move(key), read_entry(in));
  }
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    const uint64_t number = in.u64();
    found.posts_[number] = read_request(in);
  }
  found.last_post_ = in.u64();
  found.token_ = in.u64();
  if (!in.finished()) found.read_events(in);
  if (!in.finished()) return false;
  *this = std::move(found);
  return true;
}

void Store::read_events(ByteReader& in) {
  for (uint64_t left = in.u64(); left > 0 && in.ok(); --left) {
    Event event = read_event(in);
    heard_.insert_or_assign(heard_.end(), std::move(event.key), std::move(event.body));
  }
  told_ = read_told(in);
  published_ = in.u64();
  last_told_ = in.u64();
}

}  // namespace seedbed::services
