// Builds the data, session and real-time edges of an OrderGraph.
#pragma once

#include <vector>

#include "sim/check/isolation/order_graph.h"
#include "sim/check/isolation/versions.h"
#include "sim/history/history.h"

namespace seedbed {

// Adds wr edges and, where the version order is known, ww and rw edges. List reads reveal the
// version order. Register reads reveal only that a reader of the initial state precedes all
// writers.
void add_data(const Versions& versions, OrderGraph* graph);
// Adds session order. A transaction of unknown outcome gets no outgoing session edge.
void add_sessions(const History& history, const Versions& versions, OrderGraph* graph);
// Orders each transaction before all that began after it returned, if the history has real time.
void add_time(const History& history, const Versions& versions, OrderGraph* graph);

// The sealed graph with data, session and real-time edges.
OrderGraph known_order(const History& history, const Versions& versions);

// Adds an anti-dependency from each reader to each writer other than itself. Waypoints keep the
// number of edges linear.
void add_antis(std::vector<uint32_t> readers, std::vector<uint32_t> writers, uint32_t key,
               OrderGraph* graph);

// For IsolationDefect: a copy of `graph` without the edges of `kind`.
OrderGraph without(const OrderGraph& graph, EdgeKind kind);

}  // namespace seedbed
