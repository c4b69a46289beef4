#include "protocols/timeline/spec.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "protocols/event_log/event_log.pb.h"
#include "protocols/parts/replicated/spec_state_machine.h"
#include "protocols/raft/spec_group.h"
#include "protocols/timeline/checks/audit.h"
#include "protocols/timeline/checks/history.h"
#include "protocols/timeline/client_session.h"
#include "protocols/timeline/client_workload.h"
#include "protocols/timeline/server.h"
#include "protocols/timeline/words.h"
#include "sim/run/components/components.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::timeline {
namespace {

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kBillion = 1'000'000'000;
  return {
      {"celebrity_followers", "posts of authors with this many followers are pulled", 1, kBillion,
       3},
      {"feed_length", "posts in a stored timeline; older ones are pulled", 1, kBillion, 800},
      {"page_size", "posts on one page", 1, 10'000, 4},
      {"edge_ttl_ms", "how long an edge cache keeps a post, in ms", 0, 3'600'000, 500},
      {"poll_ms", "how long an idle worker waits before its next poll, in ms", 1, 10'000, 50},
      {"snapshot_entries", "entries between two snapshots of store, feeds or likes", 1, kBillion,
       100},
      {"pull_pending", "reads take from the store what the fan-out has not yet delivered"},
      {"refresh_on_write", "the store refreshes the edge caches at once, ahead of the fan-out"},
  };
}

Config config_of(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return {.servers = setup.servers,
          .celebrity_followers = static_cast<size_t>(options.celebrity_followers()),
          .feed_length = static_cast<size_t>(options.feed_length()),
          .page_size = static_cast<size_t>(options.page_size()),
          .edge_ttl = std::chrono::milliseconds(options.edge_ttl_ms()),
          .poll_interval = std::chrono::milliseconds(options.poll_ms()),
          .snapshot_entries = static_cast<uint64_t>(options.snapshot_entries()),
          .pull_pending = options.pull_pending(),
          .refresh_on_write = options.refresh_on_write(),
          .rules = Rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone))};
}

// Null unless the first component in `uses` is an event log.
const event_log::wire::Options* log_options(const Setup& setup) {
  if (setup.components.empty()) return nullptr;
  return dynamic_cast<const event_log::wire::Options*>(setup.components.front()->setup.options);
}

std::optional<Objection> objects_to(const Setup& setup) {
  const event_log::wire::Options* log = log_options(setup);
  if (log == nullptr) {
    return Objection{setup.components.empty() ? "protocol" : "uses",
                     "timeline needs an event log: make it a component, and name an event_log "
                     "component in its 'uses', as the scenario timeline/calm does"};
  }
  // Workers that expire between two polls can each rejoin without a partition, again and again.
  if (config_of(setup).poll_interval * 3 > 2ms * log->group_timeout_ms()) {
    return Objection{"options.poll_ms",
                     fmt::format("options.poll_ms must be at most two thirds of the event log's "
                                 "group_timeout_ms = {}, or the workers lose their partitions",
                                 log->group_timeout_ms())};
  }
  if (log->acks() == event_log::wire::ALL && !log->unclean_election() && log->flush_ms() == 0 &&
      log->retention_records() == 0)
    return std::nullopt;
  return Objection{"uses",
                   "timeline needs an event log that loses no record: give that component "
                   "acks: ALL and no unclean_election, flush_ms or retention_records"};
}

// Allows for elections, and for the expiry of a broker and a worker.
Duration quiet_time(const Setup& setup) {
  const Duration own = 2s + 40 * excess_delay(setup) + config_of(setup).poll_interval;
  const event_log::wire::Options* log = log_options(setup);
  return log == nullptr ? own : own + 1ms * (log->group_timeout_ms() + log->session_timeout_ms());
}

// A feed has one home, and the fan-out waits for that server to return.
Tolerance survives(const Setup& setup) {
  return {.servers_down = static_cast<uint32_t>(setup.servers.size() - 1) / 2,
          .servers_lost = 0,
          .survives_power_loss = true,
          .clock_drift_ppm = 100'000,
          .clock_error = 24h};
}

std::unique_ptr<Process> make_server(Env& env, const Setup& setup) {
  Config config = config_of(setup);
  raft::GroupOptions group =
      raft::group_options(setup, setup.servers, replicated::election_timeout_for(setup));
  group.snapshot_entries = config.snapshot_entries;
  return std::make_unique<Server>(env, std::move(config), group,
                                  std::make_unique<ComponentClient>(env, setup));
}

