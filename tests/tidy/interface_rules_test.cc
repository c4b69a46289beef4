#include "tests/tidy/interface_rules.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "tests/places/places.h"
#include "tests/tidy/tree.h"

namespace seedbed::tidy {
namespace {

constexpr const char* kManifest = "tools/dev/cmake/public_headers.txt";

// The places of the findings in a small tree that keeps the rules, after `changes` to its files.
std::string places_after(std::map<std::string, std::string> changes) {
  changes.insert({{kManifest, "# Public.\nsim/a.h\n\nsim/b.h\nsim/wire.proto\n"},
                  {"docs/guide/a.md", "```cpp\n#include \"sim/a.h\"\n"},
                  {"sim/a.h", "#include \"sim/b.h\"\n#include \"sim/wire.pb.h\"\n"},
                  {"sim/a.cc", "#include \"sim/internal.h\"\n"},
                  {"sim/b.h", "#include <vector>\n"},
                  {"sim/internal.h", "#include \"sim/a.h\"\n"},
                  {"sim/wire.proto", "import \"google/protobuf/any.proto\";\n"}});
  std::vector<SourceFile> files;
  for (const auto& [path, text] : changes) files.push_back({path, text});
  std::string places;
  for (const Finding& finding : check_public_interface(files)) {
    places += finding.path + ":" + std::to_string(finding.line) + " ";
  }
  return places;
}

TEST(PublicInterface, AcceptsInternalHeadersThatOnlySourcesInclude) {
  EXPECT_EQ(places_after({}), "");
}

TEST(PublicInterface, ListsOnlyWhatTheManualNeedsAndEachOnce) {
  const std::string valid = "sim/a.h\nsim/b.h\nsim/wire.proto\n";
  EXPECT_EQ(places_after({{kManifest, valid + "sim/internal.h\n"}}),
            std::string(kManifest) + ":4 ");
  EXPECT_EQ(places_after({{kManifest, valid + "sim/a.h\n"}}), std::string(kManifest) + ":4 ");
}

TEST(PublicInterface, ListsWhatTheManualIncludesOrNamesAndEachSpec) {
  const std::string one_is_missing = std::string(kManifest) + ":0 ";
  const std::string include = "#include \"sim/internal.h\"\n";
  EXPECT_EQ(places_after({{"sim/b.h", include}}), one_is_missing);
  EXPECT_EQ(places_after({{"nodes/cpp/main.cc", include}}), one_is_missing);
  EXPECT_EQ(places_after({{"docs/reference/b.md", "See `sim/internal.h`."}}), one_is_missing);
  EXPECT_EQ(places_after({{"protocols/raft/spec.h", ""}}), one_is_missing);
  EXPECT_EQ(
      places_after({{"sim/wire.proto", "import \"sim/other.proto\";\n"}, {"sim/other.proto", ""}}),
      one_is_missing);
  EXPECT_EQ(places_after({{"docs/decisions/0001.md", "See `sim/internal.h`."}}), "");
}

TEST(Tree, HasABoundedPublicInterface) {
  EXPECT_EQ(to_string(check_public_interface(read_tree(repository()))), "");
}

}  // namespace
}  // namespace seedbed::tidy
