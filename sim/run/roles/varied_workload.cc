#include "sim/run/roles/varied_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <string>
#include <utility>

#include "sim/run/defaults.h"
#include "sim/run/draw.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed {
namespace {

// All draws belong to a variant with this assignment, so --set workload.vary=false removes them.
constexpr const char* kVaries = "workload.vary=true";
constexpr int64_t kDefaultMaxKeys = 64;
constexpr int64_t kDefaultMaxValueBytes = 2 << 20;
constexpr int64_t kMaxVariedClients = 100;
constexpr int64_t kMaxVariedTurns = 10'000'000;
constexpr int kPercentWithAllOperations = 33;

// Adds a draw of one of `values`, each of which is cut down to `limit`.
void add_draw_of(run::Variant& shape, const std::string& field,
                 std::initializer_list<int64_t> values, int64_t limit) {
  run::Draw& draw = *shape.add_draw();
  draw.set_field(field);
  for (const int64_t value : values) draw.add_value(fmt::to_string(std::min(value, limit)));
}

void vary_concurrency(run::Variant& shape, const run::Scenario& data) {
  for (const run::Role& role : data.role()) {
    // Checks may rely on a role that has exactly one node, such as the only writer.
    if (!role.client() || is_composer(data, role) || role.count() == 1) continue;
    const int64_t count = count_of(role);
    add_draw_of(shape, fmt::format("role[{}].count", role.name()),
                {1, (count + 1) / 2, count, count, count + 1, 2 * count},
                std::max(count, kMaxVariedClients));
  }
}

void vary_pace(run::Variant& shape, const run::Workload& written) {
  const int64_t turns = VALUE_OR_DEFAULT(written, operations);
  add_draw_of(shape, "workload.operations", {(turns + 1) / 2, turns, turns, 2 * turns},
              kMaxVariedTurns);
  if (!written.has_at_once_percent())
    add_draw_of(shape, "workload.at_once_percent", {0, 0, 50, 80, 90}, 100);
}

// Large values make a run slow, so few runs have them.
void vary_data(run::Variant& shape, const run::Workload& written) {
  const int64_t keys = written.has_keys() ? written.keys() : kDefaultMaxKeys;
  add_draw_of(shape, "workload.keys", {1, 2, 4, 8, (keys + 3) / 4, keys}, keys);
  const int64_t bytes =
      written.has_max_value_bytes() ? written.max_value_bytes() : kDefaultMaxValueBytes;
  add_draw_of(shape, "workload.max_value_bytes",
              {0, 0, 64, 256, 1024, 4096, 16384, 65536, bytes / 8, bytes}, bytes);
}

bool is_varied_workload(const run::Draw& draw) {
  return draw.variant_size() == 1 && draw.variant(0).set_size() == 1 &&
         draw.variant(0).set(0) == kVaries;
}

}  // namespace

void imply_varied_workload(run::Scenario& data) {
  if (!data.workload().vary() || !data.drawn().empty() ||
      std::any_of(data.draw().begin(), data.draw().end(), is_varied_workload))
    return;
  run::Draw all;
  run::Variant& shape = *all.add_variant();
  shape.add_set(kVaries);
  vary_concurrency(shape, data);
  vary_pace(shape, data.workload());
  vary_data(shape, data.workload());
  if (data.workload().omitted_operations() == 0) {
    run::Draw& subset = *shape.add_draw();
    subset.set_field(std::string(kOmittedOperationsField));
    subset.set_percent(100 - kPercentWithAllOperations);
  }
  add_first_draw(data, std::move(all));
}

std::optional<Objection> objection_to_varying(const run::Scenario& data) {
  const run::Workload& workload = data.workload();
  const std::string field(workload.vary()                      ? "workload.vary"
                          : workload.max_value_bytes() != 0    ? "workload.max_value_bytes"
                          : workload.omitted_operations() != 0 ? kOmittedOperationsField
                                                               : "");
  if (field.empty() || has_own_workload(data)) return std::nullopt;
  return Objection{field, field +
                              " needs roles, and no workload.kind: vary a built-in workload with "
                              "`draw` blocks (docs/reference/scenarios.md)"};
}

}  // namespace seedbed
