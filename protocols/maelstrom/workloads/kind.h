// Kind: a workload for programs, with all that belongs to it: what clients ask, how they say it,
// what replies look like, and how it is judged. To add one: a file here, and a row in kinds().
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/maelstrom/checks/judge.h"
#include "protocols/maelstrom/client.h"
#include "sim/run/protocol.h"

namespace seedbed::maelstrom {

// What one operation is made from.
struct Draw {
  uint64_t client = 0;  // from 0
  uint64_t clients = 0;
  uint64_t number = 0;  // among the client's operations, from 1
  uint64_t keys = 0;
  uint64_t read_percent = 0;
  uint64_t bits = 0;

  uint64_t below(uint64_t bound) { return seedbed::below(bits = scramble(bits + 1), bound); }
  bool reads() { return below(100) < read_percent; }
  // From 1; no other operation of the run has the same.
  uint64_t unique() const { return (number - 1) * clients + client + 1; }
};

using Services = std::vector<std::pair<std::string, void (*)(Endpoint& service)>>;
// lin-kv, seq-kv, lww-kv and lin-tso.
Services standard_services();

struct Kind {
  std::string name;
  std::string meaning;
  Replies replies;
  Operation (*draw)(Draw& draw) = nullptr;
  Session::Ask ask = nullptr;
  std::vector<CheckSpec> checks;
  // What a single server would do, for the built-in node; null: there is none for this workload.
  Json (*serve)(const Json& request, Json& state) = nullptr;
  bool ends_with_reads = false;  // its final operations are kFinalRead
  bool retries = false;          // clients send a request again after a time-out
  std::string unordered;         // the field of replies that is a set
  Json (*briefing)(const Directory& directory, const wire::Options& options) = nullptr;
  Services services = standard_services();
};

const std::vector<Kind>& kinds();
// It must be one of them.
const Kind& kind_named(std::string_view name);
std::unique_ptr<Workload> make_workload(Env& client, const Setup& setup, uint64_t operations);

// Maelstrom's.
Kind echo_kind();
Kind unique_ids_kind();
Kind broadcast_kind();
Kind g_set_kind();
Kind g_counter_kind();
Kind pn_counter_kind();
Kind lin_kv_kind();
Kind txn_list_append_kind();
Kind txn_rw_register_kind();
Kind kafka_kind();
// Those of exercises.
Kind deposits_kind();
Kind or_set_kind();
Kind siblings_kind();
Kind sessions_kind();
Kind cache_kind();
Kind commit_kind();
Kind saga_kind();
Kind election_kind();

}  // namespace seedbed::maelstrom
