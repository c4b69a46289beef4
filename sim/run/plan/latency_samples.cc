#include "sim/run/plan/latency_samples.h"

#include <algorithm>

#include "sim/history/books.h"
#include "sim/history/customers.h"
#include "sim/history/orders.h"
#include "sim/run/availability/promise.h"
#include "sim/run/availability/responsive_check.h"
#include "sim/run/plan/phases.h"

namespace seedbed {
namespace {

std::vector<std::string> keys_used_by(const Operation& operation) {
  const std::string& function = operation.function;
  // The shop finds most of its keys by reading, and a query of the workload `scans` covers ranges.
  // Any two such operations may conflict, so they share a key.
  if (shop::concerns(operation) || function == "query") return {"unknown keys"};
  std::vector<std::string> keys = operation.accounts;
  for (const TransactionStep& step : operation.steps) keys.push_back(step.key);
  if (keys.empty() || !operation.key.empty()) keys.push_back(operation.key);
  if (function == kTransfer || function == kPay || function == kClaim || function == kRefer)
    keys.push_back(operation.argument);
  if (function == kPay) keys.emplace_back(kFees);
  if (function == kPayInterest) keys.emplace_back(kInterest);
  return keys;
}

void announce_samples(EventStream& stream, ProbeName probe) {
  stream.emit({.kind = EventKind::kReached, .id = probe.hash(), .name = probe.text()});
}

}  // namespace

void LatencySamples::await_turn(NodeId client) {
  std::erase_if(key_users_, [&](const auto& entry) { return entry.second == client; });
  idle_.insert(client);
  changed_.notify_all();
  while (idle_.contains(client)) changed_.wait();
}

void LatencySamples::await_keys(NodeId client, const Operation& sample) {
  const std::vector<std::string> keys = keys_used_by(sample);
  const auto is_used = [this](const std::string& key) { return key_users_.contains(key); };
  while (std::ranges::any_of(keys, is_used)) changed_.wait();
  for (const std::string& key : keys) key_users_[key] = client;
}

void LatencySamples::take(const Setup& setup, Time healed_at) {
  const run::Scenario& data = *setup.scenario;
  const std::vector<NodeId>& clients = setup.clients;
  const run::Availability promise = availability_of(setup);
  const auto is_idle = [this](NodeId client) { return idle_.contains(client); };
  if (clients.empty() || !std::ranges::all_of(clients, is_idle)) return;
  const Time begin = std::max(scheduler_.now(), healed_at + promise.recovery_ms() * 1ms);
  scheduler_.extend_time_limit(begin + progress_bound(data) + finish_bound(data) + 1s);
  scheduler_.sleep(begin - scheduler_.now());
  if (!take_alone(data, clients)) return;
  if (promise.concurrent_latency_ms() > 0 && clients.size() > 1) take_concurrently(data, clients);
}

bool LatencySamples::take_alone(const run::Scenario& data, const std::vector<NodeId>& clients) {
  const Time deadline = scheduler_.now() + progress_bound(data);
  // The first operation of each client is no sample: its session or its route may be out of date.
  const size_t turns = clients.size() + static_cast<size_t>(data.availability().samples());
  for (size_t turn = 0; turn < turns && scheduler_.now() < deadline; ++turn) {
    if (turn == clients.size()) announce_samples(scheduler_.stream(), kSamplingBegins);
    if (!give_turn({clients[turn % clients.size()]}, finish_bound(data))) return false;
  }
  return true;
}

// The size of a round is fixed, so that the bound holds for any number of clients.
void LatencySamples::take_concurrently(const run::Scenario& data,
                                       const std::vector<NodeId>& clients) {
  constexpr size_t kMaxConcurrentSamples = 4;
  const Time deadline = scheduler_.now() + progress_bound(data);
  scheduler_.extend_time_limit(deadline + finish_bound(data) + 1s);
  announce_samples(scheduler_.stream(), kConcurrentSamplingBegins);
  const auto samples = static_cast<size_t>(data.availability().samples());
  std::vector<NodeId> round(std::min(clients.size(), kMaxConcurrentSamples));
  for (size_t taken = 0; taken < samples && scheduler_.now() < deadline;) {
    for (NodeId& client : round) client = clients[taken++ % clients.size()];
    if (!give_turn(round, finish_bound(data))) return;
  }
}

bool LatencySamples::give_turn(const std::vector<NodeId>& clients, Duration timeout) {
  for (const NodeId client : clients) idle_.erase(client);
  changed_.notify_all();
  const auto is_idle = [this](NodeId client) { return idle_.contains(client); };
  const Time deadline = scheduler_.now() + timeout;
  while (!std::ranges::all_of(clients, is_idle) && scheduler_.now() < deadline)
    changed_.wait_for(deadline - scheduler_.now());
  return std::ranges::all_of(clients, is_idle);
}

}  // namespace seedbed
