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
constexpr const char* kMoved = "tools/dev/cmake/moved_headers.txt";

// The places of the findings in a small tree that keeps the rules, after `changes` to its files.
std::string places_after(std::map<std::string, std::string> changes) {
  changes.insert({{kManifest, "# Public.\nsim/a.h\n\nsim/b.h\nsim/wire.proto\n"},
                  {kMoved, "sim/old.h sim/b.h\n  using Old = New;\n"},
                  {"tests/released/headers.txt", "sim/a.h\nsim/old.h\nsim/wire.pb.h\n"},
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

TEST(PublicInterface, KeepsEveryReleasedHeader) {
  EXPECT_EQ(places_after({{kManifest, "sim/b.h\nsim/wire.proto\n"}}),
            "tests/released/headers.txt:1 ");
  EXPECT_EQ(places_after({{kMoved, ""}}), "tests/released/headers.txt:2 ");
  EXPECT_EQ(places_after({{"tests/released/headers-2.txt", "sim/internal.h\n"}}),
            "tests/released/headers-2.txt:1 ");
}

TEST(PublicInterface, ListsOnlyFilesThatExistAndEachOnce) {
  const std::string valid = "sim/a.h\nsim/b.h\nsim/wire.proto\n";
  EXPECT_EQ(places_after({{kManifest, valid + "sim/gone.h\n"}}), std::string(kManifest) + ":4 ");
  EXPECT_EQ(places_after({{kManifest, valid + "sim/a.h\n"}}), std::string(kManifest) + ":4 ");
}

TEST(PublicInterface, ReachesNoInternalHeader) {
  const std::string include = "#include \"sim/internal.h\"\n";
  EXPECT_EQ(places_after({{"sim/b.h", include}}), "sim/b.h:1 ");
  EXPECT_EQ(places_after({{"sim/b.h", "#include \"sim/internal.pb.h\"\n"}}), "sim/b.h:1 ");
  EXPECT_EQ(places_after({{"sim/wire.proto", "import \"sim/internal.proto\";\n"}}),
            "sim/wire.proto:1 ");
  EXPECT_EQ(places_after({{"docs/guide/a.md", "```cpp\n" + include}}), "docs/guide/a.md:2 ");
  EXPECT_EQ(places_after({{kMoved, "sim/old.h sim/internal.h\n"}}), std::string(kMoved) + ":1 ");
}

TEST(Tree, HasABoundedPublicInterface) {
  EXPECT_EQ(to_string(check_public_interface(read_tree(repository()))), "");
}

}  // namespace
}  // namespace seedbed::tidy
