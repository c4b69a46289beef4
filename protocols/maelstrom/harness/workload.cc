#include "protocols/maelstrom/harness/workload.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sim/core/check.h"

namespace seedbed::maelstrom::harness {
namespace {

constexpr Site kGenerator("maelstrom.test.generator", ChoiceClass::kAmbient);
constexpr Site kGeneratorGap("maelstrom.test.gap", ChoiceClass::kAmbient);

using MakeWorkload = std::unique_ptr<Workload> (*)(const Settings& settings);
constexpr std::pair<std::string_view, MakeWorkload> kTestWorkloads[] = {
    {"broadcast", make_broadcast},
    {"echo", make_echo},
    {"g-counter", make_g_counter},
    {"g-set", make_g_set},
    {"kafka", make_kafka},
    {"lin-kv", make_lin_kv},
    {"pn-counter", make_pn_counter},
    {"txn-list-append", make_txn_list_append},
    {"txn-rw-register", make_txn_rw_register},
    {"unique-ids", make_unique_ids}};

}  // namespace

Edn to_edn(Validity validity) {
  return validity == Validity::kUnknown ? Edn::keyword("unknown")
                                        : Edn::boolean(validity == Validity::kValid);
}

void Analysis::find(Validity found, std::string finding) {
  validity = std::max(validity, found);
  findings.push_back(std::move(finding));
}

Edn quantiles(std::vector<int64_t> values) {
  std::sort(values.begin(), values.end());
  Edn map = Edn::map();
  for (const size_t percent : {0U, 50U, 95U, 99U, 100U}) {
    const int64_t value = values[std::min(values.size() * percent / 100, values.size() - 1)];
    map.with_key(percent % 100 == 0 ? Edn::number(percent / 100)
                                    : Edn::ratio(static_cast<double>(percent) / 100),
                 Edn::number(value));
  }
  return map;
}

uint64_t draw_below(Env& env, uint64_t bound) { return env.random(kGenerator, bound); }

Duration draw_gap(Env& env, Duration mean) {
  return Duration(env.random(kGeneratorGap, static_cast<uint64_t>(2 * mean.count()) + 1));
}

void Workload::read_finally(Env& /*env*/, const Perform& perform) {
  perform({.f = "read", .is_final = true});
}

std::vector<std::string> workload_names() {
  std::vector<std::string> names;
  for (const auto& [name, make] : kTestWorkloads) names.emplace_back(name);
  return names;
}

std::unique_ptr<Workload> make_test_workload(std::string_view name, const Settings& settings) {
  const auto* found = std::find_if(std::begin(kTestWorkloads), std::end(kTestWorkloads),
                                   [&](const auto& row) { return row.first == name; });
  CHECK(found != std::end(kTestWorkloads));
  return found->second(settings);
}

}  // namespace seedbed::maelstrom::harness
