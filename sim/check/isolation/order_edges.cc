#include "sim/check/isolation/order_edges.h"

#include <algorithm>
#include <map>

namespace seedbed {
namespace {

using Transactions = std::vector<uint32_t>;

void make_set(Transactions* transactions) {
  std::sort(transactions->begin(), transactions->end());
  transactions->erase(std::unique(transactions->begin(), transactions->end()), transactions->end());
}

// The committed writers of a key: those whose version order is known, then the rest.
struct Written {
  Transactions ordered;
  std::vector<uint32_t> place;  // each ordered writer's position in the version order
  Transactions later;           // writers of unread appends; for a register, all writers
};

Written written(const Versions& versions, const Versions::Key& key) {
  Written written;
  const auto order = versions.order(key);
  for (uint32_t i = 0; i < order.size(); ++i) {
    const uint32_t writer = versions.writes()[order[i]].writer;
    if (!versions.happened(writer) || versions.writes()[order[i]].unclear) continue;
    if (i < key.ordered) {
      written.ordered.push_back(writer);
      written.place.push_back(i);
    } else {
      written.later.push_back(writer);
    }
  }
  make_set(&written.later);
  return written;
}

void add_key(const Versions& versions, uint32_t number, OrderGraph* graph) {
  const Versions::Key& key = versions.keys()[number];
  const Written written = seedbed::written(versions, key);
  const Transactions& ordered = written.ordered;
  for (size_t i = 1; i < ordered.size(); ++i) {
    graph->add(ordered[i - 1], {ordered[i], EdgeKind::kWrite, number});
  }
  if (!ordered.empty()) {
    for (const uint32_t later : written.later) {
      graph->add(ordered.back(), {later, EdgeKind::kWrite, number});
    }
  }
  if (key.beginning != Versions::kInitial) {
    const uint32_t beginning = versions.writes()[key.beginning].writer;
    for (const uint32_t later : written.later)
      graph->add(beginning, {later, EdgeKind::kWrite, number});
  }
  Transactions last_readers;  // readers that precede all of `written.later`
  for (const Versions::Read& read : versions.reads(key)) {
    size_t next = 0;  // index into `ordered`
    if (read.found != Versions::kInitial) {
      const uint32_t writer = versions.writes()[read.found].writer;
      graph->add(writer, {read.reader, EdgeKind::kRead, number});
      if (!key.list) continue;  // a register's next version is unknown
      const uint32_t place = versions.place(read.found);
      next =
          static_cast<size_t>(std::upper_bound(written.place.begin(), written.place.end(), place) -
                              written.place.begin());
    }
    // If the reader itself appended next, its ww edge already orders it before the other writers.
    if (next < ordered.size()) {
      graph->add(read.reader, {ordered[next], EdgeKind::kAnti, number});
    } else {
      last_readers.push_back(read.reader);
    }
  }
  add_antis(std::move(last_readers), written.later, number, graph);
}

// Adds a register's version order as the store reported it. Equal versions stay unordered.
void add_stored_order(const Versions& versions, uint32_t number, OrderGraph* graph) {
  const Versions::Key& key = versions.keys()[number];
  struct Stored {
    uint64_t version = 0;
    uint32_t write = 0;
  };
  std::vector<Stored> stored;
  for (uint32_t i = key.writes.first; i < key.writes.first + key.writes.count; ++i) {
    const Versions::Write& write = versions.writes()[i];
    const auto version = versions.stored_as(write.writer);
    if (write.last && version && versions.happened(write.writer)) stored.push_back({*version, i});
  }
  const auto before = [](const Stored& a, const Stored& b) { return a.version < b.version; };
  std::stable_sort(stored.begin(), stored.end(), before);
  std::map<uint32_t, uint32_t> next;  // maps a write to the writer of the next version
  for (const Stored& one : stored) {
    const auto later = std::upper_bound(stored.begin(), stored.end(), one, before);
    if (later == stored.end()) break;
    next[one.write] = versions.writes()[later->write].writer;
    graph->add(versions.writes()[one.write].writer, {next[one.write], EdgeKind::kWrite, number});
  }
  for (const Versions::Read& read : versions.reads(key)) {
    const auto later = next.find(read.found);
    if (later != next.end()) graph->add(read.reader, {later->second, EdgeKind::kAnti, number});
  }
}

}  // namespace

void add_data(const Versions& versions, OrderGraph* graph) {
  for (uint32_t key = 0; key < versions.keys().size(); ++key) {
    add_key(versions, key, graph);
    if (versions.has_order() && !versions.keys()[key].list) add_stored_order(versions, key, graph);
  }
}

void add_sessions(const History& history, const Versions& versions, OrderGraph* graph) {
  const std::vector<Entry>& entries = history.entries();
  std::vector<std::pair<uint32_t, uint32_t>> order;  // client and transaction
  for (uint32_t i = 0; i < entries.size(); ++i) {
    if (versions.happened(i)) order.emplace_back(number(entries[i].client), i);
  }
  std::sort(order.begin(), order.end());
  const std::pair<uint32_t, uint32_t>* last = nullptr;  // the last transaction that ended ok
  for (const auto& one : order) {
    if (last != nullptr && last->first == one.first) {
      graph->add(last->second, {one.second, EdgeKind::kSession});
    }
    if (entries[one.second].ok()) last = &one;
  }
}

// Waypoints connect the transactions that have returned to those that begin later.
void add_time(const History& history, const Versions& versions, OrderGraph* graph) {
  if (history.order() != Order::kRealTime) return;
  const std::vector<Entry>& entries = history.entries();
  struct Return {
    EventIndex at{};
    uint32_t transaction = 0;
  };
  std::vector<Return> returns;
  for (uint32_t i = 0; i < entries.size(); ++i) {
    if (entries[i].ok() && versions.happened(i) && entries[i].returned != kNoEvent) {
      returns.push_back({entries[i].returned, i});
    }
  }
  std::sort(returns.begin(), returns.end(),
            [](const Return& a, const Return& b) { return a.at < b.at; });
  size_t next = 0;
  uint32_t now = Versions::kUnknown;
  bool asked = true;  // a transaction began since the last waypoint was added
  for (uint32_t i = 0; i < entries.size(); ++i) {  // in the order in which they began
    if (!versions.happened(i)) continue;
    for (; next < returns.size() && returns[next].at < entries[i].invoked; ++next) {
      if (asked) {
        const uint32_t later = graph->add_waypoint();
        if (now != Versions::kUnknown) graph->add(now, {later, EdgeKind::kTime, 0});
        now = later;
        asked = false;
      }
      graph->add(returns[next].transaction, {now, EdgeKind::kTime, 0});
    }
    if (now == Versions::kUnknown) continue;
    graph->add(now, {i, EdgeKind::kTime, 0});
    asked = true;
  }
}

OrderGraph known_order(const History& history, const Versions& versions) {
  OrderGraph graph(history.size());
  graph.reserve(history.parts().steps.size() + history.size());
  add_data(versions, &graph);
  add_sessions(history, versions, &graph);
  add_time(history, versions, &graph);
  graph.seal();
  return graph;
}

OrderGraph without(const OrderGraph& graph, EdgeKind kind) {
  OrderGraph rest = graph.reopened(kind);
  rest.seal();
  return rest;
}

// A reader that is also a writer gets edges to the writers before and after it, but not to itself.
void add_antis(Transactions readers, Transactions writers, uint32_t key, OrderGraph* graph) {
  make_set(&readers);
  make_set(&writers);
  if (readers.empty() || writers.empty()) return;
  if (readers.size() == 1 || writers.size() == 1) {
    for (const uint32_t reader : readers) {
      for (const uint32_t writer : writers) graph->add(reader, {writer, EdgeKind::kAnti, key});
    }
    return;
  }
  // up_to[i] leads to the writers 0 to i, from[i] to those from i on.
  std::vector<uint32_t> up_to(writers.size());
  std::vector<uint32_t> from(writers.size());
  for (size_t i = 0; i < writers.size(); ++i) {
    up_to[i] = graph->add_waypoint();
    graph->add(up_to[i], {writers[i], EdgeKind::kOn, key});
    if (i > 0) graph->add(up_to[i], {up_to[i - 1], EdgeKind::kOn, key});
  }
  const bool both = std::any_of(readers.begin(), readers.end(), [&](uint32_t reader) {
    return std::binary_search(writers.begin(), writers.end(), reader);
  });
  for (size_t i = writers.size(); both && i-- > 0;) {
    from[i] = graph->add_waypoint();
    graph->add(from[i], {writers[i], EdgeKind::kOn, key});
    if (i + 1 < writers.size()) graph->add(from[i], {from[i + 1], EdgeKind::kOn, key});
  }
  for (const uint32_t reader : readers) {
    const auto own = std::lower_bound(writers.begin(), writers.end(), reader);
    if (own == writers.end() || *own != reader) {
      graph->add(reader, {up_to.back(), EdgeKind::kAnti, key});
      continue;
    }
    const auto at = static_cast<size_t>(own - writers.begin());
    if (at > 0) graph->add(reader, {up_to[at - 1], EdgeKind::kAnti, key});
    if (at + 1 < writers.size()) graph->add(reader, {from[at + 1], EdgeKind::kAnti, key});
  }
}

}  // namespace seedbed
