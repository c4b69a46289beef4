// Histories as people have them: piped, packed, oddly ordered, in any script. And what the command
// prints of them.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "sim/core/sanitizers.h"
#include "tests/shell/shell.h"
#include "tools/cli/common/safe_output.h"

namespace seedbed {
namespace {

// An ok operation in EDN. `begin` and `end` are more fields of its two events.
std::string done(int process, std::string_view function, std::string_view asked,
                 std::string_view found, std::string_view begin = "", std::string_view end = "") {
  return fmt::format(
      "{{:process {0} :type :invoke :f :{1} :value {2} {4}}}\n"
      "{{:process {0} :type :ok :f :{1} :value {3} {5}}}\n",
      process, function, asked, found, begin, end);
}

std::string timed(int process, std::string_view function, std::string_view value,
                  std::string_view begin, std::string_view end) {
  return done(process, function, value, value, fmt::format(":time {}", begin),
              fmt::format(":time {}", end));
}

Ran checked(const std::string& history, const std::string& options = "") {
  const Shell shell;
  shell.write("h", history);
  return shell.run("seedbed check h " + options);
}

bool contains(const std::string& text, std::string_view part) {
  return text.find(part) != std::string::npos;
}

std::string stale_read(const std::string& stale, const std::string& fresh) {
  return done(0, "write", stale, stale) + done(0, "write", fresh, fresh) +
         done(1, "read", "nil", stale);
}

TEST(HistoryInput, ComesFromStandardInputAndFromGzip) {
  const Shell shell;
  shell.write("h", stale_read("1", "2"));
  shell.run("gzip -c h > packed && mkdir d && cp packed d/history.edn.gz");
  for (const char* line : {"seedbed check - < h", "cat packed | seedbed check -",
                           "seedbed check packed", "seedbed check d"}) {
    EXPECT_EQ(shell.run(line).code, 1) << line;
  }
  EXPECT_EQ(shell.run("seedbed check - --certificate c < h; seedbed check --verify c packed").code,
            0);
  const Ran cut = shell.run("head -c 40 packed | seedbed check -");
  EXPECT_EQ(cut.code, 4);
  EXPECT_TRUE(is_one_error(cut.err, "standard input: the gzip file is truncated"));
  EXPECT_TRUE(is_one_error(shell.run("seedbed check -").err, "standard input: the file is empty"));
}

TEST(HistoryInput, TimesThatContradictTheLinesWithholdTheVerdict) {
  const std::string history = timed(0, "write", "1", "10", "20") +
                              timed(0, "read", "1", "90", "95") +
                              timed(1, "write", "2", "40", "50");
  for (const char* options : {"", "--consistency strict-serializable"}) {
    const Ran ran = checked(history, options);
    EXPECT_EQ(ran.code, 2) << ran.out;
    EXPECT_TRUE(contains(ran.out, "line 5: time-order")) << ran.out;
  }
  EXPECT_EQ(checked(history, "--json").json()["verdict"], "inconclusive");
  EXPECT_EQ(checked(history, "--order lines").code, 0);
  EXPECT_EQ(checked(history, "--order times").code, 1);
  EXPECT_EQ(checked(history, "--consistency sequential").code, 0) << "either order passes";
  EXPECT_EQ(checked(timed(0, "write", "1", "0.1", "0.2") + timed(0, "read", "1", "0.9", "1.0") +
                    timed(1, "write", "2", "0.4", "0.5"))
                .code,
            2);
}

TEST(HistoryInput, TimesOfConcurrentOperationsMayBeOutOfOrder) {
  const Ran ran = checked(timed(0, "write", "1", "10", "21") + timed(1, "read", "1", "9", "20"));
  EXPECT_EQ(ran.code, 0);
  EXPECT_FALSE(contains(ran.out, "warning")) << ran.out;
  const Ran early = checked(timed(1, "read", "1", "9", "20") + timed(0, "write", "1", "10", "21"));
  EXPECT_EQ(early.code, 1);
  EXPECT_TRUE(contains(early.out, "--order times")) << early.out;
}

TEST(HistoryInput, NoPassIfEveryReadWasLeftOut) {
  for (const char* function : {"add", "write", "append"}) {
    const std::string history = done(0, function, "7", "7") + done(1, "read", "nil", "nil");
    const Ran ran = checked(history, "--json");
    EXPECT_EQ(ran.code, 2) << ran.out;
    EXPECT_TRUE(contains(ran.out, "--nil-read nothing")) << ran.out;
    EXPECT_EQ(checked(history, "--nil-read nothing").code, 1) << function;
    EXPECT_EQ(checked(history, "--consistency strict-serializable").code, 2) << function;
  }
  EXPECT_EQ(checked(done(0, "write", "[1 7]", "[1 7]") + done(0, "read", "[1 nil]", "[1 7]") +
                    done(0, "write", "[2 7]", "[2 7]") + done(0, "read", "[2 nil]", "[2 nil]"))
                .code,
            2);
}

TEST(HistoryInput, SumsDoNotWrap) {
  const std::string most = "9223372036854775807";
  const std::string added = done(0, "add", most, most) + done(0, "add", most, most);
  for (const char* options : {"", "--consistency strict-serializable"}) {
    EXPECT_EQ(checked(added + done(1, "read", "nil", "-2"), options).code, 1) << options;
    EXPECT_EQ(checked(added + done(1, "read", "nil", "18446744073709551614"), options).code, 0);
  }
  const std::string transfer = "{:from 0 :to 1 :amount " + most + "}";
  EXPECT_EQ(
      checked(done(0, "read", "nil", "{0 2 1 2}") + done(0, "transfer", transfer, transfer) +
                  done(0, "transfer", transfer, transfer) + done(0, "read", "nil", "{0 4 1 0}"),
              "--model accounts")
          .code,
      1);
}

TEST(HistoryInput, AKeyFieldAloneDoesNotMakeKeysBeginEmpty) {
  const auto absent = [](std::string_view write, std::string_view read, std::string_view found) {
    return checked(done(0, write, "\"x\"", "\"x\"", ":key \"a\"", ":key \"a\"") +
                   done(1, read, "nil", found, ":key \"b\"", ":key \"b\""));
  };
  EXPECT_EQ(absent("write", "read", "nil").code, 0);
  EXPECT_EQ(absent("put", "get", "nil").code, 0);
  EXPECT_TRUE(contains(absent("put", "get", "\"\"").out, "the format porcupine-kv"));
}

TEST(HistoryInput, WholeNumbersMayHaveAPoint) {
  EXPECT_EQ(checked(R"({"process": 0.0, "index": 0.0, "type": "invoke", "f": "write", "value": 1}
                       {"process": 0, "index": 1.0, "type": "ok", "f": "write", "value": 1.0}
                       {"process": 1.0, "type": "invoke", "f": "read", "value": null}
                       {"process": 1.0, "type": "ok", "f": "read", "value": 1e0})")
                .code,
            0);
  EXPECT_EQ(checked("{:process 0.0 :type :invoke :f :write :value 1}"
                    "{:process 0 :type :ok :f :write :value 1}")
                .code,
            0);
}

TEST(HistoryInput, ACasOfThreeHasAKey) {
  const std::string start =
      done(0, "write", "[:a 1]", "[:a 1]") + done(1, "cas", "[:a 1 2]", "[:a 1 2]");
  EXPECT_EQ(checked(start + done(0, "read", "[:a nil]", "[:a 2]")).code, 0);
  EXPECT_EQ(checked(start + done(0, "read", "[:a nil]", "[:a 1]")).code, 1);
  EXPECT_EQ(checked(done(0, "write", "1", "1") + done(1, "cas", "[0 1 2]", "[0 1 2]")).code, 4);
}

TEST(HistoryOutput, KeepsTextInAnyScript) {
  const Shell shell;
  shell.write("plain", stale_read("\"Köln\"", "\"東京\""));
  shell.write("txn", done(0, "txn", "[[:w 1 1]]", "[[:w 1 1]]") +
                         done(0, "txn", "[[:r \"größe\" nil]]", "[[:r \"größe\" \"Köln\"]]"));
  for (const std::string name : {"plain", "txn"}) {
    EXPECT_TRUE(contains(shell.run("seedbed check --html page " + name).out, "Köln")) << name;
    EXPECT_TRUE(contains(shell.run("seedbed check --json " + name).out, "Köln")) << name;
  }
}

TEST(HistoryOutput, ShowsWhereLongValuesDiffer) {
  const std::string side(70, 'x');
  const auto value = [&](std::string_view middle) {
    return fmt::format("\"{0}{1}{0}\"", side, middle);
  };
  const std::string history = stale_read(value("old"), value("new")) +
                              done(1, "read", "nil", value("new")) +
                              done(1, "read", "nil", value("old"));
  for (const char* options : {"--json", "--json --consistency sequential"}) {
    const std::string message = checked(history, options).json()["message"];
    EXPECT_TRUE(contains(message, "xoldx") && contains(message, "xnewx")) << message;
  }
}

TEST(HistoryOutput, HasNoControlCharacters) {
  const Shell shell;
  const std::string evil = R"("\u001b[31m\u007f\u009b")";
  shell.write("e\x1b\x9b", stale_read(evil, "2"));
  shell.write("refused", done(0, "write", evil, "2"));
  for (const char* arguments : {"check e?? ", "check e?? --json", "check refused", "check e??.none",
                                "export refused --to seedbed", "show e??", "run e??", "e??"}) {
    const Ran ran = shell.run(fmt::format("LC_ALL=C; seedbed {}", arguments));
    EXPECT_NE(ran.code, 0) << arguments;
    EXPECT_EQ((ran.out + ran.err).find_first_of("\x1b\x7f\x9b"), std::string::npos) << arguments;
  }
  EXPECT_TRUE(contains(shell.run("seedbed check refused").err, "\\x1b[31m"));
  EXPECT_TRUE(contains(shell.run("seedbed export e* --to seedbed").out, "\x1b[31m")) << "is data";
}

TEST(ControlFilter, GivesTheSameTextWhereverTheStreamIsCut) {
  const std::string text = "a\x1b[1mö東\x1b[31m\r\xc2\x9b\xe6\n\x1b";
  for (size_t at = 0; at <= text.size(); ++at) {
    ControlFilter filter(Terminal{.colour = true});
    std::string result = filter.filter(text.substr(0, at), false);
    result += filter.filter(text.substr(at), true);
    EXPECT_EQ(result, "a\x1b[1mö東\\x1b[31m\\x0d\\u009b\\xe6\n\\x1b") << at;
  }
}

TEST(HistoryInput, RunningOutOfMemoryIsSaidInWords) {
  if (sanitizers::kAddress) GTEST_SKIP() << "the sanitizer needs its address space";
  const Ran ran = Shell().run("ulimit -v 200000; seedbed check /dev/zero");
  EXPECT_EQ(ran.code, 2);
  EXPECT_TRUE(is_one_error(ran.err, "out of memory"));
}

}  // namespace
}  // namespace seedbed
