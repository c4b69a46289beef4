#include "sim/os/supervisor/code/call_stack.h"

#include <fmt/format.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <set>

#include "sim/core/fiber.h"
#include "sim/os/supervisor/code/code_table.h"
#include "sim/os/supervisor/code/debug_information.h"
#include "sim/os/supervisor/code/demangle.h"
#include "sim/os/supervisor/code/listings.h"
#include "tests/programs/guest/code_files.h"

namespace seedbed::guest {
namespace {

// Runs the program until its main thread executes int3. Returns "function:line " for each frame.
std::string stack_at_trap(const std::string& path) {
  const pid_t child = ::fork();
  if (child == 0) {
    ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr);
    ::execl(path.c_str(), path.c_str(), nullptr);
    ::_exit(1);
  }
  int status = 0;
  for (int traps = 0; TEMP_FAILURE_RETRY(::waitpid(child, &status, 0)) == child;) {
    if (!WIFSTOPPED(status)) return "the program has ended";
    const intptr_t signal = WSTOPSIG(status);
    if (signal == SIGTRAP && ++traps == 2) break;  // the first is that of execve
    ::ptrace(PTRACE_CONT, child, nullptr, signal == SIGTRAP ? 0 : signal);
  }
  Tracee tracee(child);
  tracee.change_registers().load(child);
  EXPECT_EQ(call_stack_of(tracee, 1).size(), 1U);
  std::string text;
  for (const Frame& frame : call_stack_of(tracee, 32)) {
    const SourcePlace place = source_place_of(frame);
    text += fmt::format("{}:{} ", place.function, place.line);
  }
  ::kill(child, SIGKILL);
  Tracee::reap(child);
  return text;
}

std::set<int> lines_listed_for(const std::string& path, const std::string& name) {
  std::set<int> lines;
  for (const FunctionRange& function : named_functions_of(path)) {
    if (function.name != name) continue;
    for_each_line(path, [&](uint64_t begin, uint64_t, std::string_view, int line) {
      if (function.begin <= begin && begin < function.end) lines.insert(line);
    });
  }
  return lines;
}

using CallStacks = CodeFiles;

constexpr const char* kTrapsInHandler = R"(#include <signal.h>
namespace shop {
[[gnu::always_inline]] inline void trap() { asm volatile("int3; nop"); }
[[gnu::noinline]] void sell(int) { trap(); }
}
int main() {
  signal(SIGUSR1, shop::sell);
  raise(SIGUSR1);
})";

TEST_F(CallStacks, AStackNamesInlinedCodeAndCrossesASignalHandler) {
  shell.write("a.cc", kTrapsInHandler);
  for (const std::string flags : {"-O0 -gdwarf-4", "-O2 -g -gz", "-O2 -g -static"}) {
    const std::string path = build("c++ a.cc " + flags);
    const std::string stack = stack_at_trap(path);
    EXPECT_TRUE(stack.starts_with("shop::trap():3 ")) << stack;
    EXPECT_TRUE(contains(stack, " main:8 "));
    EXPECT_TRUE(stack.ends_with(" _start:0 ")) << stack;
    EXPECT_EQ(lines_listed_for(path, "main"), (std::set{6, 7, 8, 9}));
    EXPECT_TRUE(has_debug_information(path));
  }
}

TEST_F(CallStacks, FramePointersServeWithoutTablesAndNoDebugFileIsRead) {
  shell.write("a.cc", kTrapsInHandler);
  const std::string path = build(
      "c++ -g -fno-exceptions -fno-asynchronous-unwind-tables a.cc -o a.debug && "
      "objcopy --strip-debug --add-gnu-debuglink=a.debug a.debug a.out");
  const std::string stack = stack_at_trap(path);
  EXPECT_TRUE(stack.starts_with("shop::sell(int):0 ")) << stack;
  EXPECT_TRUE(contains(stack, " main:0 "));
  EXPECT_FALSE(has_debug_information(path));
}

TEST_F(CallStacks, LinesCanBeReadOnAFiber) {
  shell.write("a.cc", kTrapsInHandler);
  std::string path = build("c++ -g a.cc");
  const auto read = [](void* file) {
    EXPECT_EQ(lines_listed_for(*static_cast<std::string*>(file), "main").size(), 4U);
  };
  StackPool stacks({.limit = 1, .base = 0});
  Fiber(stacks, read, &path).resume();
}

TEST_F(CallStacks, StrippedGoHasStacksLinesAndSites) {
  if (shell.run("go version").code != 0) GTEST_SKIP() << "this fails: go version";
  shell.write("a.go", R"(package main
import "runtime"
var orders = make(chan int, 1)
func init() { runtime.LockOSThread() }
func inlined() { close(orders) }
func main() {
  orders <- 1
  inlined()
  runtime.Breakpoint()
})");
  const std::string path = build("CGO_ENABLED=0 go build -ldflags='-s -w' -o a.out a.go");
  const std::string stack = stack_at_trap(path);
  EXPECT_TRUE(contains(stack, " runtime.main:"));
  EXPECT_TRUE(contains(stack, " runtime.goexit:"));
  EXPECT_TRUE(lines_listed_for(path, "main.main").contains(7));
  const auto table = code_table_of(path);
  EXPECT_TRUE(table->is_go);
  std::string sync_sites;
  for (const CodeSite& site : table->sites) {
    if ((site.kinds & CodeSite::kSync) == 0) continue;
    const SourcePlace place = source_place_of(path, site.offset);
    EXPECT_EQ(place.outer_function, "main.main");
    sync_sites += place.text();
  }
  EXPECT_TRUE(contains(sync_sites, "main.main at a.go:7 (a.out+0x"));
  EXPECT_TRUE(contains(sync_sites, "main.inlined at a.go:5 (a.out+0x"));
}

TEST(SourcePlaces, TheTextLeavesOutWhatIsUnknown) {
  EXPECT_EQ(source_place_of(Frame()).text(), "generated code");
  SourcePlace place = source_place_of("/nowhere/shop", 0x11a9);
  EXPECT_EQ(place.text(), "shop+0x11a9");
  place.function = "sell";
  EXPECT_EQ(place.text(), "sell (shop+0x11a9)");
  place.file = "/src/shop.c";
  place.line = 31;
  EXPECT_EQ(place.text(), "sell at shop.c:31 (shop+0x11a9)");
}

TEST(SourcePlaces, NamesLoseTheirHashesAndSuffixes) {
  using code::source_name_of;
  EXPECT_EQ(source_name_of("_ZN4shop4sellEi.cold"), "shop::sell(int)");
  EXPECT_EQ(source_name_of("_ZN13_$LT$a..B$GT$4sell17h0123456789abcdefE.llvm.1"), "<a::B>::sell");
  EXPECT_EQ(source_name_of("_RNCINvCs1a_4shop4sellRShE0B4_"), "shop::sell::{{closure}}");
  EXPECT_EQ(source_name_of("_RNvXCs1a_4shopNtB2_4TillNtB2_4Open4open"),
            "<shop::Till as shop::Open>::open");
  for (const char* malformed : {"", "_R", "_RB_", "_RC99a", "_RIC1a", "_ZN99a"})
    EXPECT_EQ(source_name_of(malformed), malformed);
}

}  // namespace
}  // namespace seedbed::guest
