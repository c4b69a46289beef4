// read {key} -> {value}; write {key, value}; cas {key, from, to}
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "protocols/maelstrom/requests.h"
#include "protocols/maelstrom/services/stores.h"
#include "protocols/maelstrom/workloads/kind.h"
#include "sim/check/linear/linearizability_checker.h"

namespace seedbed::maelstrom {
namespace {

Operation draw_register(Draw& draw) {
  std::string key = draw.json_key_from_zero(draw.below(draw.keys));
  if (draw.reads()) return Operation::get(std::move(key));
  // Keys and values are JSON text. The values 0 and 1 let a cas succeed, and unique values show
  // which write a read has seen.
  std::string value =
      draw.below(2) == 0 ? std::to_string(draw.below(2)) : draw.unique_json(draw.unique() + 1);
  if (draw.below(3) != 0) return Operation::put(std::move(key), std::move(value));
  return Operation::cas(std::move(key), std::to_string(draw.below(2)), std::move(value));
}

Response ask_register(Session& session, const Operation& operation) {
  const Json key = Json::parse(operation.key);
  if (operation.function == kGet) {
    const ClientRequest read = requests::read_register(key);
    const Json reply = session.try_call(read.type, read.fields);
    if (is_error(reply) && !is_error(reply, ErrorCode::kNoSuchKey)) return response_after(reply);
    return is_error(reply) || reply[read.result].is_null()
               ? Response::absent()
               : Response::found(to_line(reply[read.result]));
  }
  const Json value = Json::parse(operation.argument);
  if (operation.function == kPut) {
    session.result_of(requests::write_register(key, value));
    return Response::done();
  }
  const ClientRequest cas = requests::compare_and_set(key, std::stoll(*operation.expected), value);
  const Json reply = session.try_call(cas.type, cas.fields);
  if (is_error(reply, ErrorCode::kNoSuchKey) || is_error(reply, ErrorCode::kPreconditionFailed))
    return Response::mismatch();
  return is_error(reply) ? response_after(reply) : Response::done();
}

Json serve_register(const Json& request, Json& state) {
  const std::string key = to_line(request["key"]);
  std::optional<Json> value;
  if (state.contains(key)) value.emplace(state[key]);
  Json reply = apply_to_key(request, &value);
  if (value) state[key] = *value;
  return reply;
}

void majority_confirms(const Observed& run, Judge& judge) {
  const std::vector<std::string>& servers = run.directory().servers();
  for (const Call* write : run.acknowledged("write")) {
    judge.evaluated();
    const auto heard =
        std::count_if(servers.begin(), servers.end(), [&](const std::string& server) {
          return write->horizon[number(*run.directory().find(server))] >= write->arrived.event;
        });
    if (2 * heard > std::ssize(servers)) continue;
    return judge.find(
        {fmt::format("{} acknowledged a write that only {} of {} nodes can have confirmed",
                     write->server, heard, servers.size()),
         {write->answered, write->arrived},
         "a majority confirms the write first, so that the next leader has it"});
  }
}

// Counts the servers that may have synced `write` before its reply. For each, the request happened
// before a durable write, and that durable write happened before the reply.
size_t disks_that_may_hold(const Observed& run, const Call& write) {
  const std::vector<Fact>& durable = run.durable_writes();
  auto one = std::partition_point(durable.begin(), durable.end(), [&](const Fact& fact) {
    return fact.event < write.arrived.event;
  });
  std::set<NodeId> servers;
  for (; one != durable.end() && one->event < write.answered.event; ++one) {
    const Horizon& known = run.horizons_of_writes()[static_cast<size_t>(one - durable.begin())];
    const bool after_request = known[number(write.arrived.node)] >= write.arrived.event;
    if (after_request && write.horizon[number(one->node)] >= one->event) servers.insert(one->node);
  }
  return servers.size();
}

void majority_syncs(const Observed& run, Judge& judge) {
  // A node need not store a value that the key already has.
  std::map<Json, int> writers;
  for (const Call* write : run.calls("write")) ++writers[write->request["value"]];
  for (const Call* cas : run.calls("cas")) ++writers[cas->request["to"]];
  const size_t servers = run.directory().servers().size();
  for (const Call* write : run.acknowledged("write")) {
    judge.evaluated();
    const size_t disks = disks_that_may_hold(run, *write);
    if (2 * disks > servers || writers[write->request["value"]] > 1) continue;
    return judge.find(
        {fmt::format(
             "{} acknowledged a write that only {} of {} nodes can have confirmed as synced",
             write->server, disks, servers),
         {write->answered, write->arrived},
         "a majority syncs the write first, so that it survives a power failure"});
  }
}

void reads_skip_disk(const Observed& run, Judge& judge) {
  constexpr size_t kForEachChange = 2;
  constexpr size_t kForElections = 40;
  size_t changes = 0;
  for (const Call* call : run.calls()) {
    if (call->type != "read" && !is_error(call->reply, ErrorCode::kUnavailable)) ++changes;
  }
  const size_t budget =
      run.directory().servers().size() * (kForEachChange * changes + kForElections);
  const std::vector<Fact>& writes = run.durable_writes();
  judge.evaluated(run.calls("read").size());
  if (writes.size() <= budget) return;
  judge.find(
      {fmt::format(
           "the nodes wrote to their disks {} times, though clients asked for only {} changes",
           writes.size(), changes),
       {writes[budget]},
       fmt::format("at most {}: on each node {} for a change, and {} for elections", budget,
                   kForEachChange, kForElections)});
}

}  // namespace

Kind lin_kv_kind() {
  return {.name = "lin-kv",
          .meaning = "a linearizable store with read, write and cas",
          .replies = requests::register_replies(),
          .draw = draw_register,
          .ask = ask_register,
          .checks = {{"Linearizable",
                      "each operation takes effect at one instant between its call and its return",
                      Evidence::kClients,
                      [](const Setup&) {
                        return std::make_unique<LinearizabilityChecker>("Linearizable",
                                                                        key_value_model());
                      }},
                     check("MajorityConfirms",
                           "a write is acknowledged only after a majority has confirmed it",
                           majority_confirms,
                           [](const wire::Options& options) { return options.majority_writes(); }),
                     check("MajoritySyncs",
                           "a write is acknowledged only after a majority has synced it",
                           majority_syncs,
                           [](const wire::Options& options) { return options.synced_writes(); }),
                     check("ReadsSkipDisk", "reads cost no writes to disk", reads_skip_disk,
                           [](const wire::Options& options) { return options.reads_skip_disk(); }),
                     each_type_is_served()},
          .serve = serve_register};
}

}  // namespace seedbed::maelstrom
