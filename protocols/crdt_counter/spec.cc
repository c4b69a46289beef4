#include "protocols/crdt_counter/spec.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "protocols/crdt_counter/client.h"
#include "protocols/crdt_counter/invariants.h"
#include "protocols/crdt_counter/invariants_accounts.h"
#include "protocols/crdt_counter/invariants_clients.h"
#include "protocols/crdt_counter/invariants_missing.h"
#include "protocols/crdt_counter/invariants_rights.h"
#include "protocols/crdt_counter/invariants_views.h"
#include "protocols/crdt_counter/replica.h"
#include "protocols/crdt_counter/words.h"
#include "protocols/parts/final_reads/client.h"
#include "protocols/parts/final_reads/invariants.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/availability.h"
#include "sim/check/replicas/coherence.h"
#include "sim/check/replicas/convergence.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"
#include "sim/run/plan/phases.h"
#include "sim/run/progress/timing.h"
#include "sim/run/recovery_check.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/standard_checks.h"

namespace seedbed::crdt_counter {
namespace {

constexpr std::string_view kB01 = "crdt_counter.b01-merge-by-sum";
constexpr std::string_view kB07 = "crdt_counter.b07-memory-only";
constexpr std::string_view kB14 = "crdt_counter.b14-count-twice";
constexpr std::string_view kB16 = "crdt_counter.b16-stale-confirmation";
constexpr std::string_view kHalfTransfer = "crdt_counter.half-transfer";
constexpr std::string_view kForgetsUnsaved = "crdt_counter.forgets-unsaved";
constexpr std::string_view kHoles = "crdt_counter.news-with-holes";
constexpr std::string_view kRightsTwice = "crdt_counter.bank-b06-rights-twice";
constexpr std::string_view kTrustsCache = "crdt_counter.trusts-page-cache";
constexpr std::string_view kForgetsRequests = "crdt_counter.forgets-requests";
constexpr std::string_view kGreaterWins = "crdt_counter.greater-value-wins";
constexpr std::string_view kForgetsAnswers = "crdt_counter.forgets-answers";
constexpr std::string_view kSkipsChangeFiles = "crdt_counter.skips-change-files";
constexpr std::string_view kLendsNothing = "crdt_counter.lends-nothing";
constexpr std::string_view kReadSkipsPeer = "crdt_counter.read-skips-peer";

std::vector<OptionSpec> option_specs() {
  return {
      {"gossip_interval_ms", "time between two rounds of gossip, in milliseconds", 1, 60'000, 50},
      {"connections", "gossip goes over an ordered connection to each peer"},
      {"escrow", "a replica spends only its own rights, so no account is overdrawn"},
      {"final_reads", "a client reads every replica at the end, and checks judge reads by updates"},
      {"max_whole_counters", "with more counters, a replica saves and gossips only changed ones", 0,
       1'000'000, 64},
      {"merged_reads", "a read of accounts merges the states of all replicas first, or fails"},
      {"lend_timeout_ms", "timeout of a request for escrow rights, in milliseconds", 1, 60'000, 60},
  };
}

const Options& default_options() { return default_options_of<Options, option_specs>(); }

std::unique_ptr<Process> make_replica(Env& env, const Setup& setup, Version version) {
  const auto& options = setup.options_as<Options>();
  return std::make_unique<Replica>(
      env,
      ReplicaOptions{.replicas = setup.servers,
                     .gossip_interval = std::chrono::milliseconds(options.gossip_interval_ms()),
                     .connections = options.connections(),
                     .version = version,
                     .accounts = setup.workload == "bank",
                     .escrow = options.escrow(),
                     .rules = Rules(mutant_from(setup.mutant)),
                     .max_whole_counters = static_cast<size_t>(options.max_whole_counters()),
                     .merged_reads = options.merged_reads(),
                     .lend_timeout = std::chrono::milliseconds(options.lend_timeout_ms())});
}

Reports reports_of(const Setup& setup) { return setup.views->get<ReportedStates>(); }

// For the checks of the final state.
void await_convergence(const Setup& setup) {
  const Duration interval = 1ms * setup.options_as<Options>().gossip_interval_ms();
  setup.views->get<MissingCounts>(setup.views.get(), setup.servers, interval);
}

bool has_escrow(const Setup& setup) { return setup.options_as<Options>().escrow(); }

// There is no excuse for them with escrow.
std::unique_ptr<Checker> overdrafts_excused(const Setup& setup, const MakeChecker& make) {
  return has_escrow(setup) ? make() : make_overdrafts_excused(make(), reports_of(setup));
}

std::unique_ptr<Checker> stale_reads_excused(const Setup& setup, const MakeChecker& make) {
  if (setup.options_as<Options>().merged_reads()) return make();
  return make_stale_reads_excused(make(), reports_of(setup));
}

std::vector<CheckSpec> checks_of_accounts() {
  return {
      {"CoveredByOwnView", "a replica withdraws only what its own view of the account covers",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (setup.workload != "bank") return nullptr;
         std::optional<Escrow> escrow;
         if (has_escrow(setup)) escrow.emplace(setup.servers);
         return std::make_unique<CoveredByOwnView>(std::move(escrow), reports_of(setup));
       }},
      standard_check("Conservation"),
      standard_check("NoNegative", overdrafts_excused),
      standard_check("Backing", overdrafts_excused),
      standard_check("PaidOnce", stale_reads_excused),
      {"RightsMove", "a replica that lacks rights asks for them, and one that has some gives some",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (setup.workload != "bank" || !has_escrow(setup)) return nullptr;
         return make_rights_move(setup.servers, reports_of(setup));
       }},
  };
}

std::vector<CheckSpec> checks_of_counters() {
  return {
      {"OwnEntriesAreGreatest",
       "no other replica has a newer version of a replica's own entries than the replica itself",
       Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<OwnEntriesAreGreatest>(reports_of(setup));
       }},
      {"OwnEntriesDurable", "a replica publishes its own entries only after they are durable",
       Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<OwnEntriesDurable>(setup.views->get<SavedStates>(),
                                                    reports_of(setup));
       }},
      {"RequestsRemembered",
       "a replica still recognises the requests that it answered after a crash", Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<RequestsRemembered>(setup.views->get<SavedStates>());
       }},
      {"Coherent",
       "the states of two replicas are always equal, ordered or concurrent, and come from known "
       "increments",
       Evidence::kWorld,
       [](const Setup& setup) {
         Coherence coherence{.sources_are_replicas = true};
         coherence.changed_views = std::bind_front(changed_views_of, reports_of(setup));
         coherence.in_words = source_in_words;
         // Accounts are changed several at a time, and so travel with all that their maker had
         // seen. Other counters do not wait for each other.
         coherence.causal = setup.workload == "bank";
         if (coherence.causal) {
           coherence.made = SavedViews(setup.views->get<SavedStates>());
         } else {
           coherence.merged = merged_of;
         }
         return std::make_unique<CoherenceChecker>("Coherent", std::move(coherence));
       }},
      {"NothingCountedTwice", "no increment is counted twice", Evidence::kWorld,
       [](const Setup& setup) { return std::make_unique<NothingCountedTwice>(reports_of(setup)); }},
      {"NoIncrementLost", "no acknowledged increment is lost", Evidence::kWorld,
       [](const Setup& setup) {
         return std::make_unique<NoIncrementLost>(setup.servers, reports_of(setup),
                                                  setup.views->get<SavedStates>());
       }},
      {"ReadsArePossible", "a read never returns more than clients have asked to add",
       Evidence::kClients, [](const Setup&) { return std::make_unique<ReadsArePossible>(); }},
      {"ReadsAreHeld", "a read returns a value that some replica had between call and return",
       Evidence::kWorld,
       [](const Setup& setup) { return std::make_unique<ReadsAreHeld>(reports_of(setup)); }},
      {"Converged", "once the faults are over, all replicas converge to the same value",
       Evidence::kWorld,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (setup.servers.size() < 2) return nullptr;
         await_convergence(setup);
         return std::make_unique<ConvergenceChecker>(
             "Converged", [reports = reports_of(setup)](const TraceEvent& event) {
               return reports->digest_in(event);
             });
       }},
  };
}

