// ProgramRules: the behaviours of the supervisor that have changed between releases. A recorded run
// names its set in `options.supervision.rules`, and replays under that set forever.
//
//   if (kernel.options.rules.has_mincore) ...
//
// A change in how programs run gets a field here that is false in all released sets, and true in a
// new one. sim/programs/plan/rules_of.h maps the stored names to the sets.
#pragma once

#include <cstdint>

namespace seedbed {

struct ProgramRules {
  uint8_t number = 0;  // of the set, for the keys of caches

  // --- Time and scheduling ---
  bool charges_for_work = false;     // computing takes virtual time, and ends a thread's turn
  bool favours_compilers = false;    // a runtime's compiler threads run first
  bool has_socket_alarms = false;    // a thread that waits for sockets has a SocketAlarm
  bool continues_transfers = false;  // waiting threads are tried again while bytes still move

  // --- The machine ---
  bool has_virtual_processor = false;  // for cpuid, xgetbv and the auxiliary vector
  bool places_mappings = false;        // Seedbed chooses their addresses instead of Linux
  bool has_urgent_data = false;        // of TCP
  bool has_mincore = false;
  bool charges_for_unix_datagrams = false;  // each takes more of its buffer than its bytes
  bool has_asynchronous_io = false;         // io_setup(2) and its family
  bool defers_direct_io = false;            // its requests complete after io_submit(2) returns
  bool knows_names_in_proc = false;  // a name that no Linux has is absent, and not unsupported
  bool hides_landlock = false;       // its absence is not reported as an unsupported call

  // --- Stalls ---
  bool stalls_begin_with_faults = false;  // at faults.begin_ms, if the scenario sets it
  bool stalls_await_concurrency = false;  // none come while Go initialises its packages
  bool stalls_await_go_test = false;    // none come in Go's test runner, or before it starts a test
  bool stalls_at_go_handovers = false;  // but some come after that runner has woken a goroutine
  bool stalls_java = false;
  int newest_python = 14;  // the minor version up to which frames are read
  bool names_unread_python = false;
  bool reads_script_frames = false;      // reports have the frames and limits of Java and Python
  bool names_users_lines_first = false;  // a stall in any library is located by the user's code
  bool joins_stalls = false;  // in some runs, a thread that reaches a stalled one waits with it
  bool paces_polls_in_stalls = false;   // min_sleep_us returns in the course of a long stall
  bool paces_retries_of_spins = false;  // a loop that stays parked is retried less and less often

  // --- Limits and checks ---
  bool limits_output = false;  // short log lines have a least cost, and endless printing is a flood
  bool reports_certificates = false;
  bool judges_http_replies = false;  // a refusal has no effect; the trial learns the usual shapes
  bool keeps_notes_of_leaders = false;  // also in a log that is full
  bool looks_again = false;             // at a final state that may only be late

  // --- Containers ---
  bool has_mount_points = false;  // they are listed and busy, and no rename crosses them
  // /data is an ordinary folder, /etc/hosts is a file, and a new volume belongs to root.
  bool has_files_of_docker = false;
  bool has_process_one = false;  // the main process of a container has the id 1
  bool keeps_jobs_finished = false;
  // A start after another container takes time, and the set-up waits for one with ports.
  bool paces_starts = false;
  bool explains_exits = false;  // also those that a restart policy hides
  // No program runs from a tmpfs unless it has the option `exec`, and /dev/shm has a size.
  bool has_tmpfs_of_docker = false;
  bool ignores_as_docker = false;  // in .dockerignore, `**` also matches inside a name

  // --- Faults and their aftermath ---
  bool cuts_replies = false;    // the beginning of a long reply may arrive before the rest is lost
  bool spaces_queries = false;  // a query that finds rows is repeated only a few times
  bool cuts_power_of_stopped = false;      // a power_loss strikes even if no server runs
  bool protects_each_first_start = false;  // durable_first_start also covers roles without `ready`

  // --- Loading ---
  bool has_defaults_of_system = false;  // the loader's defaults do not depend on the clients
  bool spreads_writes_of_kit = false;   // the kit's clients divide all servers among them
};

// Up to release 0.4.0.
inline constexpr ProgramRules kFirstRules{.number = 1};

// Of release 0.5.0.
inline constexpr ProgramRules kSecondRules{.number = 2,
                                           .charges_for_work = true,
                                           .favours_compilers = true,
                                           .has_socket_alarms = true,
                                           .continues_transfers = true,
                                           .has_virtual_processor = true,
                                           .places_mappings = true,
                                           .has_urgent_data = true,
                                           .has_mincore = true,
                                           .hides_landlock = true,
                                           .stalls_begin_with_faults = true,
                                           .stalls_await_concurrency = true,
                                           .stalls_java = true,
                                           .reads_script_frames = true,
                                           .limits_output = true,
                                           .reports_certificates = true,
                                           .looks_again = true};

// Of release 0.6.0.
inline constexpr ProgramRules kThirdRules = [] {
  ProgramRules rules = kSecondRules;
  rules.number = 3;
  rules.has_mount_points = true;
  rules.has_files_of_docker = true;
  rules.has_process_one = true;
  rules.keeps_jobs_finished = true;
  rules.paces_starts = true;
  rules.explains_exits = true;
  rules.cuts_replies = true;
  rules.spaces_queries = true;
  rules.cuts_power_of_stopped = true;
  rules.has_asynchronous_io = true;
  rules.charges_for_unix_datagrams = true;
  rules.knows_names_in_proc = true;
  rules.stalls_await_go_test = true;
  rules.newest_python = 15;
  rules.names_unread_python = true;
  return rules;
}();

// Since release 0.7.0.
inline constexpr ProgramRules kFourthRules = [] {
  ProgramRules rules = kThirdRules;
  rules.number = 4;
  rules.defers_direct_io = true;
  rules.has_tmpfs_of_docker = true;
  rules.ignores_as_docker = true;
  rules.protects_each_first_start = true;
  rules.judges_http_replies = true;
  rules.has_defaults_of_system = true;
  rules.keeps_notes_of_leaders = true;
  rules.spreads_writes_of_kit = true;
  rules.joins_stalls = true;
  rules.stalls_at_go_handovers = true;
  rules.names_users_lines_first = true;
  rules.paces_polls_in_stalls = true;
  rules.paces_retries_of_spins = true;
  return rules;
}();

}  // namespace seedbed
