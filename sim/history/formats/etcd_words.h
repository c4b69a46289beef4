// Requests and responses as etcd's robustness tests write them (tests/robustness/model in
// https://github.com/etcd-io/etcd). An entry of a history has the function "etcd-" and the type of
// its request, the request as its argument, and the response as its output, both as canonical text.
#pragma once

#include <string_view>
#include <vector>

#include "sim/history/etcd_operation.h"
#include "sim/history/formats/datum.h"

namespace seedbed {

inline constexpr std::string_view kEtcdPrefix = "etcd-";

// The value of a field of a JSON object; no datum if it has none.
Datum field_of(const Datum& object, std::string_view name);

// Reads a request, and its response unless that is no datum. Throws BadInput if either is
// malformed, or if the request has an option whose meaning is unknown here.
EtcdOperation etcd_operation_of(const Datum& request, const Datum& response);

// True if the history has operations, and all are requests to etcd.
bool speaks_of_etcd(const History& history);

// The operations of such a history, in its order; they point into it. Throws ConfigError, with the
// place, if one is malformed.
std::vector<EtcdOperation> etcd_operations(const History& history);

}  // namespace seedbed