uint64_t request_number(const TraceEvent& event) {
  if (const auto* request = received_as<Increment::Request>(event)) return request->operation();
  if (const auto* request = received_as<Decrement::Request>(event)) return request->operation();
  if (const auto* request = received_as<Move::Request>(event)) return request->operation();
  return 0;
}

bool is_answer(const TraceEvent& event) {
  return payload_as<Increment::Response>(event) || payload_as<Decrement::Response>(event) ||
         payload_as<Move::Response>(event);
}

std::unique_ptr<Checker> available(const Setup& setup) {
  // A replica may ask each of the others for rights before it answers.
  const Duration borrowing =
      1ms * setup.options_as<Options>().lend_timeout_ms() * (std::ssize(setup.servers) - 1);
  return std::make_unique<AvailabilityChecker>(
      "Available",
      Availability{
          .replicas = setup.servers,
          .is_ready = [](const TraceEvent& probe) { return payload_as<StateReport>(probe); },
          .request_number = request_number,
          .is_answer = is_answer,
          .timeout = std::max(Availability().timeout, 2 * borrowing) + 20 * excess_delay(setup),
          .needs =
              is_about<StateReport, Increment::Request, Increment::Response, Decrement::Request,
                       Decrement::Response, Move::Request, Move::Response>});
}

