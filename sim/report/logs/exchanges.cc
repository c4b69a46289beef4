#include "sim/report/logs/exchanges.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <deque>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "sim/core/strings.h"
#include "sim/world/connection.pb.h"

namespace seedbed {
namespace {

constexpr size_t kMaxRepliesOfExchange = 3;

bool is_sql_command(const StoredEvent& request, std::string_view upper_word) {
  return request.caption == "SQL" &&
         ascii_upper(request.content.substr(0, upper_word.size())) == upper_word;
}

// The 2 of the caption "Redis reply (2 behind)", or else 0.
size_t segments_behind(std::string_view caption) {
  size_t behind = 0;
  std::from_chars(caption.data() + (caption.rfind('(') + 1), caption.data() + caption.size(),
                  behind);
  return behind;
}

class ExchangeCollector {
 public:
  struct Entry {
    TrafficExchange exchange;
    const StoredEvent* first = nullptr;
    bool ends_transaction = false;
  };

  explicit ExchangeCollector(const FailureSubjects& subjects) : subjects_(subjects) {}

  void follow(const StoredEvent& event) {
    if (event.kind == EventKind::kReceive) return note_arrival(event);
    if (event.injected_status != 0) injected_statuses_[event.node] = event.injected_status;
    if (event.kind != EventKind::kSend || event.payload.empty()) return;
    connection::Segment header;
    if (!header.ParseFromString(std::string(event.payload))) return;
    const bool is_request = header.from_opener();
    Connection& connection = connections_[{header.connection(), header.acceptor()}];
    if (event.content.empty()) return note_closing(connection, event);
    std::optional<uint64_t>& highest = connection.highest_sequence[is_request ? 1 : 0];
    if (highest && header.sequence() <= *highest) return note_resending(connection, event);
    highest = header.sequence();
    if (event.caption.ends_with(" part")) return;
    is_request ? note_request(connection, event) : note_reply(connection, event);
  }

  std::vector<Entry> take() {
    std::erase_if(entries_, [](const Entry& entry) {
      return !entry.exchange.names_subject && !entry.exchange.is_of_operation &&
             !entry.ends_transaction;
    });
    return std::move(entries_);
  }

 private:
  struct Place {
    size_t entry = 0;
    std::optional<size_t> reply;
  };
  struct Connection {
    std::array<std::optional<uint64_t>, 2> highest_sequence;  // of the replies and the requests
    std::optional<size_t> latest;                             // in `entries_`
    std::deque<size_t> unanswered;                            // likewise, before the latest
    bool awaits_commit = false;
    std::vector<Place> in_flight;  // has not arrived yet
  };

  Transmission& at(const Place& place) {
    TrafficExchange& exchange = entries_[place.entry].exchange;
    return place.reply ? exchange.replies[*place.reply] : exchange.request;
  }

  void track(Connection& connection, const Place& place) {
    constexpr size_t kMaxInFlight = 64;
    std::erase_if(connection.in_flight, [&](const Place& old) { return at(old).arrival; });
    if (connection.in_flight.size() < kMaxInFlight) connection.in_flight.push_back(place);
    carried_[at(place).send->id].push_back(place);
  }

  void note_request(Connection& connection, const StoredEvent& event) {
    Entry entry{
        .exchange = {.request = {&event}, .names_subject = subjects_.are_named_in(event.content)},
        .first = &event};
    entry.exchange.is_of_operation =
        std::ranges::any_of(subjects_.operations(), [&](const auto& operation) {
          return operation.invocation->node == event.node &&
                 operation.invocation->index < event.index && event.index < operation.end->index;
        });
    const bool ends = is_sql_command(event, "COMMIT") || is_sql_command(event, "ROLLBACK");
    entry.ends_transaction = ends && connection.awaits_commit;
    if (ends || is_sql_command(event, "BEGIN") || is_sql_command(event, "START TRANSACTION"))
      connection.awaits_commit = false;
    if (!ends && (entry.exchange.is_of_operation || entry.exchange.names_subject))
      connection.awaits_commit = true;
    if (connection.latest && (event.caption == "HTTP" || event.caption == "Redis"))
      connection.unanswered.push_back(*connection.latest);
    connection.latest = entries_.size();
    entries_.push_back(std::move(entry));
    track(connection, {.entry = *connection.latest});
  }

