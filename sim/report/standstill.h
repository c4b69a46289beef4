// Summarises what each server did during a stall, for liveness reports.
//
//   n1  LEADER t5    AppendEntries to n2: t5 heartbeat, round 212 (211 like it)
//   n3  down since 7.204 s
#pragma once

#include <string>
#include <vector>

#include "sim/report/report.h"

namespace seedbed {

struct Doings {
  NodeId node{};
  std::string state;  // "LEADER t5", "down since 7.204 s", "up"
  std::string most;   // what it did most often
};

// Each server's activity since the faults ended. Empty if the events were not recorded.
std::vector<Doings> doings_of_servers(const ReportInput& input);

}  // namespace seedbed