std::optional<Objection> objection_to(const Setup& setup) {
  if (setup.workload == "bank" && setup.start_version == "1") {
    return Objection{.field = "start_version", .what = "version 1 cannot serve the workload bank"};
  }
  if (setup.scenario == nullptr || setup.servers.size() < 2) return std::nullopt;
  const int interval = setup.options_as<Options>().gossip_interval_ms();
  if (!setup.scenario->limits().has_settle_ms()) return std::nullopt;
  const int settle = setup.scenario->limits().settle_ms();
  if (interval <= std::max(settle, default_options().gossip_interval_ms())) return std::nullopt;
  return Objection{.field = "options.gossip_interval_ms",
                   .what = fmt::format("replicas that gossip every {} ms cannot converge within "
                                       "limits.settle_ms = {}",
                                       interval, settle)};
}

bool has_final_reads(const Setup& setup) {
  return setup.scenario != nullptr && setup.options_as<Options>().final_reads();
}

// These checks see from outside what earlier ones see in the replicas.
std::vector<CheckSpec> checks_of_clients() {
  return {
      {"ReadsIncludeUpdates",
       "a read includes the updates that its replica has acknowledged, and a final read all others",
       Evidence::kClients,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!has_final_reads(setup)) return nullptr;
         return std::make_unique<ReadsIncludeUpdates>(setup.servers, settle_time(*setup.scenario));
       }},
      {"FinalReadsAgree", "once the faults are over, clients read the same value at every replica",
       Evidence::kClients,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (!has_final_reads(setup) || setup.servers.size() < 2) return nullptr;
         await_convergence(setup);
         return std::make_unique<final_reads::FinalReadsAgree>(setup.servers,
                                                               settle_time(*setup.scenario));
       }},
      {"NoLocalOverdraft", "no replica overdraws an account by its own payments alone",
       Evidence::kClients,
       [](const Setup& setup) -> std::unique_ptr<Checker> {
         if (setup.workload != "bank") return nullptr;
         return std::make_unique<NoLocalOverdraft>(setup.servers);
       }},
  };
}

std::vector<CheckSpec> checks() {
  std::vector<CheckSpec> specs = join_checks({checks_of_counters(), checks_of_accounts()});
  specs.push_back({"Available",
                   "once the faults are over, every replica recovers and answers its requests",
                   Evidence::kWorld, available});
  specs.push_back(recovery_check());
  for (CheckSpec& spec : checks_of_clients()) specs.push_back(std::move(spec));
  // What a replica has counted, and for whom, it must find again. Whatever it has forgotten, it
  // comes to the same state as the others.
  for (CheckSpec& spec : specs) {
    if (spec.name != "Converged") spec.assumes.push_back(Assumption::kDisksKeep);
  }
  return specs;
}

