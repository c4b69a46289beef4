#include "protocols/outbox/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "protocols/outbox/cache.h"
#include "protocols/outbox/client.h"
#include "protocols/outbox/consumer.h"
#include "protocols/outbox/database.h"
#include "protocols/outbox/front_end.h"
#include "protocols/outbox/invariants.h"
#include "protocols/outbox/invariants_cleanup.h"
#include "protocols/outbox/queue.h"
#include "protocols/outbox/words.h"
#include "sim/check/linear/staleness_checker.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/run/components/numbered_roles.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/recovery_check.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::outbox {
namespace {

constexpr std::string_view kDualWrite = "outbox.ch02-dual-write";
constexpr std::string_view kPublishFirst = "outbox.b10-publish-first";
constexpr std::string_view kNoInbox = "outbox.no-inbox";
constexpr std::string_view kFreshKey = "outbox.fresh-key";
constexpr std::string_view kNoSync = "outbox.no-sync";
constexpr std::string_view kAnyFill = "outbox.stale-fill";
constexpr std::string_view kEarlyAck = "outbox.early-acknowledgement";
constexpr std::string_view kPilesUp = "outbox.queue-piles-up";
constexpr std::string_view kPermitsAgain = "outbox.permits-again";
constexpr std::string_view kRelaysEarly = "outbox.relays-before-sync";
constexpr std::string_view kOmitsOutbox = "outbox.checkpoint-omits-outbox";
constexpr std::string_view kIgnoresForget = "outbox.cache-ignores-forget";

constexpr int64_t kDriftPpm = 1000;

Duration ms(int64_t count) { return std::chrono::milliseconds(count); }

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

// Which server is what: by their numbers.
constexpr NodeId kDatabaseNode{1};
constexpr NodeId kCacheNode{2};
constexpr NodeId kQueueNode{3};
constexpr NodeId kConsumerNode{4};

// A script may leave out some of the servers. Whatever is sent to one of those is sent to another
// one, which has no use for it.
Parts parts_of(const Setup& setup) {
  const auto present = [&](NodeId node) {
    const bool there =
        std::find(setup.servers.begin(), setup.servers.end(), node) != setup.servers.end();
    return there || setup.servers.empty() ? node : setup.servers.back();
  };
  Parts parts{.database = present(kDatabaseNode),
              .cache = present(kCacheNode),
              .queue = present(kQueueNode),
              .consumer = present(kConsumerNode),
              .front_ends = {}};
  for (const NodeId server : setup.servers) {
    if (server > kConsumerNode) parts.front_ends.push_back(server);
  }
  parts.complete = !parts.front_ends.empty() && parts.database == kDatabaseNode &&
                   parts.queue == kQueueNode && parts.consumer == kConsumerNode;
  if (parts.front_ends.empty()) parts.front_ends.push_back(parts.cache);
  return parts;
}

Mutant mutant_from(std::string_view name) {
  if (name == kDualWrite) return Mutant::kDualWrite;
  if (name == kPublishFirst) return Mutant::kPublishFirst;
  if (name == kNoInbox) return Mutant::kNoInbox;
  if (name == kFreshKey) return Mutant::kFreshKey;
  if (name == kNoSync) return Mutant::kNoSync;
  if (name == kAnyFill) return Mutant::kAnyFill;
  if (name == kEarlyAck) return Mutant::kEarlyAck;
  if (name == kPilesUp) return Mutant::kPilesUp;
  if (name == kPermitsAgain) return Mutant::kPermitsAgain;
  if (name == kRelaysEarly) return Mutant::kRelaysEarly;
  if (name == kOmitsOutbox) return Mutant::kCheckpointOmitsOutbox;
  if (name == kIgnoresForget) return Mutant::kIgnoresForget;
  return Mutant::kNone;
}

std::unique_ptr<Process> make_process(Env& env, const Setup& setup) {
  const wire::Options& options = options_of(setup);
  const Parts parts = parts_of(setup);
  const Rules rules(mutant_from(setup.mutant));
  const auto checkpoint_every = static_cast<uint64_t>(options.checkpoint_every());
  const auto batch_events = static_cast<uint32_t>(options.batch_events());
  if (env.self() == kDatabaseNode) return std::make_unique<Database>(env, checkpoint_every, rules);
  if (env.self() == kCacheNode)
    return std::make_unique<Cache>(env, ms(options.ttl_ms()), rules, ms(options.permit_ms()));
  if (env.self() == kQueueNode) {
    return std::make_unique<Queue>(env, checkpoint_every, ms(options.redeliver_ms()), rules);
  }
  if (env.self() == kConsumerNode) {
    return std::make_unique<Consumer>(env, ConsumerOptions{.queue = parts.queue,
                                                           .poll = ms(options.poll_ms()),
                                                           .checkpoint_every = checkpoint_every,
                                                           .rules = rules,
                                                           .batch_events = batch_events,
                                                           .extra_time = 8 * excess_delay(setup)});
  }
  return std::make_unique<FrontEnd>(
      env, FrontEndOptions{.database = parts.database,
                           .cache = parts.cache,
                           .queue = parts.queue,
                           .reads_from_cache = options.reads() == wire::CACHE,
                           .budget = ms(options.request_timeout_ms()) * 4 / 5,
                           .poll = ms(options.poll_ms()),
                           .rules = rules,
                           .batch_events = batch_events,
                           .extra_time = 8 * excess_delay(setup)});
}

Disks disks_of(const Setup& setup) { return setup.views->get<PartDisks>(parts_of(setup)); }

Duration staleness_bound(const Setup& setup) {
  const Duration ttl = ms(options_of(setup).ttl_ms());
  return ttl + ttl * kDriftPpm / 1'000'000;
}

// Only then does a history alone tell how old a value is.
bool writes_unique_values(const Setup& setup) {
  return setup.workload == "lookup" &&
         (setup.scenario == nullptr || setup.scenario->workload().odd_data_percent() == 0);
}

std::unique_ptr<Checker> progress_of_parts(const Setup& setup, const MakeChecker& /*make*/) {
  return make_progress(parts_of(setup), setup.clients, setup.liveness_bound, setup.patience);
}

std::vector<CheckSpec> checks() {
  using Checked = std::unique_ptr<Checker>;
  std::vector<CheckSpec> specs{
      {"Outbox", "the consumer processes each committed event exactly once, and no other event",
       Evidence::kWorld,
       [](const Setup& setup) { return make_outbox(disks_of(setup), parts_of(setup)); }},
      {"Durability", "the database answers with durable data only", Evidence::kWorld,
       [](const Setup& setup) { return make_durability(disks_of(setup)); }},
      {"CheckpointOK", "a checkpoint equals the state that replaying the log before it gives",
       Evidence::kWorld, [](const Setup& setup) { return make_checkpoint_ok(disks_of(setup)); }},
      standard_check("Linearizable",
                     [](const Setup& setup, const MakeChecker& make) {
                       return options_of(setup).reads() == wire::DATABASE ? make() : nullptr;
                     }),
      {"BoundedStaleness", "an answer from the cache is never older than its staleness bound",
       Evidence::kClients,
       [](const Setup& setup) -> Checked {
         if (options_of(setup).reads() != wire::CACHE || !writes_unique_values(setup))
           return nullptr;
         return std::make_unique<StalenessChecker>("BoundedStaleness", staleness_bound(setup));
       }},
      {"PermitsOnce",
       "the cache never gives out the same fill permit twice, not even after a restart",
       Evidence::kWorld,
       [](const Setup& setup) -> Checked {
         if (options_of(setup).reads() != wire::CACHE) return nullptr;
         return make_permits_once(parts_of(setup).cache);
       }},
      {"PermitsExpire", "the cache refuses a fill permit only while an earlier one is valid",
       Evidence::kWorld,
       [](const Setup& setup) -> Checked {
         if (options_of(setup).reads() != wire::CACHE) return nullptr;
         return make_permits_expire(ms(options_of(setup).permit_ms()));
       }},
      {"OutboxDrained", "once the faults are over, the consumer processes every committed event",
       Evidence::kWorld,
       [](const Setup& setup) {
         return metered(make_drained(disks_of(setup), parts_of(setup)), *setup.views);
       }},
      {"PublishedDurable", "an event is passed on only once it is durable", Evidence::kWorld,
       [](const Setup& setup) { return make_published_durable(disks_of(setup)); }},
      {"CacheFresh", "a get returns what the database held no longer ago than the staleness bound",
       Evidence::kWorld,
       [](const Setup& setup) -> Checked {
         if (options_of(setup).reads() != wire::CACHE) return nullptr;
         return make_cache_fresh(disks_of(setup), staleness_bound(setup));
       }},
      {"CacheInvalidated", "the cache is sent each change, and then serves no earlier value",
       Evidence::kWorld,
       [](const Setup& setup) -> Checked {
         if (options_of(setup).reads() != wire::CACHE) return nullptr;
         return make_cache_invalidated(disks_of(setup));
       }},
      {"BacklogCleared", "events move in bounded batches, and leave outbox and queue in the end",
       Evidence::kWorld,
       [](const Setup& setup) {
         return make_backlog_cleared(disks_of(setup), options_of(setup), 8 * excess_delay(setup));
       }},
      recovery_check(),
      standard_check("Progress", progress_of_parts),
  };
  add_assumption(specs, Assumption::kDisksKeep);
  add_assumption(specs, Assumption::kClocksAgree,
                 {"BoundedStaleness", "CacheFresh", "PermitsExpire"});
  add_assumption(specs, Assumption::kServersUp, {"OutboxDrained", "BacklogCleared", "Progress"});
  return specs;
}

std::vector<OptionSpec> option_specs() {
  constexpr int64_t kDayMs = 86'400'000;
  return {
      {"reads", "where a get is answered from"},
      {"ttl_ms", "how long the cache may serve a value", 0, kDayMs, 400},
      {"request_timeout_ms", "how long a client waits for one attempt", 0, kDayMs, 500},
      {"poll_ms", "how often relays and the consumer look for events", 1, kDayMs, 40},
      {"redeliver_ms", "after this time the queue delivers an unacknowledged event again", 0,
       kDayMs, 300},
      {"checkpoint_every", "records between two checkpoints", 1, 1'000'000'000, 64},
      {"batch_events", "the most events that a relay or the consumer fetches at once", 1, 1'000'000,
       16},
      {"permit_ms", "after this time the cache gives another reader a permit to fill", 1, kDayMs,
       300},
  };
}

std::optional<Objection> objection_to(const Setup& setup) {
  if (auto objection = objection_to_numbers(setup)) return objection;
  if (setup.servers.size() > number(kConsumerNode)) return std::nullopt;
  return Objection{"servers", fmt::format("servers = {} is too few: database, cache, queue, "
                                          "consumer and one replica need at least 5",
                                          setup.servers.size())};
}

bool needs_server(const Setup& setup, NodeId server) {
  return server <= kConsumerNode || parts_of(setup).front_ends.size() == 1;
}

std::vector<MutantSpec> mutants() {
  return {
      {std::string(kDualWrite), "commits to the database, then publishes to the queue", "Outbox",
       "https://microservices.io/patterns/data/transactional-outbox.html"},
      {std::string(kPublishFirst), "publishes to the queue, then commits to the database", "Outbox",
       "https://debezium.io/blog/2020/02/10/event-sourcing-vs-cdc/"},
      {std::string(kNoInbox), "processes an event again each time that it is delivered", "Outbox",
       "Helland, \"Idempotence Is Not a Medical Condition\", ACM Queue 10(4), 2012"},
      {std::string(kFreshKey), "gives a repeated attempt another idempotency key", "Outbox",
       "https://stripe.com/blog/idempotency"},
      {std::string(kNoSync), "answers a transaction before its disk has it", "Durability",
       "https://wiki.postgresql.org/wiki/Fsync_Errors"},
      {std::string(kAnyFill), "lets a slow reader fill the cache with a stale value",
       "BoundedStaleness",
       "Nishtala et al., \"Scaling Memcache at Facebook\", NSDI 2013, section 3.2.1: stale sets"},
      {std::string(kEarlyAck), "acknowledges an event before its effect is durable", "Outbox",
       "Hohpe, Woolf: Enterprise Integration Patterns, 2003: transactional client"},
      {std::string(kPilesUp), "does not deduplicate events that are published again",
       "OutboxDrained", "https://activemq.apache.org/artemis/docs/latest/duplicate-detection.html"},
      {std::string(kPermitsAgain), "numbers the cache's permits from 1 after each restart",
       "PermitsOnce",
       "Nishtala et al., \"Scaling Memcache at Facebook\", NSDI 2013, section 3.2.1: leases"},
      {std::string(kRelaysEarly), "shows outbox rows to relays before they are durable",
       "PublishedDurable", "https://microservices.io/patterns/data/transactional-outbox.html"},
      {std::string(kOmitsOutbox), "leaves the outbox out of the database's checkpoint",
       "CheckpointOK", "a field that the encoder omits"},
      {std::string(kIgnoresForget), "lets the cache ignore every invalidation", "CacheInvalidated",
       "a broken invalidation that a time to live hides"},
  };
}

std::vector<ProbeSpec> probes() {
  return {
      {"outbox.recovered", "a component recovered its state from its disk"},
      {"outbox.refused_to_start",
       "recovery found that the disk had lost synced data, and refused to start"},
      {"outbox.answered_from_table",
       "a retried transaction was answered by its idempotency key, not executed again"},
      {"outbox.commit_repeated", "a commit timed out, and was retried"},
      {"outbox.published_again", "an event was published twice, and the queue kept one"},
      {"outbox.delivered_again", "the queue redelivered an event"},
      {"outbox.event_came_again", "the inbox discarded a duplicate event"},
      {"outbox.cache_hit", "a read was served from the cache"},
      {"outbox.permit_refused", "a reader got no fill permit, because another reader has it"},
      {"outbox.stale_fill_refused", "the cache refused a stale fill from a slow reader"},
  };
}

std::string caption(const TraceEvent& event) {
  const auto* effect = payload_as<wire::Effect>(event);
  if (effect == nullptr) return {};
  return fmt::format("acts on c{}.{}", effect->event().id().client(),
                     effect->event().id().operation());
}

// A request passes a front end on its way to the database.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(
      setup, {{.option = "request_timeout_ms",
               .value_ms = options.request_timeout_ms(),
               .round_trips = 4,
               .syncs = 2},
              {.option = "redeliver_ms", .value_ms = options.redeliver_ms(), .expiries = 1},
              {.option = "poll_ms", .value_ms = options.poll_ms(), .expiries = 4}});
}

