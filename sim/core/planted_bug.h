// A row of a protocol's table of mutants, and lookup by name.
//
//   using MutantInfo = seedbed::PlantedBug<Mutant>;
//   find_planted(kMutants, "raft.b01-commit-old-term")    // Mutant::kB01
#pragma once

#include <optional>
#include <string_view>

namespace seedbed {

template <class Mutant>
struct PlantedBug {
  Mutant mutant = Mutant::kNone;
  std::string_view name;       // as on the command line
  std::string_view what;       // the bug, in one sentence
  std::string_view caught_by;  // the check that detects the bug
  std::string_view reference;  // where the bug occurred in practice
};

// Returns the mutant called `name`, or nullopt. Rows need the fields `mutant` and `name`.
template <class Rows>
auto find_planted(const Rows& rows, std::string_view name)
    -> std::optional<decltype(rows.begin()->mutant)> {
  for (const auto& row : rows) {
    if (row.name == name) return row.mutant;
  }
  return std::nullopt;
}

}  // namespace seedbed