std::vector<MutantSpec> mutants() {
  return {
      {std::string(kB01), "Entries are merged by sum instead of maximum.", "NothingCountedTwice",
       "Shapiro et al., INRIA RR-7506, 2011: merge must be idempotent"},
      {std::string(kB07), "Increments are acknowledged and gossiped before they are durable.",
       "OwnEntriesAreGreatest", "https://github.com/akka/akka-core/issues/22150"},
      {std::string(kB14), "A duplicated request is counted twice.", "NothingCountedTwice",
       "operations delivered twice to an operation-based counter"},
      {std::string(kB16), "Acknowledgements from before a peer's restart are still trusted.",
       "Converged", "Almeida, Shoker, Baquero, JPDC 2018, algorithm 2: confirmations are volatile"},
      {std::string(kHalfTransfer),
       "The debit and the credit of a transfer are two separate updates.", "Conservation",
       "a transfer that is two updates"},
      {std::string(kForgetsUnsaved),
       "Rights are spent again while their grant is being written to disk.", "CoveredByOwnView",
       "a balance that is checked against what was saved last"},
      {std::string(kHoles), "A delta is merged although the state that it builds on was lost.",
       "Conservation", "Almeida, Shoker, Baquero, JPDC 2018: intervals of deltas must join"},
      {std::string(kRightsTwice), "A duplicated grant of escrow rights is counted twice.",
       "NoNegative", "Balegas et al., SRDS 2015: rights are state, and merged as such"},
      {std::string(kTrustsCache), "Recovered state is served before it is synced.",
       "OwnEntriesDurable",
       "Pillai et al., OSDI 2014: a rename is durable when its directory was synced"},
      {std::string(kForgetsRequests), "Counts are saved without the ids of their requests.",
       "RequestsRemembered",
       "Helland, \"Idempotence Is Not a Medical Condition\", ACM Queue, 2012"},
      {std::string(kGreaterWins), "A counter with a smaller value is ignored as older.", "Coherent",
       "Shapiro et al., INRIA RR-7506, 2011: versions are ordered by entry, not by sum"},
      {std::string(kForgetsAnswers), "The last request of a client is saved without its answer.",
       "Recovered", "Ongaro: Consensus, 2014, section 6.3: a session stores the response"},
      {std::string(kSkipsChangeFiles),
       "Recovery reads the main file, but not the changes saved after it.", "OwnEntriesAreGreatest",
       "a checkpoint that is restored without its log"},
      {std::string(kLendsNothing), "A replica that is asked for escrow rights gives none.",
       "RightsMove", "Balegas et al., SRDS 2015: rights are transferred on demand"},
      {std::string(kReadSkipsPeer),
       "A merged read goes on without a replica that does not respond.", "PaidOnce",
       "a consistency level that is silently lowered after a timeout"},
  };
}

std::vector<ProbeSpec> probes() {
  return {
      {"crdt_counter.recovered", "a replica found its own entries on its disk"},
      {"crdt_counter.saved_several_at_once",
       "group commit: one disk write covered several requests"},
      {"crdt_counter.request_came_again", "a request arrived twice, or after a later one"},
      {"crdt_counter.connected_again", "a connection to another replica broke, and was replaced"},
      {"crdt_counter.stopped_for_disk", "a replica ended itself because its disk failed"},
      {"crdt_counter.told_only_news", "a delta was gossiped instead of the full state"},
      {"crdt_counter.heard_version_1", "a replica of version 2 heard from one of version 1"},
      {"crdt_counter.knew_others_at_start", "a replica found what it had learned on its disk"},
      {"crdt_counter.news_for_an_earlier_life",
       "a replica got a delta based on state from before its restart"},
      {"crdt_counter.borrowed", "a replica was granted escrow rights"},
      {"crdt_counter.saved_only_changes", "a replica with many counters wrote a change file"},
      {"crdt_counter.merged_read", "a replica merged the states of all others for a read"},
  };
}

