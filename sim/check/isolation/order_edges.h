// What versions, clients and time tell of the order of transactions, as edges of an OrderGraph.
#pragma once

#include <vector>

#include "sim/check/isolation/order_graph.h"
#include "sim/check/isolation/versions.h"
#include "sim/history/history.h"

namespace seedbed {

// Who read from whom, and, where the order of writes is known, who wrote behind whom, and who did
// not find what was written next. The order of writes is known of lists; of registers it is only
// known that whoever found nothing came before all who wrote.
void add_data(const Versions& versions, OrderGraph* graph);
// Each client's transactions, one after the other; behind one whose end is unknown comes nothing.
void add_sessions(const History& history, const Versions& versions, OrderGraph* graph);
// Whoever returned came before all who began later. Nothing, if the history knows no time.
void add_time(const History& history, const Versions& versions, OrderGraph* graph);

// All of these, sealed.
OrderGraph known_order(const History& history, const Versions& versions);

// From each of the readers to each of the writers, but not to itself, with as many edges as there
// are readers and writers.
void add_antis(std::vector<uint32_t> readers, std::vector<uint32_t> writers, uint32_t key,
               OrderGraph* graph);

// For IsolationDefect: all but the edges of that kind.
OrderGraph without(const OrderGraph& graph, EdgeKind kind);

}  // namespace seedbed