std::unique_ptr<Workload> make_social(Env& env, const Setup& setup, uint64_t operations) {
  const run::Workload& workload = setup.scenario->workload();
  return std::make_unique<SocialWorkload>(
      env,
      SocialWorkload::Shape{.clients = setup.clients,
                            .users = static_cast<uint64_t>(VALUE_OR_DEFAULT(workload, keys)),
                            .odd_data_percent = static_cast<uint64_t>(workload.odd_data_percent()),
                            .operations = operations,
                            .is_viral = setup.workload == "viral"});
}

std::vector<CheckSpec> checks_of_timelines() {
  const auto check = [](std::string_view name, std::string promise) {
    const auto make = [name](const Setup& setup) {
      const auto audit = setup.views->get<TimelineAudit>(config_of(setup), quiet_time(setup));
      if (name == kComplete) add_meter(name, *audit, *setup.views);
      return make_audit_check(name, audit);
    };
    return CheckSpec{std::string(name), std::move(promise), Evidence::kWorld, make};
  };
  std::vector<CheckSpec> checks{
      check(kCheckpointOk, "a checkpoint of feeds or likes has the state that its records produce"),
      check(kAppliedOnce, "the store applies an acknowledged action exactly once"),
      check(kNoDuplicates, "T4: no page or feed has a post twice"),
      check(kInOrder, "T6: posts are listed newest first, and comments in order under their post"),
      check(kDeletedStaysHidden, "T3: a deleted post is not shown, and leaves all feeds"),
      check(kOnlyPermitted, "T2: no post is shown after a block, or after an unfollow's fan-out"),
      check(kReadYourPosts, "T5: authors see their own posts at once"),
      check(kComplete, "T1: every post reaches the timelines of its followers and the index"),
      check(kStablePages, "T7: successive pages neither skip nor repeat a post"),
      check(kLikesExact, "T8: in the end all servers count each like exactly once"),
      check(kEdgeInvalidated, "edge caches are sent each change, and then drop the old post"),
      {"ClientHistory",
       "clients see no deleted or repeated post, comment or like, and their own posts",
       Evidence::kClients, [](const Setup&) { return make_client_history(); }},
      standard_check("Progress")};
  add_assumption(checks, Assumption::kDisksKeep);
  add_assumption(checks, Assumption::kServersUp, {"Progress"});
  add_assumption(checks, Assumption::kClocksAgree, {kDeletedStaysHidden, kInOrder});
  return checks;
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "timeline",
                    .summary = "posts fan out to timelines, search and edge caches"};
  spec.ends_by_progress = true;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objects_to;
  spec.workloads = {"social", "viral"};
  spec.own_workloads = {
      {.name = "social",
       .meaning = "users post, follow, block, comment, like, search and scroll",
       .make = make_social},
      {.name = "viral",
       .meaning = "like social, with a crowd on one post, and actions that must be refused",
       .make = make_social}};
  spec.survives = survives;
  spec.make_process = make_server;
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<Session>(env, config_of(setup));
  };
  spec.checks = join_checks({replicated::state_machine_checks(), checks_of_timelines()});
  spec.guarantees = {{Guarantee::kCoherence, {"Coherent", "Complete", "LikesExact"}, ""},
                     {Guarantee::kIsolation, {"OnlyPermitted", "StablePages"}, ""},
                     {Guarantee::kDurability, {"AppliedOnce", "ReadYourPosts"}, ""}};
  spec.weaknesses = {
      {std::string(kFanOutLag), "a timeline or search is out of date while a fan-out is delayed",
       std::nullopt},
      {std::string(kStaleEdge), "an edge cache shows a post as it was up to edge_ttl_ms ago",
       std::nullopt}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = {{"timeline.insert_refused", "a feed refused a repeated or outdated insertion"},
                 {"timeline.trimmed_feed_read", "a timeline that had dropped posts was read"},
                 {"timeline.outbox_shortened", "the store removed notices that were published"},
                 {"timeline.edge_hit", "an edge cache answered from its memory"}};
  // Feeds are placed by the position of a server.
  spec.needs_server = [](const Setup&, NodeId) { return true; };
  spec.content = content;
  spec.caption = caption;
  replicated::describe_group(spec);
  return spec;
}

}  // namespace seedbed::timeline
