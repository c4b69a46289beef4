// Workload: the generator, client and checker of one of Maelstrom's workloads, with Maelstrom's own
// operations and rules. The workloads of scenarios (workloads/kind.h) send the same requests, but
// judge by what the simulator saw.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/maelstrom/harness/ops.h"
#include "protocols/maelstrom/harness/rpc_client.h"
#include "protocols/maelstrom/harness/settings.h"

namespace seedbed::maelstrom::harness {

// In ascending order of weight.
enum class Validity { kValid, kUnknown, kInvalid };
Edn to_edn(Validity validity);

// What one checker has found.
struct Analysis {
  Validity validity = Validity::kValid;
  Edn details = Edn::map();           // its part of results.edn, but for :valid?
  std::vector<std::string> findings;  // sentences that say why the history is not valid
  std::vector<std::string> notes;     // sentences about flaws that Maelstrom tolerates

  // Adds a finding, and lowers the validity to at least `found`.
  void find(Validity found, std::string finding);
};

// Maps 0, 0.5, 0.95, 0.99 and 1 to the quantiles of `values`, which must not be empty.
Edn quantiles(std::vector<int64_t> values);

// A number below `bound` for a generator.
uint64_t draw_below(Env& env, uint64_t bound);
// The time to the next event of a generator: uniform up to twice `mean`.
Duration draw_gap(Env& env, Duration mean);

class Workload {
 public:
  struct Traits {
    bool has_final_reads = false;
    // A client keeps its name and memory after an operation of unknown outcome.
    bool reuses_clients = false;
    // If false, even a definite error leaves the outcome unknown.
    bool trusts_errors = true;
    // The function that changes nothing, so that a timeout counts as a failure.
    std::string_view idempotent;
  };
  // Blocks. Performs an operation on one thread, and returns its completion.
  using Perform = std::function<Op(Op invocation)>;

  explicit Workload(const Traits& traits) : traits_(traits) {}
  virtual ~Workload() = default;
  const Traits& traits() const { return traits_; }

  // The next operation, which goes to `thread`.
  virtual Op next(Env& env, size_t thread) = 0;
  // Blocks. Sends the requests of `op`, and returns the value of its completion. Throws RpcFailure.
  virtual Json invoke(RpcClient& client, const Op& op) = 0;
  virtual void on_completion(size_t /*thread*/, const Op& /*completion*/) {}
  // Blocks. The final reads of one thread, if the workload has them.
  virtual void read_finally(Env& env, const Perform& perform);
  virtual Analysis check(const Ops& ops) const = 0;

 private:
  Traits traits_;
};

std::vector<std::string> workload_names();
// `name` must be one of workload_names(), and `settings` must outlive the workload.
std::unique_ptr<Workload> make_test_workload(std::string_view name, const Settings& settings);

std::unique_ptr<Workload> make_echo(const Settings& settings);
std::unique_ptr<Workload> make_unique_ids(const Settings& settings);
std::unique_ptr<Workload> make_broadcast(const Settings& settings);
std::unique_ptr<Workload> make_g_set(const Settings& settings);
std::unique_ptr<Workload> make_g_counter(const Settings& settings);
std::unique_ptr<Workload> make_pn_counter(const Settings& settings);
std::unique_ptr<Workload> make_lin_kv(const Settings& settings);
std::unique_ptr<Workload> make_txn_list_append(const Settings& settings);
std::unique_ptr<Workload> make_txn_rw_register(const Settings& settings);
std::unique_ptr<Workload> make_kafka(const Settings& settings);

}  // namespace seedbed::maelstrom::harness
