// broadcast and g-set: half of the operations add the next integer, and the others read all.
#include "protocols/maelstrom/harness/set_check.h"
#include "protocols/maelstrom/harness/workload.h"

namespace seedbed::maelstrom::harness {
namespace {

class SetWorkload final : public Workload {
 public:
  struct Names {
    const char* add;
    const char* element;
    const char* elements;
  };

  SetWorkload(const Traits& traits, const Names& names) : Workload(traits), names_(names) {}

  Op next(Env& env, size_t /*thread*/) override {
    if (draw_below(env, 2) == 0) return {.f = "read"};
    return {.f = names_.add, .value = next_element_++};
  }

  Json invoke(RpcClient& client, const Op& op) override {
    if (op.f == "read") return std::move(client.call("read")[names_.elements]);
    client.call(names_.add, {{names_.element, op.value}});
    return op.value;
  }

  Analysis check(const Ops& ops) const override { return check_set(ops); }

 private:
  Names names_;
  uint64_t next_element_ = 0;
};

}  // namespace

std::unique_ptr<Workload> make_broadcast(const Settings& /*settings*/) {
  return std::make_unique<SetWorkload>(
      Workload::Traits{.has_final_reads = true, .idempotent = "read"},
      SetWorkload::Names{"broadcast", "message", "messages"});
}

std::unique_ptr<Workload> make_g_set(const Settings& /*settings*/) {
  return std::make_unique<SetWorkload>(
      Workload::Traits{.has_final_reads = true, .trusts_errors = false},
      SetWorkload::Names{"add", "element", "value"});
}

}  // namespace seedbed::maelstrom::harness