  void note_reply(Connection& connection, const StoredEvent& event) {
    // One segment may answer several pipelined requests, and one of those may get several.
    const size_t behind = segments_behind(event.caption);
    for (std::deque<size_t>& earlier = connection.unanswered; earlier.size() > behind;
         earlier.pop_front()) {
      if (entries_[earlier.front()].exchange.replies.empty())
        add_reply(connection, earlier.front(), event);
    }
    if (!connection.unanswered.empty())
      return add_reply(connection, connection.unanswered.front(), event);
    // A long series of replies, as to a subscription, continues without a request.
    if (!connection.latest ||
        entries_[*connection.latest].exchange.replies.size() == kMaxRepliesOfExchange) {
      if (!subjects_.are_named_in(event.content)) return;
      connection.latest = entries_.size();
      entries_.push_back({.first = &event});
    }
    add_reply(connection, *connection.latest, event);
  }

  void add_reply(Connection& connection, size_t entry, const StoredEvent& event) {
    TrafficExchange& exchange = entries_[entry].exchange;
    if (exchange.replies.size() == kMaxRepliesOfExchange) return;
    exchange.names_subject = exchange.names_subject || subjects_.are_named_in(event.content);
    exchange.replies.push_back({&event});
    track(connection, {.entry = entry, .reply = exchange.replies.size() - 1});
  }

  // A retransmission begins at the first unacknowledged byte, so it stands for all that is missing.
  void note_resending(const Connection& connection, const StoredEvent& event) {
    for (const Place& place : connection.in_flight) {
      if (at(place).send->node == event.node) carried_[event.id].push_back(place);
    }
  }

  void note_arrival(const StoredEvent& event) {
    const auto carried = carried_.extract(event.id);
    if (carried.empty()) return;
    for (const Place& place : carried.mapped()) {
      if (at(place).arrival == nullptr) at(place).arrival = &event;
    }
  }

  void note_closing(const Connection& connection, const StoredEvent& event) {
    const auto injected = injected_statuses_.extract(event.node);
    if (!connection.latest) return;
    TrafficExchange& exchange = entries_[*connection.latest].exchange;
    if (!injected.empty()) exchange.injected_status = injected.mapped();
    const auto is_same_side = [&](const StoredEvent* other) { return other->node == event.node; };
    if (exchange.replies.empty() && std::ranges::none_of(exchange.closings, is_same_side))
      exchange.closings.push_back(&event);
  }

  const FailureSubjects& subjects_;
  std::vector<Entry> entries_;
  std::map<NodeId, uint32_t> injected_statuses_;  // until the reset that follows each
  std::map<std::pair<uint64_t, uint32_t>, Connection> connections_;  // by number and acceptance
  std::map<uint64_t, std::vector<Place>> carried_;                   // by message
};

}  // namespace

std::string segment_header(const TraceEvent& send) {
  using connection::Segment;
  const auto* segment = dynamic_cast<const Segment*>(send.payload);
  if (segment == nullptr || (segment->kind() != Segment::DATA && segment->kind() != Segment::RESET))
    return "";
  Segment header;
  header.set_connection(segment->connection());
  header.set_acceptor(segment->acceptor());
  header.set_from_opener(segment->from_opener());
  header.set_sequence(segment->sequence());
  return header.SerializeAsString();
}

Exchanges exchanges_about(std::span<const StoredEvent> events, const FailureSubjects& subjects,
                          size_t limit) {
  using Entry = ExchangeCollector::Entry;
  ExchangeCollector collector(subjects);
  for (const StoredEvent& event : events) collector.follow(event);
  std::vector<Entry> entries = collector.take();
  Exchanges exchanges{.total = entries.size()};
  std::ranges::sort(entries, {}, [&](const Entry& entry) {
    return std::tuple(!entry.exchange.is_of_operation, subjects.distance(entry.first->time),
                      entry.first->index);
  });
  entries.resize(std::min(entries.size(), limit));
  std::ranges::sort(entries, {}, [](const Entry& entry) { return entry.first->index; });
  for (Entry& entry : entries) exchanges.nearest.push_back(std::move(entry.exchange));
  return exchanges;
}

}  // namespace seedbed
