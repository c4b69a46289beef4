// broadcast and g-set: half of the operations add the next integer, and the others read all.
#include "protocols/maelstrom/harness/set_check.h"
#include "protocols/maelstrom/harness/workload.h"
#include "protocols/maelstrom/requests.h"

namespace seedbed::maelstrom::harness {
namespace {

class SetWorkload final : public Workload {
 public:
  SetWorkload(const Traits& traits, const requests::SetNames& names)
      : Workload(traits), names_(names) {}

  Op next(Env& env, size_t /*thread*/) override {
    if (draw_below(env, 2) == 0) return {.f = "read"};
    return {.f = names_.add, .value = next_element_++};
  }

  Json invoke(RpcClient& client, const Op& op) override {
    if (op.f == "read") return client.result_of(requests::read_set(names_));
    client.call(requests::add_to_set(names_, op.value));
    return op.value;
  }

  Analysis check(const Ops& ops) const override { return check_set(ops); }

 private:
  requests::SetNames names_;
  uint64_t next_element_ = 0;
};

}  // namespace

std::unique_ptr<Workload> make_broadcast(const Settings& /*settings*/) {
  return std::make_unique<SetWorkload>(
      Workload::Traits{.has_final_reads = true, .idempotent = "read"}, requests::kBroadcast);
}

std::unique_ptr<Workload> make_g_set(const Settings& /*settings*/) {
  return std::make_unique<SetWorkload>(
      Workload::Traits{.has_final_reads = true, .trusts_errors = false}, requests::kGSet);
}

}  // namespace seedbed::maelstrom::harness
