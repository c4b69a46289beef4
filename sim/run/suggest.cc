#include "sim/run/suggest.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/strings.h"
#include "sim/run/synonyms.h"

namespace seedbed {
namespace {

// Two neighbours that have changed places count as one edit.
size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<size_t> older(b.size() + 1);
  std::vector<size_t> previous(b.size() + 1);
  std::vector<size_t> row(b.size() + 1);
  for (size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (size_t i = 1; i <= a.size(); ++i) {
    older.swap(previous);
    previous.swap(row);
    row[0] = i;
    for (size_t j = 1; j <= b.size(); ++j) {
      const size_t substitution = previous[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({previous[j] + 1, row[j - 1] + 1, substitution});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        row[j] = std::min(row[j], older[j - 2] + 1);
    }
  }
  return row[b.size()];
}

}  // namespace

std::string nearest(std::string_view wanted, const std::vector<std::string>& names) {
  std::string best = synonym_among(wanted, names);
  if (!best.empty()) return best;
  const std::string lower = ascii_lower(wanted);
  size_t best_distance = std::max<size_t>(2, wanted.size() / 3) + 1;
  for (const std::string& name : names) {
    size_t distance = std::min(edit_distance(wanted, name), edit_distance(lower, name));
    // The last part of a longer name counts too: 'partitions' means 'raft/partitions'.
    const size_t slash = name.find_last_of("/.");
    if (slash != std::string::npos) {
      distance = std::min(distance, edit_distance(wanted, name.substr(slash + 1)));
    }
    if (distance < best_distance) {
      best_distance = distance;
      best = name;
    }
  }
  if (!best.empty()) return best;
  // 'edn' means 'jepsen-edn', if no other name has that part.
  const auto has_part = [&](const std::string& name) {
    return ('-' + name + '-').find('-' + lower + '-') != std::string::npos;
  };
  return std::ranges::count_if(names, has_part) == 1 ? *std::ranges::find_if(names, has_part) : "";
}

std::string unknown_name(std::string_view what, std::string_view wanted,
                         const std::vector<std::string>& names, std::string_view how_to_list) {
  const std::string candidate = nearest(wanted, names);
  return fmt::format("unknown {} '{}'{} ({})", what, wanted,
                     candidate.empty() ? "" : fmt::format("; did you mean '{}'?", candidate),
                     how_to_list);
}

}  // namespace seedbed
