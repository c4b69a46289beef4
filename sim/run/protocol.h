// ProtocolSpec: everything the testbed needs to know about a protocol, in one value. This is the
// interface between protocols and the rest: they arrive here as data, and sim/ never includes them.
//
//   ProtocolSpec spec{.name = "cell", .summary = "keeps values", .workloads = {"register"}};
//   spec.survives = [](const Setup&) { return Tolerance{}; };         // no server may be down
//   spec.make_process = [](Env& env, const Setup&) { return std::make_unique<Cell>(env); };
//   spec.make_client = [](Env& env, const Setup&) { return std::make_unique<Asker>(env); };
//   spec.checks = {{"Linearizable", "...", Evidence::kClients, [](const Setup&) { return ...; }}};
//
// What is missing, or cannot be meant, is said when a scenario of it is loaded (mistakes.h).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "sim/check/checker.h"
#include "sim/check/shared_views.h"
#include "sim/fault/assumption.h"
#include "sim/fault/tolerance.h"
#include "sim/workload/client.h"
#include "sim/workload/workload.h"
#include "sim/world/outside_client.h"
#include "sim/world/process.h"

namespace seedbed {

struct ClientPlan;      // sim/workload/client_process.h
struct ClientProgress;  // sim/workload/client_process.h
struct Component;       // sim/run/components/components.h
struct FaultInfo;
struct ProtocolSpec;
namespace run {
class Scenario;  // sim/run/scenario.proto
}

// What a process, client or check is made for.
struct Setup {
  std::vector<NodeId> servers;
  std::vector<NodeId> clients;
  const google::protobuf::Message* options = nullptr;  // of the spec's type; never null
  std::string_view mutant;                             // empty: the correct protocol
  std::string_view workload;                           // its kind
  std::string_view start_version;                      // of the servers; empty: the present one
  Duration liveness_bound{};                           // progress is due that long after healing
  // What the checks made for this setup derive together.
  std::shared_ptr<SharedViews> views = std::make_shared<SharedViews>();
  std::vector<NodeId> services = {};        // in the order of WorkloadSpec::services
  const run::Scenario* scenario = nullptr;  // all that it says; null outside of runs
  // In a scenario with components, all of them. For a component, those that it uses.
  std::vector<std::shared_ptr<const Component>> components = {};
  // After healing, the system may answer no client for this long. Zero if `liveness_bound` binds
  // each client, however long the queue before it is.
  Duration patience{};
  Duration longer_periods{};  // by how much the options exceed their default times

