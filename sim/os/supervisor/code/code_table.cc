#include "sim/os/supervisor/code/code_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <iterator>
#include <set>
#include <utility>

#include "sim/core/hash.h"
#include "sim/os/supervisor/code/binary.h"
#include "sim/os/supervisor/code/byte_reader.h"
#include "sim/os/supervisor/code/runtime_files.h"
#include "sim/os/supervisor/code/site_finder.h"
#include "sim/os/supervisor/code/table_store.h"

namespace seedbed::guest {
namespace code {
namespace {

bool has_constant(const ElfFile& file, std::string_view text) {
  for (const Elf64_Phdr& segment : file.loaded_segments()) {
    const std::string_view bytes = file.bytes_of(segment);
    if (!bytes.empty() && ::memmem(bytes.data(), bytes.size(), text.data(), text.size()) != nullptr)
      return true;
  }
  return false;
}

// Why breakpoints are not safe anywhere in the file; empty if they are.
std::string obstacle_in(const ElfFile& file) {
  if (const KnownRuntime* runtime = runtime_in(file, KnownRuntime::Code::kNoBreakpoints))
    return fmt::format("it holds {}, which would copy breakpoints with its code", runtime->name);
  if (file.dynamic_entry(DT_TEXTREL) ||
      (file.dynamic_entry(DT_FLAGS).value_or(0) & DF_TEXTREL) != 0)
    return "the loader changes its code (text relocations)";
  // The message of BoringSSL and AWS-LC.
  if (has_constant(file, "FIPS integrity test")) return "it checks a hash of its own code (FIPS)";
  return "";
}

// A library of data has only the few start-up functions that the compiler adds.
bool has_own_code(const ElfFile& file) {
  constexpr uint64_t kMaxStartUpBytes = 512;
  return file.header().e_type == ET_EXEC || file.segment_of_type(PT_INTERP).size() > 0 ||
         file.header().e_shnum == 0 || file.section(".text").size() > kMaxStartUpBytes;
}

void fill_table(Binary& binary, CodeTable& table) {
  const ElfFile& file = binary.file;
  table.is_go = !binary.go().functions().empty();
  table.obstacle = obstacle_in(file);
  if (!table.obstacle.empty()) return;
  const std::vector<Function> functions = functions_of(file, binary.go());
  // The C library's start-up code brings its own unwind table.
  constexpr uint64_t kStartBytes = 64;
  const bool has_only_start = std::all_of(functions.begin(), functions.end(), [&](const auto& f) {
    return f.end - file.header().e_entry <= kStartBytes;
  });
  constexpr uint64_t kMaxGapBytes = 64 << 20;
  if (has_only_start) {
    if (has_own_code(file) && !is_runtime_library(file.soname()))
      table.obstacle =
          "it has neither unwind tables (.eh_frame) nor the tables of Go 1.16 or later";
  } else if (functions.back().end - functions.front().begin > file.bytes().size() + kMaxGapBytes) {
    table.obstacle = "its code segments are too far apart";
  } else {
    table.sites = find_sites(file, functions, Callees(file, binary.go()));
  }
}

// True if `site` is a direct call of one of the `functions`, which must synchronize.
bool calls_any(const Binary& binary, const CodeSite& site, const std::set<uint64_t>& functions) {
  constexpr uint8_t kDirectCall = 0xe8;
  constexpr uint64_t kCallBytes = 5;
  return site.first_byte == kDirectCall && (site.kinds & CodeSite::kSync) != 0 &&
         functions.contains(binary.file.address_of(site.offset) + kCallBytes +
                            value_at<int32_t>(binary.file.bytes(), site.offset + 1));
}

std::vector<uint32_t> concurrency_starts_in(Binary& binary, const std::vector<CodeSite>& sites) {
  std::optional<uint64_t> main_offset;
  std::set<uint64_t> spawners;
  for (const GoFunction& function : binary.go().functions()) {
    const std::string_view name = binary.go().name_of(function);
    // A library for C never runs main.main, and any thread may call it.
    if (name == "_rt0_amd64_lib") return {};
    if (name == "main.main") main_offset = binary.file.offset_of_code(function);
    if (name == "runtime.newproc") spawners.insert(function.begin);
  }
  std::vector<uint32_t> starts;
  bool has_main = false;
  for (uint32_t i = 0; const CodeSite& site : sites) {
    const bool is_main = site.offset == main_offset;
    if (is_main || calls_any(binary, site, spawners)) starts.push_back(i);
    has_main |= is_main;
    ++i;
  }
  if (!has_main || spawners.empty()) starts.clear();
  return starts;
}

// `go help testfunc` prescribes these names.
bool is_go_test_function(std::string_view name) {
  name.remove_prefix(name.rfind('.') + 1);
  return name != "TestMain" && (name.starts_with("Test") || name.starts_with("Example") ||
                                name.starts_with("Fuzz") || name.starts_with("Benchmark"));
}

// The package `testing`, and what it calls for the name of each test, selected or not. A stall
// within one of the others shows nothing that a stall at its call would not. A test can notice a
// stall in `testing` itself only at a handover.
bool is_of_go_test_runner(std::string_view name) {
  constexpr std::string_view kPrefixes[] = {
      "testing.",     "testing/internal/",           "regexp.", "sync.(*Pool).", "sync.runtime_",
      "sync/atomic.", "internal/sync.(*HashTrieMap["};
  return name == "main.main" ||
         std::ranges::any_of(kPrefixes, [&](auto prefix) { return name.starts_with(prefix); });
}

// Go 1.23 has replaced startTimer by newTimer.
constexpr std::string_view kGoFunctionsOfConcurrency[] = {"testing.(*T).Parallel", "time.Sleep",
                                                          "time.newTimer", "time.startTimer"};

void add_go_tests_to(CodeTable& table, Binary& binary) {
  const auto site_from = [&](uint64_t offset) {
    return static_cast<uint32_t>(
        std::ranges::lower_bound(table.sites, offset, {}, &CodeSite::offset) - table.sites.begin());
  };
  std::set<uint32_t> starts(table.concurrency_starts.begin(), table.concurrency_starts.end());
  std::set<uint32_t> tests;
  std::set<uint32_t> signs;
  for (const GoFunction& function : binary.go().functions()) {
    const std::string_view name = binary.go().name_of(function);
    const bool is_runner = is_of_go_test_runner(name);
    const bool is_sign = std::ranges::count(kGoFunctionsOfConcurrency, name) > 0;
    if (!is_runner && !is_sign && !is_go_test_function(name)) continue;
    const std::optional<uint64_t> offset = binary.file.offset_of_code(function);
    if (!offset) continue;
    const uint32_t first = site_from(*offset);
    const uint32_t end = site_from(*offset + function.size());
    if (is_sign && end > first) signs.insert(first);
    if (is_runner) {
      table.test_runner.push_back({*offset, *offset + function.size()});
      starts.erase(starts.lower_bound(first), starts.lower_bound(end));
    } else if (!is_sign && end > first + 1) {  // a test of one step has nothing for a stall to part
      tests.insert(first);
    }
  }
  std::ranges::set_union(starts, tests, std::back_inserter(table.test_starts));
  std::ranges::set_union(starts, signs, std::back_inserter(table.signs_of_concurrency));
}

void add_go_handovers_to(CodeTable& table, Binary& binary) {
  std::set<uint64_t> senders;
  for (const GoFunction& function : binary.go().functions()) {
    if (binary.go().name_of(function) == "runtime.chansend1") senders.insert(function.begin);
  }
  for (const AddressRange& function : table.test_runner) {
    auto site = std::ranges::lower_bound(table.sites, function.begin, {}, &CodeSite::offset);
    for (bool has_sent = false; site != table.sites.end() && function.contains(site->offset);
         ++site) {
      if (has_sent) table.test_handovers.push_back(site - table.sites.begin());
      has_sent = calls_any(binary, *site, senders);
    }
  }
}

CodeTable load_or_make_table(Binary& binary) {
  CodeTable table{.hash = fmt::format("{:016x}", hash_bytes(binary.file.bytes()))};
  if (binary.file.header().e_machine != EM_X86_64) {
    table.obstacle = "it is not a readable ELF file for x86-64";
    return table;
  }
  if (std::optional<CodeTable> stored = load_table(table.hash)) {
    table = std::move(*stored);
  } else {
    fill_table(binary, table);
    store_table(table);
  }
  if (table.is_go) table.concurrency_starts = concurrency_starts_in(binary, table.sites);
  if (table.is_go) add_go_tests_to(table, binary);
  if (table.is_go) add_go_handovers_to(table, binary);
  return table;
}

}  // namespace
}  // namespace code

bool CodeTable::is_in_test_runner(const CodeSite& site) const {
  const auto function =
      std::ranges::upper_bound(test_runner, site.offset, {}, &code::AddressRange::end);
  return function != test_runner.end() && function->contains(site.offset);
}

std::shared_ptr<const CodeTable> code_table_of(const std::string& path) {
  std::shared_ptr<const CodeTable> table;
  code::with_binary(path, [&](code::Binary& binary) {
    if (!binary.table) binary.table = std::make_shared<CodeTable>(code::load_or_make_table(binary));
    table = binary.table;
  });
  return table;
}

}  // namespace seedbed::guest
