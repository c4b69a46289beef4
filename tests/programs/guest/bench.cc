#include "tests/programs/guest/bench.h"

#include <filesystem>

#include "sim/core/hash.h"

namespace seedbed::guest {

uint64_t SeededPort::random_bits() { return scramble(++state_); }

size_t SeededPort::choose_thread(size_t runnable) {
  const uint64_t bits = random_bits();
  return bits % 4 == 0 ? bits / 4 % runnable : 0;
}

void SeededPort::report(Limitation /*limitation*/, std::string_view detail) {
  reports.emplace_back(detail);
}

void Supervised::SetUp() {
  if (!support().obstacle.empty()) GTEST_SKIP() << "no supervisor: " << support().obstacle;
  if (!support().fixes_addresses) GTEST_SKIP() << "personality(2) is refused";
}

std::string Supervised::output_of(const std::string& command, SeededPort& port) {
  Guest guest({.command = {command, shell.path("")}, .limits = limits, .files = files}, port);
  std::string ending;
  try {
    while (const std::optional<Duration> wake_up = guest.run(port)) {
      if ((port.now = *wake_up) > std::chrono::hours(1)) break;
    }
    ending = "[waits]";
  } catch (const ChildFailure& failure) {
    ending = failure.what();
  }
  reports = port.reports;
  return std::string(guest.unread_output()) + guest.take_errors() +
         (ending == "exited with status 0" ? "" : ending);
}

std::string Supervised::output_of(const std::string& command, uint64_t seed) {
  SeededPort port(seed);
  return output_of(command, port);
}

std::string Supervised::python_command(const std::string& script) {
  shell.write("script.py",
              "import ctypes, errno, os, select, signal, sys, threading, time\n"
              "libc = ctypes.CDLL(None, use_errno=True)\n"
              "def fails(f, *a):\n"
              "  try: f(*a)\n"
              "  except OSError as e: return errno.errorcode[e.errno]\n" +
                  script + "\n");
  const bool has_own = std::filesystem::exists(shell.path("bin/python3"));
  return std::string(has_own ? "bin/" : "") + "python3 -S -u script.py";
}

std::string Supervised::python(const std::string& script, uint64_t seed) {
  return output_of(python_command(script), seed);
}

std::string Supervised::python_on_host(const std::string& script) {
  // A test runner may leave descriptors open, which would shift the numbers that the script gets.
  const std::string command = python_command(script) + " 3<&- 4<&- 5<&- 6<&- 7<&- 8<&- 9<&-";
  const Ran ran = shell.run("cat </dev/null | " + command + " | cat");
  return ran.out + ran.err;
}

void Supervised::compile(const std::string& name, const std::string& source) {
  shell.write(name + ".cc", source);
  const Ran built = shell.run("c++ -O1 -pthread -o " + name + " " + name + ".cc");
  ASSERT_EQ(built.code, 0) << built.err;
}

::testing::AssertionResult contains(const std::string& text, const std::string& part) {
  if (text.find(part) != std::string::npos) return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure() << "no '" << part << "' in: " << text;
}

}  // namespace seedbed::guest
