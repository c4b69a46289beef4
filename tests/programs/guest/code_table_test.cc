#include "sim/os/supervisor/code/code_table.h"

#include <fmt/format.h>

#include <map>
#include <sstream>

#include "sim/core/hash.h"
#include "sim/os/supervisor/code/elf_file.h"
#include "sim/os/supervisor/code/listings.h"
#include "sim/os/supervisor/code/places.h"
#include "sim/os/supervisor/code/symbols.h"
#include "sim/os/supervisor/code/table_store.h"
#include "tests/places/places.h"
#include "tests/programs/guest/code_files.h"

namespace seedbed::guest {
namespace {

// By address, in the letters of programs/sites.S.
std::map<uint64_t, std::string> site_kinds_in(const std::string& path) {
  const code::ElfFile file(path);
  const auto table = code_table_of(path);
  std::map<uint64_t, std::string> kinds;
  for (const CodeSite& site : table->sites) {
    EXPECT_EQ(site.first_byte, static_cast<uint8_t>(file.bytes().at(site.offset)));
    for (int bit = 0; bit < 4; ++bit) {
      if ((site.kinds >> bit & 1) != 0) kinds[file.address_of(site.offset)] += "smbf"[bit];
    }
  }
  return kinds;
}

class CodeTables : public CodeFiles {
 protected:
  std::string assemble(const std::string& flags = "") {
    return build(fmt::format("cc -pthread '{}/tests/programs/guest/programs/sites.S' {}",
                             repository(), flags));
  }
  std::string from_c(const std::string& source, const std::string& flags = "") {
    shell.write("a.c", source + "\nint main(int count, char** words) { return **words; }");
    return build("cc a.c " + flags);
  }
};

TEST_F(CodeTables, SitesHaveTheirKindsAndAvoidData) {
  for (const char* flags :
       {"-pie", "-no-pie", "-shared -Wl,-Bsymbolic", "-Wl,-z,ibtplt,-z,now,-z,noseparate-code"}) {
    auto kinds = site_kinds_in(assemble(flags));
    std::istringstream labels(shell.run("nm a.out | sed -n 's/ t site[.]/ /p' | tr . ' '").out);
    int count = 0;
    for (std::string address, wanted, number; labels >> address >> wanted >> number; ++count) {
      EXPECT_EQ(kinds.try_emplace(std::stoull(address, nullptr, 16), "_").first->second, wanted)
          << "macro " << number << " with " << flags;
    }
    EXPECT_GT(count, 50);
  }
}

TEST_F(CodeTables, FunctionsAreFoundWithoutSectionHeaders) {
  for (const char* flags : {"-pie", "-static"}) {
    const std::string path = from_c("", flags);
    const uint64_t main = std::stoull(shell.run("nm a.out | grep ' main$'").out, nullptr, 16);
    std::string bytes = shell.read("a.out");
    bytes.replace(offsetof(Elf64_Ehdr, e_shoff), 8, 8, '\0');
    bytes.replace(offsetof(Elf64_Ehdr, e_shnum), 4, 4, '\0');
    shell.write("a.out", bytes);
    EXPECT_EQ(site_kinds_in(path)[main], "bf") << flags;
  }
}

TEST_F(CodeTables, RuntimesGetNoStalls) {
  const auto kinds = site_kinds_in(assemble("-shared -Wl,-soname,libjvm.so"));
  EXPECT_FALSE(kinds.empty());
  for (const auto& [address, letters] : kinds) EXPECT_EQ(letters[0], 'b');
}

TEST_F(CodeTables, AFileWithoutSitesSaysWhy) {
  const auto expect_obstacle = [](const std::string& path, const std::string& text) {
    EXPECT_TRUE(contains(code_table_of(path)->obstacle, text));
    EXPECT_TRUE(code_table_of(path)->sites.empty());
  };
  expect_obstacle(from_c("asm(\".quad main\");", "-shared -Wl,-z,notext"), "text relocations");
  expect_obstacle(from_c("const char* name = \"FIPS integrity test\";"), "hash of its own code");
  expect_obstacle(from_c("void _ZN2v82V810GetVersionEv(void) {}"), "it holds V8");
  expect_obstacle(from_c("", "-fno-asynchronous-unwind-tables"), "unwind tables");
  shell.write("empty", "");
  for (const char* name : {"a.c", "empty", "absent", "."})
    expect_obstacle(shell.path(name), "not a readable ELF");
}

TEST_F(CodeTables, RdrandIsFoundInCode) {
  EXPECT_TRUE(may_use_random_instruction(from_c("asm(\"rdrand %rax\");")));
  EXPECT_FALSE(may_use_random_instruction(from_c("")));
}

TEST_F(CodeTables, AFileThatIsRewrittenInPlaceGetsANewTable) {
  const std::string path = assemble();
  std::string bytes = shell.read("a.out");
  auto table = code_table_of(path);
  while (table != code_table_of(path)) table = code_table_of(path);  // until it is cached
  for (int i = 0; i < 20; ++i) {
    ++bytes.back();
    shell.write("a.out", bytes);
    const std::string before = std::exchange(table, code_table_of(path))->hash;
    EXPECT_NE(table->hash, before);
  }
}

TEST_F(CodeTables, ACopyTakesItsTableFromTheDisk) {
  code::store_table({.hash = code_table_of(assemble())->hash, .obstacle = "stored"});
  build("cp a.out copy");
  EXPECT_EQ(code_table_of(shell.path("copy"))->obstacle, "stored");
}

TEST_F(CodeTables, ADamagedOrUnwritableCacheIsHarmless) {
  const auto wanted = site_kinds_in(assemble());
  for (const char* damage : {"true", "truncate -s -6 $table", ": >$table",
                             "printf xyz | dd of=$table bs=1 seek=20 conv=notrunc",
                             "rm $table; mkdir $table", "rm -r cache; touch cache"}) {
    const std::string copy =
        build(fmt::format("table=$(ls cache/seedbed/code/*); {}; cp a.out b; mv b a.out", damage));
    EXPECT_EQ(site_kinds_in(copy), wanted) << damage;
  }
}

TEST_F(CodeTables, TheCacheDropsItsOldestTables) {
  build("mkdir -p cache/seedbed/code; cd cache/seedbed/code; touch -d 2020-01-01 $(seq 1005)");
  EXPECT_TRUE(code::load_table(code_table_of(assemble())->hash));
  EXPECT_EQ(shell.run("ls cache/seedbed/code | wc -l").out, "1000\n");
}

TEST_F(CodeTables, MalformedFilesDoNotCrashTheReaders) {
  const std::string path = assemble("-g -Wl,-z,noseparate-code,-z,norelro");
  const std::string original = shell.read("a.out");
  const uint64_t offset = code_table_of(path)->sites.back().offset;
  build("rm -r cache; touch cache");
  for (uint64_t seed = 0; seed < 500; ++seed) {
    std::string bytes = original;
    for (uint64_t i = 0; i <= seed % 40; ++i)
      bytes[mix(seed, i) % bytes.size()] = static_cast<char>(mix(i, seed));
    if (seed % 10 == 0) bytes.resize(scramble(seed) % bytes.size());
    shell.write("a.out", bytes);
    site_kinds_in(path);
    named_functions_of(path);
    EXPECT_EQ(source_place_of(path, offset).binary, "a.out");
  }
}

}  // namespace
}  // namespace seedbed::guest