std::vector<ContinuationSpec> continuations() {
  return {{"OutboxDrained", "the timer of a relay (options.poll_ms)", "Poll"}};
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "outbox",
                    .summary = "stateless service with transactional outbox, queue, inbox"};
  spec.ends_by_progress = true;
  spec.continuations = continuations();
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = objection_to;
  spec.needs_server = needs_server;
  spec.workloads = {"register", "lookup", "append"};
  // Any one of them at a time; but there is one database, one queue and one consumer.
  spec.survives = [](const Setup& setup) {
    const Parts parts = parts_of(setup);
    std::vector<NodeId> vital{parts.database, parts.queue, parts.consumer};
    if (parts.front_ends.size() == 1) vital.push_back(parts.front_ends.front());
    return Tolerance{.servers_down = 1,
                     .servers_lost = 1,
                     .survives_power_loss = true,
                     .clock_drift_ppm = kDriftPpm,
                     .clock_error = 24h,
                     .vital = std::move(vital)};
  };
  spec.make_process = make_process;
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<OutboxClient>(env, parts_of(setup).front_ends,
                                          ms(options_of(setup).request_timeout_ms()));
  };
  spec.checks = checks();
  spec.guarantees = {
      {Guarantee::kCoherence, {"Outbox", "BoundedStaleness", "OutboxDrained"}, ""},
      {Guarantee::kIsolation,
       {"Linearizable"},
       "the cache promises bounded staleness only, and each operation is on one key"},
      {Guarantee::kDurability, {"Durability", "CheckpointOK"}, ""}};
  spec.mutants = mutants();
  spec.probes = probes();
  spec.caption = caption;
  spec.part = [](const Setup&, NodeId server) -> std::string {
    if (server == kDatabaseNode) return "database";
    if (server == kCacheNode) return "cache";
    if (server == kQueueNode) return "queue";
    return server == kConsumerNode ? "consumer" : "replica";
  };
  spec.content = content;
  return spec;
}

}  // namespace seedbed::outbox
