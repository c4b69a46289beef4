#include "sim/report/page/picture_slots.h"

#include <algorithm>
#include <utility>

#include "sim/report/payload_fields.h"

namespace seedbed {
namespace {

constexpr size_t kMaxShownRows = 24;
constexpr size_t kMaxShownFields = 64;
constexpr size_t kMaxShownRuns = 64;
constexpr size_t kMaxShownBytes = 8000;
constexpr int kMaxShownDepth = 8;

// In ASCII, which the page's table of strings stores unchanged.
std::string slot_json(const PageJson& value) { return value.dump(-1, ' ', true); }

bool is_list_of_terms(const PageJson& log) {
  return log.is_array() && std::all_of(log.begin(), log.end(), [](const PageJson& term) {
           return term.is_number_integer();
         });
}

// Returns [first index, last index, term] for each of the last runs of equal terms.
PageJson runs_of_terms(const PageJson& log) {
  PageJson runs = PageJson::array();
  for (size_t last = log.size(); last > 0 && runs.size() < kMaxShownRuns;) {
    size_t first = last;
    while (first > 1 && log[first - 2] == log[last - 1]) --first;
    runs.insert(runs.begin(), PageJson::array({first, last, log[last - 1]}));
    last = first - 1;
  }
  return runs;
}

}  // namespace

void PictureSlots::apply(const TraceEvent& event, const std::string& component,
                         std::string_view json, StateTable& table) {
  const auto is_shallow = [](int depth, PageJson::parse_event_t /*event*/, PageJson& /*value*/) {
    return depth <= kMaxShownDepth;
  };
  const PageJson state = PageJson::parse(json, is_shallow, false);
  if (!state.is_object()) return;
  for (const char* kind : {"transaction", "saga", "sequenced_transaction", "replicated_key"}) {
    if (state.contains(kind)) return update_row(event, component + kind, state[kind], state, table);
  }
  std::set<std::string>& fields = nodes_[event.node].fields;
  for (const auto& field : state.items()) {
    if (fields.size() == kMaxShownFields && !fields.contains(field.key())) continue;
    fields.insert(field.key());
    const bool is_log = field.key() == "log" && is_list_of_terms(field.value());
    const std::string value = slot_json(is_log ? runs_of_terms(field.value()) : field.value());
    table.set(event,
              {.section = StateSection::kProbe,
               .group = component + "state",
               .name = is_log ? "log_runs" : field.key()},
              abridged(value, kMaxShownBytes));
  }
}

// A new row replaces the finished row that changed least recently. Unfinished rows are replaced
// only if they fill half of the slots, so that a blocked transaction stays in the picture.
void PictureSlots::update_row(const TraceEvent& event, const std::string& group, const PageJson& id,
                              const PageJson& changes, StateTable& table) {
  std::vector<Row>& rows = nodes_[event.node].rows[group];
  const std::string key = slot_json(id);
  auto row = std::ranges::find(rows, key, &Row::id);
  PageJson fields = row == rows.end() ? PageJson{{"first_event", number(event.index)}}
                                      : PageJson::parse(row->json, nullptr, false);
  if (row == rows.end() && rows.size() < kMaxShownRows) {
    row = rows.emplace(rows.end());
  } else if (row == rows.end()) {
    const bool keeps_unfinished =
        2 * std::ranges::count(rows, true, &Row::has_outcome) > std::ssize(rows);
    row = std::ranges::min_element(rows, {}, [&](const Row& one) {
      return std::pair(keeps_unfinished && !one.has_outcome, one.changed);
    });
  }
  fields.merge_patch(changes);
  *row = {.id = key,
          .json = abridged(slot_json(fields), kMaxShownBytes),
          .has_outcome = fields.contains("outcome"),
          .changed = event.index};
  table.set(event,
            {.section = StateSection::kProbe,
             .group = group,
             .name = std::to_string(row - rows.begin() + 1)},
            row->json);
}

}  // namespace seedbed
