#include "protocols/cache/spec.h"

#include <utility>

#include "protocols/cache/checks/invariants.h"
#include "protocols/cache/client.h"
#include "protocols/cache/server.h"
#include "protocols/cache/words.h"
#include "protocols/parts/backing/spec_backing.h"
#include "sim/run/options.h"
#include "sim/run/progress/timing.h"
#include "sim/run/standard_checks.h"

namespace seedbed::cache {
namespace {

constexpr int64_t kDayMs = 86'400'000;

std::vector<OptionSpec> option_specs() {
  return {
      {"strategy", "how writes reach the store and the cache"},
      {"capacity", "entries of a shard; the least recently used is evicted", 1, 10'000'000, 1024},
      {"ttl_ms", "time to live of an entry", 1, kDayMs, 10'000},
      {"lease_ms", "how long other readers wait for the one that loads a key", 10, 2000, 200},
      {"max_staleness_ms", "how long a replaced value may still be read", 2, kDayMs, 500},
      {"poll_ms", "pause between a shard's reads of its log", 10, 60'000, 150},
      {"log_keys", "writes that a log remembers; a shard further behind is cleared", 1, 4096, 16},
      {"max_buffered", "writes that a shard holds for write-behind", 1, 4096, 64},
      {"timeout_ms", "of a call to a shard; a client waits five times as long", 20, 60'000, 100},
      {"max_requests", "gets, and puts, that a front works on at once; it refuses more", 1, 4096,
       64},
      {"visible_losses_only", "CACHE-W1 is reported only if a client's read shows the loss"}};
}

const wire::Options& options_of(const Setup& setup) { return setup.options_as<wire::Options>(); }

bool is_write_behind(const Setup& setup) {
  return options_of(setup).strategy() == wire::WRITE_BEHIND;
}

// The servers keep nothing on disk, and use no wall clock.
Tolerance survives(const Setup& setup) {
  Tolerance tolerance = backing::tolerance_of_stateless(setup);
  tolerance.clock_drift_ppm = 100'000;
  tolerance.clock_error = 24h;
  // Only its shard can answer for a key.
  if (is_write_behind(setup)) tolerance.vital = setup.servers;
  return tolerance;
}

class KeyValueWorkload final : public Workload {
 public:
  explicit KeyValueWorkload(std::unique_ptr<Workload> inner) : inner_(std::move(inner)) {}

  Operation next(uint64_t number) override {
    Operation operation = inner_->next(number);
    return operation.function == kCas ? Operation::get(std::move(operation.key)) : operation;
  }
  bool follows_at_once(uint64_t number) const override { return inner_->follows_at_once(number); }

 private:
  std::unique_ptr<Workload> inner_;
};

enum class When : uint8_t { kAlways, kSynchronous, kWriteBehind };

CheckSpec check(const char* name, const char* promise, Evidence evidence, When when,
                std::unique_ptr<Checker> (*make)(const Context&)) {
  return {name, promise, evidence, [when, make](const Setup& setup) -> std::unique_ptr<Checker> {
            if (when == (is_write_behind(setup) ? When::kSynchronous : When::kWriteBehind)) {
              return nullptr;
            }
            return make({setup.views->get<backing::StoreHistory>(),
                         setup.views->get<Timeline>(setup.servers), options_of(setup)});
          }};
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> all{
      check("NoMixUp", "K8: a get returns a value that the store has held for that key",
            Evidence::kWorld, When::kSynchronous, make_no_mix_up),
      check("DeletedStaysDeleted", "K7: a deleted value is not read after max_staleness_ms",
            Evidence::kWorld, When::kSynchronous, make_deleted_stays_deleted),
      check("BoundedStaleness", "K1: a replaced value is not read after max_staleness_ms",
            Evidence::kWorld, When::kSynchronous, make_bounded_staleness),
      check("ReadYourWrites", "K3: a client reads its last write, or a later one", Evidence::kWorld,
            When::kSynchronous, make_read_your_writes),
      check("MonotonicReads", "K4: a client never reads an older version after a newer one",
            Evidence::kWorld, When::kSynchronous, make_monotonic_reads),
      check("ClientStaleness", "K1 by the clients' history alone, where its values are unique",
            Evidence::kClients, When::kSynchronous, make_client_staleness),
      check("Linearizable", "with write-behind, the shards behave like one store",
            Evidence::kClients, When::kWriteBehind, make_write_behind_linearizable),
      check("NothingStaysStale", "K2: an entry that is out of date will still be invalidated",
            Evidence::kWorld, When::kAlways, make_nothing_stays_stale),
      check("HitsFollowLog",
            "a shard serves entries only within max_staleness_ms of reading its log",
            Evidence::kWorld, When::kAlways, make_hits_follow_log),
      check("SingleFlight", "K5: a key has one lease at a time, and only that lease fills it",
            Evidence::kWorld, When::kAlways, make_single_flight),
      check("WritesStored", "K6: each acknowledged write is stored, once and in order",
            Evidence::kWorld, When::kAlways, make_writes_stored),
      check("ExpiryAndEviction",
            "entries expire after ttl_ms; a full shard evicts the least recent", Evidence::kWorld,
            When::kAlways, make_expiry_and_eviction),
      check("WritesInvalidate",
            "a write notifies its shard, which drops or replaces the entry at once",
            Evidence::kWorld, When::kSynchronous, make_writes_invalidate),
      check("LoadsAreCached",
            "a loaded row is cached and served, and readers wait only for a live lease",
            Evidence::kWorld, When::kAlways, make_loads_are_cached),
      standard_check("Progress")};
  add_assumption(all, Assumption::kClocksAgree,
                 {"BoundedStaleness", "ClientStaleness", "DeletedStaysDeleted", "HitsFollowLog",
                  "SingleFlight", "ExpiryAndEviction", "LoadsAreCached"});
  add_assumption(all, Assumption::kServersUp, {"Progress"});
  add_assumption(all, Assumption::kDisksKeep, {"Progress"});
  return all;
}

std::vector<ProbeSpec> probes() {
  return {{"cache.hit", "a get was answered by a shard"},
          {"cache.miss", "a front loaded a key under a lease"},
          {"cache.waited_for_lease", "a front waited for another one that loads the key"},
          {"cache.bypassed", "a front read the store because the shard was silent or behind"},
          {"cache.duplicate_write", "the log recognised a write that it had committed before"},
          {"cache.buffer_full", "a shard refused a write because its buffer was full"}};
}

// A client waits for five timeouts, in which its server makes several calls to the store.
std::optional<Objection> unmet_timing(const Setup& setup) {
  const auto& options = setup.options_as<wire::Options>();
  return first_unfit_timeout(setup, {{.option = "timeout_ms",
                                      .value_ms = options.timeout_ms(),
                                      .round_trips = 3,
                                      .syncs = 2,
                                      .expiries = 5}});
}

}  // namespace

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "cache", .summary = "sharded cache with leases, in front of any store"};
  spec.ends_by_progress = true;
  spec.unmet_timing = unmet_timing;
  declare_options<wire::Options, option_specs>(spec);
  spec.objects_to = [](const Setup& setup) { return backing::objection_to_store(setup, "cache"); };
  spec.workloads = {"key_value", "lookup"};
  spec.own_workloads = {{.name = "key_value",
                         .meaning = "get, put and delete on a few keys; two thirds are gets",
                         .make = [](Env& env, const Setup& setup, uint64_t) {
                           return std::make_unique<KeyValueWorkload>(
                               backing::register_workload(env, setup));
                         }}};
  spec.survives = survives;
  spec.make_process = [](Env& env, const Setup& setup) {
    const Rules rules(find_planted(mutants(), setup.mutant).value_or(Mutant::kNone));
    return std::make_unique<Server>(env, setup, rules);
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    return make_client(env, setup.servers, 5ms * options_of(setup).timeout_ms());
  };
  spec.checks = checks();
  spec.guarantees = {
      {Guarantee::kCoherence, {"NothingStaysStale"}, ""},
      {Guarantee::kIsolation, {"ReadYourWrites", "MonotonicReads", "Linearizable"}, ""},
      {Guarantee::kDurability, {"WritesStored"}, ""}};
  spec.weaknesses = {
      {std::string(kBufferLost),
       "write-behind loses the writes in a shard's buffer at a crash",
       {}},
      {std::string(kStoreLostWrite), "a write that the store loses is lost to the cache too", {}}};
  spec.mutants = mutant_specs(mutants());
  spec.probes = probes();
  spec.content = content;
  spec.caption = caption;
  return spec;
}

}  // namespace seedbed::cache