  // The options as their own type.
  template <class T>
  const T& options_as() const {
    return dynamic_cast<const T&>(*options);
  }
};

// A planted bug that once was a real one.
struct MutantSpec {
  std::string name;       // "raft.b01-commit-old-term"
  std::string wrong;      // what it does, in a sentence
  std::string caught_by;  // the check that names it
  std::string reference;  // where it happened
};

// The rows of a protocol's own table of mutants, whose columns have these names.
template <class Rows>
std::vector<MutantSpec> mutant_specs(const Rows& rows) {
  std::vector<MutantSpec> specs;
  for (const auto& row : rows) {
    specs.push_back({.name = std::string(row.name),
                     .wrong = std::string(row.what),
                     .caught_by = std::string(row.caught_by),
                     .reference = std::string(row.reference)});
  }
  return specs;
}

// What a check goes by, and so who could have noticed that a promise broke.
enum class Evidence : uint8_t {
  kClients,  // what clients can see: their histories and sessions, operations that never end
  kWorld,    // what only the world shows: disks, deliveries, what processes say of themselves
};
std::string_view to_string(Evidence evidence);  // "clients", "world"

// A promise, and how to make the checker that holds a run against it.
struct CheckSpec {
  std::string name;
  std::string promise;  // in a sentence
  Evidence evidence{};
  // nullptr: this setup does not ask for it.
  std::function<std::unique_ptr<Checker>(const Setup& setup)> make;
  // What the promise rests on: from the moment on that one of these breaks, it is not held against
  // the protocol.
  std::vector<Assumption> assumes;
};

// What every run is asked.
enum class Guarantee : uint8_t {
  kCoherence,   // does what replicas hold of one state fit together?
  kIsolation,   // do operations that run at the same time disturb each other?
  kDurability,  // is what was confirmed kept?
};
std::string_view to_string(Guarantee guarantee);  // "coherence"

// Which checks ask for it, and where none of them is run, why it does not apply there.
struct GuaranteeSpec {
  Guarantee guarantee{};
  std::vector<std::string> checks;
  std::string otherwise;  // a sentence; empty: one of them is in every run
};

// An earlier version of a protocol's code, which may still be running on some servers.
struct VersionSpec {
  std::string name;         // "1"
  std::string differences;  // from the next one, in a sentence
  std::function<std::unique_ptr<Process>(Env& env, const Setup& setup)> make_process;
};

// A weakness that is documented: what the protocol cannot do, and what excuses it then.
struct WeaknessSpec {
  std::string id;       // "RAFT-A1"; the probe of that name counts the runs in which it showed
  std::string meaning;  // in a sentence
  // Broken promises that rest on this assumption are excused under this id. None: a check
  // recognises the weakness by itself (Checker::excuse_by).
  std::optional<Assumption> assumption;
};

struct ProbeSpec {
  std::string name;
  std::string meaning;
  bool qualifies_verdict = false;  // where it is reached, reports say so right below the verdict
};

// A timer or a recovery that continues work which has stopped. Reports of no progress name it, and
// say whether it has acted.
struct ContinuationSpec {
  std::string check;      // that fails if the work stays undone
  std::string mechanism;  // "the inquiry timer of a participant (options.inquire_after_ms)"
  std::string message;    // that it sends, as diagrams call it: "Inquire"
};

// A machine beside the servers that they can ask, such as a database. It neither crashes nor is cut
// off; its messages can be lost like all others.
struct ServiceSpec {
  std::string name;  // "lin-kv"
  std::function<std::unique_ptr<Process>(Env& env, const Setup& setup)> make_process;
};

// A workload that a protocol brings along, beside those of sim/workload/workload.h.
struct WorkloadSpec {
  std::string name;
  std::string meaning;
  // For one client, whose operations beyond the first `operations` are its final ones.
  std::function<std::unique_ptr<Workload>(Env& env, const Setup& setup, uint64_t operations)> make;
  std::vector<ServiceSpec> services;
  // Final operations read what the servers have come to: there is at least one for each server, and
  // they begin when half of the time for progress has passed.
  bool ends_with_reads = false;
};

// What a protocol finds impossible in a scenario.
struct Objection {
  std::string field;  // "options.consistency"
  std::string what;   // in a sentence
};

// One field of a protocol's options. Validation, `--set`, `seedbed list options` and a scenario's
// `draw` all use this declaration. The values of a bool or an enum come from its type.
struct OptionSpec {
  std::string name;     // "checkpoint_every"
  std::string meaning;  // in a phrase, with the unit
  int64_t min = 0;      // the legal values of a whole number, both ends included
  int64_t max = 0;
  // A number, bool, enum or string literal; none: the field stays unset. The built-in systems make
  // ProtocolSpec::default_options from these values. A run reads only that message.
  std::variant<std::monostate, int64_t, std::string_view> default_value = {};
};

// Something that goes on for a while: a transaction is in doubt, a server waits for a leader.
struct Span {
  std::string_view what;
  Time begin{};
  Time end{};
  bool over = true;  // false: it still went on when the run ended
};

// A component of a scenario, and the protocol that it runs.
struct ComponentSpec {
  std::string name;
  const ProtocolSpec* protocol = nullptr;
  std::vector<std::string> uses;  // by their names
};

// The part that one client has in a run. `plan` and `progress` outlive all its incarnations.
struct ClientTask {
  const ClientPlan& plan;
  ClientProgress& progress;
  std::function<void()> finished;  // to call after its last operation
};

struct ProtocolSpec {
  std::string name;
  std::string summary;
  // The type of the options, and defaults; null: it has no options.
  const google::protobuf::Message* default_options = nullptr;
  std::vector<std::string> workloads;  // kinds that its clients understand
  // Which faults it promises to survive, with these servers and options.
  std::function<Tolerance(const Setup& setup)> survives;
  std::function<std::unique_ptr<Process>(Env& env, const Setup& setup)> make_process;
  std::vector<VersionSpec> earlier;  // than that of make_process, oldest first
  std::function<std::unique_ptr<Client>(Env& env, const Setup& setup)> make_client;
  std::vector<CheckSpec> checks;
  std::vector<MutantSpec> mutants;
  std::vector<ProbeSpec> probes;
  std::vector<WeaknessSpec> weaknesses;
  // Derives probes from the events of a run ("leader crashed between append and sync"); may be
  // empty.
  std::function<std::unique_ptr<EventSink>(const Setup& setup,
                                           std::function<void(std::string_view probe)> reached)>
      make_coverage;
  // Tells of spans as they end, and of the others at the end of the run, for those who measure
  // (sim/explore/measure.h); may be empty.
  std::function<std::unique_ptr<EventSink>(const Setup& setup,
                                           std::function<void(const Span& span)> went_on)>
      make_spans;
  // What its processes do at an operator's word (Process::operate); faults of that name give them.
  std::vector<std::string> orders;
  // Whether a probe event says that its speaker leads from now on (true) or no longer (false), for
  // faults that look for the leader; empty: nobody leads.
  std::function<std::optional<bool>(const TraceEvent& event)> leads;
  // What a server is there for, where they are not all alike ("database"); empty: they are.
  std::function<std::string(const Setup& setup, NodeId server)> part;
  // Says in a word what a probe event means, for diagrams ("LEADER t3"); empty: nothing to show.
  std::function<std::string(const TraceEvent& event)> caption;
  // The same with a memory of its own, made anew for each run and shown all messages and probes in
  // their order: it may compare what a server says with what it was told. If the two do not fit,
  // its text begins with '!', and reports take that for the moment of the mistake. It goes before
  // `caption`.
  std::function<std::function<std::string(const TraceEvent& event)>()> make_caption;
  // Says in a few words what is in a message, which a `send` event carries ("a4=36", "YES"), or in
  // a write, of which a `durable` event has the bytes; empty: the name is enough.
  std::function<std::string(const TraceEvent& event)> content;
  std::vector<GuaranteeSpec> guarantees;    // one for each Guarantee, in its order
  std::vector<WorkloadSpec> own_workloads;  // they are named in `workloads`, too
  // Asked when a scenario is loaded or changed; may be empty.
  std::function<std::optional<Objection>(const Setup& setup)> objects_to;
  // What to call the message of a `send` or `receive` event; empty: by its type.
  std::function<std::string(const TraceEvent& event)> message_name;
  // Its servers run the scenario's `command`. They own child processes, which only destructors can
  // end, so its runs have no arena.
  bool runs_commands = false;
  // The fields of `default_options`. A number that is not declared may have any value. Rules that
  // involve several fields belong in `objects_to`.
  std::vector<OptionSpec> options;
  // True if removing `server` from `setup.servers` would change the role of another server, or
  // leave a role without one. The shrinker keeps such a server. May be empty.
  std::function<bool(const Setup& setup, NodeId server)> needs_server;
  // Set only in the protocol that Seedbed makes for a scenario with components.
  std::vector<ComponentSpec> components;
  // On a real machine: serves one connection of a client that speaks another wire protocol, such
  // as RESP. Runs on a fiber of the server; the connection closes when it returns. May be empty.
  std::function<void(Env& env, const Setup& setup, OutsideClient& client)> serve_outside_client;
  // For scenarios with roles: the process of a client that is a program, and the services of a
  // scenario without a built-in workload. A protocol without that function refuses roles.
  std::function<std::unique_ptr<Process>(Env& env, const Setup& setup, const ClientTask& task)>
      make_client_program;
  std::vector<ServiceSpec> services_of_roles;
  // With `runs_commands`: the programs have their own sockets and files, and snapshots.
  bool runs_real_servers = false;
  // After the faults, a run goes on for as long as its outstanding work shrinks, also if the
  // scenario binds each client's first answer with limits.progress_ms.
  bool ends_by_progress = false;
  // Names a timeout that the design needs to be longer than the scenario's network or disks allow.
  // Such a scenario runs, but missing progress is then a broken assumption. May be empty.
  std::function<std::optional<Objection>(const Setup& setup)> unmet_timing = {};
  // Its bound on the difference between clocks follows from the deadlines of the run. If clocks
  // drift, they therefore stop drifting when a run outlasts its default deadline.
  bool clock_bound_needs_deadlines = false;
  std::vector<ContinuationSpec> continuations = {};
  // The servers to which Client::ask_first() can direct that operation. If it is empty or returns
  // none, a user of `play` cannot send the operation.
  std::function<std::vector<NodeId>(const Setup& setup, const Operation& operation)> entry_servers =
      {};
  // Its code changes no global or static variable, so Seedbed need not look for that after each
  // run. all_protocols() sets it.
  bool has_no_globals = false;
};

// Its default options; an empty message if it has none.
const google::protobuf::Message& options_of(const ProtocolSpec& protocol);

// The component that has the check, probe or mutant of that qualified name; else nullptr.
const ComponentSpec* component_of(const ProtocolSpec& protocol, std::string_view name);

// The workload of that name, if the protocol brings it along; else nullptr.
const WorkloadSpec* own_workload(const ProtocolSpec& protocol, std::string_view name);

// The protocol with only the checks of that evidence. Its runs are the same, but may settle longer.
ProtocolSpec judged_by(Evidence evidence, ProtocolSpec protocol);

// Whether a fault can do anything to that protocol's processes.
bool understands(const ProtocolSpec& protocol, const FaultInfo& fault);

}  // namespace seedbed