// "k1=3 k2=-1", or "changed: k2=-1" for a partial report.
std::string caption(const TraceEvent& event) {
  const auto* report = payload_as<StateReport>(event);
  std::string text;
  if (report == nullptr) return text;
  if (report->partial() && report->counters_size() > 0) text = "changed:";
  for (const Counter& counter : report->counters()) {
    uint64_t value = 0;
    for (const Entry& entry : counter.entries()) value += entry.added() - entry.taken();
    if (!text.empty()) text += ' ';
    text.append(counter.key())
        .append("=")
        .append(fmt::format_int(static_cast<int64_t>(value)).c_str());
  }
  return text;
}

}  // namespace

Mutant mutant_from(std::string_view name) {
  if (name.empty()) return Mutant::kNone;
  if (name == kB01) return Mutant::kB01;
  if (name == kB07) return Mutant::kB07;
  if (name == kB14) return Mutant::kB14;
  if (name == kB16) return Mutant::kB16;
  if (name == kHalfTransfer) return Mutant::kHalfTransfer;
  if (name == kForgetsUnsaved) return Mutant::kForgetsUnsaved;
  if (name == kHoles) return Mutant::kHoles;
  if (name == kRightsTwice) return Mutant::kRightsTwice;
  if (name == kTrustsCache) return Mutant::kTrustsCache;
  if (name == kForgetsRequests) return Mutant::kForgetsRequests;
  if (name == kForgetsAnswers) return Mutant::kForgetsAnswers;
  if (name == kSkipsChangeFiles) return Mutant::kSkipsChangeFiles;
  if (name == kLendsNothing) return Mutant::kLendsNothing;
  if (name == kReadSkipsPeer) return Mutant::kReadSkipsPeer;
  CHECK(name == kGreaterWins);
  return Mutant::kGreaterWins;
}

ProtocolSpec spec() {
  ProtocolSpec spec{.name = "crdt_counter",
                    .summary = "replicated counters that merge without conflicts (CRDT)"};
  spec.ends_by_progress = true;
  declare_options<Options, option_specs>(spec);
  spec.objects_to = objection_to;
  spec.workloads = {"counter", "bank"};
  spec.survives = [](const Setup& setup) {
    const size_t servers = setup.servers.size();
    const bool needs_all = setup.options_as<Options>().merged_reads();
    return Tolerance{.servers_down = static_cast<uint32_t>(servers),
                     .servers_lost = static_cast<uint32_t>(needs_all ? 0 : servers - 1),
                     .survives_power_loss = true,
                     .clock_drift_ppm = 1'000'000};
  };
  spec.make_process = [](Env& env, const Setup& setup) {
    return make_replica(env, setup, Version::k2);
  };
  spec.earlier = {
      {"1", "gossip sends the full state, not deltas; only a replica's own entries are stored",
       [](Env& env, const Setup& setup) { return make_replica(env, setup, Version::k1); }}};
  spec.make_client = [](Env& env, const Setup& setup) -> std::unique_ptr<Client> {
    auto client = std::make_unique<CounterClient>(env, setup.servers);
    if (!has_final_reads(setup)) return client;
    return std::make_unique<final_reads::ScanningClient>(env, std::move(client));
  };
  spec.checks = checks();
  spec.guarantees = {
      {Guarantee::kCoherence, {"Coherent", "OwnEntriesAreGreatest", "Converged"}, ""},
      {Guarantee::kIsolation,
       {"Conservation", "NoNegative", "Backing", "PaidOnce"},
       "operations on a single counter commute, so there is nothing to isolate"},
      {Guarantee::kDurability, {"OwnEntriesDurable", "RequestsRemembered", "NoIncrementLost"}, ""}};
  spec.mutants = mutants();
  spec.probes = probes();
  spec.weaknesses = {
      {"CRDT-W3", "accounts are overdrawn by concurrent withdrawals on different replicas",
       std::nullopt},
      {"CRDT-W4", "a read misses a concurrent withdrawal on another replica", std::nullopt},
  };
  spec.caption = caption;
  spec.content = content;
  return spec;
}

}  // namespace seedbed::crdt_counter
