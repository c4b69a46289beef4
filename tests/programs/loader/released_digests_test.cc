// A reproducer holds the hash of its completed scenario, and `regress` loads the file again. So
// under the rules of release 0.6.0, the loader must complete each file as that release did.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "sim/core/strings.h"
#include "sim/explore/reproducer/reproducer.h"
#include "tests/golden.h"
#include "tests/programs/loader/loading.h"

namespace seedbed {
namespace {

// A line has a hash, a file and its settings, between tabs. Renew a hash only if its file changed.
TEST(ReleasedDigests, FilesAndSettingsAreCompletedAsInTheLastRelease) {
  if (!std::filesystem::exists("/usr/bin/python3"))
    GTEST_SKIP() << "the hashes of the kit's scenarios assume /usr/bin/python3";
  std::string digests;
  for (const std::string& line : split(golden_text("loader/digests.txt"), '\n')) {
    const std::vector<std::string> words = split(line, '\t');
    if (words.size() < 2) continue;
    LoadRequest request{.settings = {words.begin() + 2, words.end()}};
    request.settings.emplace_back("options.supervision.rules=THIRD");
    const Draft draft = draft_of(std::filesystem::path(repository()) / words[1]);
    digests += fmt::format("{:016x}{}\n", hash_of_scenario(complete_draft(draft, request).scenario),
                           line.substr(words[0].size()));
  }
  expect_golden("loader/digests.txt", digests);
}

}  // namespace
}  // namespace seedbed
