#include "sim/run/synonyms.h"

#include <algorithm>
#include <array>

#include "sim/core/strings.h"

namespace seedbed {

std::string synonym_among(std::string_view word, const std::vector<std::string>& names) {
  // The words of a row mean the same. Each has a blank on both sides.
  constexpr auto kRows = std::to_array<std::string_view>({
      " protocols systems system protocol ",
      " mutants bugs planted-bugs bug mutant ",
      " checks invariants properties ",
      " findings failures ",
      " servers nodes replicas ",
      " operations ops requests ",
      " list ls ",
      " run start simulate ",
      " hunt fuzz search find explore ",
      " replay reproduce repro rerun repeat ",
      " shrink minimize minimise reduce ",
      " check verify validate ",
      " explain why ",
      " init new create ",
      " learn exercises ",
      " show log logs events view ",
      " --details --verbose --v --debug ",
      " --workers --jobs --j --threads --parallel --cores ",
      " --mutant --bug ",
      " --seeds --runs --n --count --iterations --tries --repeat --times --trials ",
      " --time --timeout --duration --for ",
      " --out --output --o --record --save ",
      " --lang --language ",
      " --html --page ",
      " --command --cmd --bin --program ",
      " --fail-fast --stop-on-failure --stop --bail --exitfirst --x ",
      " --until --to --end ",
      " --from --since --start ",
      " uniform random ",
      " perfetto chrome ",
  });
  const std::string wanted = ' ' + ascii_lower(word) + ' ';
  for (const std::string_view row : kRows) {
    if (row.find(wanted) == std::string_view::npos) continue;
    const auto name = std::ranges::find_if(names, [&](const std::string& one) {
      return row.find(' ' + one + ' ') != std::string_view::npos;
    });
    if (name != names.end()) return *name;
  }
  return "";
}

}  // namespace seedbed
