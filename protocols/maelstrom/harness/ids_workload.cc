// unique-ids: no two acknowledgements may have the same id.
#include <fmt/format.h>

#include <map>

#include "protocols/maelstrom/harness/workload.h"
#include "protocols/maelstrom/requests.h"

namespace seedbed::maelstrom::harness {
namespace {

class IdsWorkload final : public Workload {
 public:
  IdsWorkload() : Workload({.reuses_clients = true}) {}

  Op next(Env& /*env*/, size_t /*thread*/) override { return {.f = "generate"}; }

  Json invoke(RpcClient& client, const Op& /*op*/) override {
    return client.result_of(requests::generate_id());
  }

  Analysis check(const Ops& ops) const override {
    constexpr size_t kShownDuplicates = 48;
    size_t attempted = 0;
    size_t acknowledged = 0;
    // By their text: Json would compare a large unsigned id with a signed or floating one wrongly.
    std::map<std::string, std::pair<const Json*, size_t>> counts;
    for (const Op& op : ops) {
      if (op.is_invocation()) ++attempted;
      if (!op.ok()) continue;
      ++acknowledged;
      ++counts.try_emplace(to_line(op.value), &op.value, 0).first->second.second;
    }
    Analysis analysis;
    size_t duplicated = 0;
    Edn shown = Edn::map();
    const Json* least = nullptr;
    const Json* greatest = nullptr;
    for (const auto& [text, seen] : counts) {
      const auto& [id, count] = seen;
      if (least == nullptr || *id < *least) least = id;
      if (greatest == nullptr || *greatest < *id) greatest = id;
      if (count == 1 || ++duplicated > kShownDuplicates) continue;
      shown.with_key(Edn::of(*id), Edn::number(count));
      if (duplicated == 1) {
        analysis.find(Validity::kInvalid,
                      fmt::format("the id {} was given out {} times", excerpt(*id), count));
      }
    }
    analysis.details.with("attempted-count", Edn::number(attempted))
        .with("acknowledged-count", Edn::number(acknowledged))
        .with("duplicated-count", Edn::number(duplicated))
        .with("duplicated", std::move(shown))
        .with("range", least == nullptr ? Edn() : Edn::of(Json::array({*least, *greatest})));
    return analysis;
  }
};

}  // namespace

std::unique_ptr<Workload> make_unique_ids(const Settings& /*settings*/) {
  return std::make_unique<IdsWorkload>();
}

}  // namespace seedbed::maelstrom::harness
