// Each rule fails on what it forbids and accepts what it does not. A rule without both is no rule.
#include <gtest/gtest.h>

#include <string>

#include "tests/tidy/global_rules.h"
#include "tests/tidy/include_rules.h"
#include "tests/tidy/name_rules.h"
#include "tests/tidy/shape_rules.h"
#include "tests/tidy/sharing_rules.h"
#include "tests/tidy/text.h"
#include "tests/tidy/tree.h"
#include "tests/tidy/word_rules.h"

namespace seedbed::tidy {
namespace {

Findings includes_of(std::string path, std::string_view header) {
  return check_includes({std::move(path), "#include " + std::string(header) + "\n"});
}

TEST(Text, CodeKeepsItsPlaceWithoutCommentsAndLiterals) {
  EXPECT_EQ(code_only("a; // b\nc"), "a;     \nc");
  EXPECT_EQ(code_only("a /* b\nc */ d"), "a     \n     d");
  EXPECT_EQ(code_only(R"(f("a\"b", 'c');)"), R"(f("    ", ' ');)");
  EXPECT_EQ(code_only("R\"x(a\")x\";"), "R\"      \";");
  EXPECT_EQ(code_only("1'000'000;"), "1'000'000;");
  EXPECT_EQ(code_only("#include \"a.h\"\n"), "#include \"a.h\"\n");
}

TEST(Text, ALineOfUtf8IsAsWideAsItLooks) { EXPECT_EQ(columns("\u00e9\u2192x"), 3); }

TEST(Sharing, IsByMessagesOnly) {
  const auto found = [](std::string code, std::string path = "protocols/raft/server/replica.cc") {
    return check_sharing({std::move(path), std::move(code)}).size();
  };
  EXPECT_EQ(found("static int leader = 0;\n"), 1u);
  EXPECT_EQ(found("  static std::map<NodeId, Replica*> all;\n"), 1u);
  EXPECT_EQ(found("inline Replica* leader{};\n"), 1u);
  EXPECT_EQ(found("setup.views->get<ServerLogs>();\n"), 1u);
  EXPECT_EQ(found("#include \"sim/world/world.h\"\n"), 1u);
  EXPECT_EQ(found("static const std::string kName = \"x\";\nstatic constexpr int kMost = 3;\n"),
            0u);
  EXPECT_EQ(found("static bool votes(int term) {\n  return term == 3;\n}\n"), 0u);
  EXPECT_EQ(found("inline bool votes(int term) { return term == 3; }\n"), 0u);
  EXPECT_EQ(found("#include \"sim/world/env.h\"\n"), 0u);
  EXPECT_EQ(found("setup.views->get<ServerLogs>();\n", "protocols/raft/spec.cc"), 0u);
}

TEST(Includes, MustBeRooted) {
  EXPECT_EQ(includes_of("sim/core/a.cc", "\"a.h\"").size(), 1u);
  EXPECT_EQ(includes_of("sim/core/a.cc", "<sim/core/a.h>").size(), 1u);
  EXPECT_EQ(includes_of("sim/core/a.cc", "\"sim/core/a.h\"").size(), 0u);
}

TEST(Includes, StayWithinTheLayer) {
  EXPECT_EQ(includes_of("sim/core/a.h", "\"sim/world/env.h\"").size(), 1u);
  EXPECT_EQ(includes_of("sim/core/a.h", "<google/protobuf/message.h>").size(), 1u);
  EXPECT_EQ(includes_of("sim/history/a.h", "\"sim/world/env.h\"").size(), 1u);
  EXPECT_EQ(includes_of("sim/check/a.h", "\"sim/run/run.h\"").size(), 1u);
  EXPECT_EQ(includes_of("sim/run/a.h", "\"protocols/raft/core.h\"").size(), 1u);
  EXPECT_EQ(includes_of("sim/run/a.h", "\"sim/explore/hunt.h\"").size(), 1u);
  EXPECT_EQ(includes_of("sim/run/a.h", "\"tools/cli/main.h\"").size(), 1u);
  EXPECT_EQ(includes_of("sim/run/a.h", "<sqlite3.h>").size(), 1u);
  EXPECT_EQ(includes_of("sim/world/a.h", "\"sim/core/time.h\"").size(), 0u);
  EXPECT_EQ(includes_of("sim/core/a.h", "<vector>").size(), 0u);
  EXPECT_EQ(includes_of("sim/report/a.h", "\"sim/explore/hunt.h\"").size(), 0u);
  EXPECT_EQ(includes_of("tests/engine/run/a_test.cc", "\"protocols/registry.h\"").size(), 0u);
}

TEST(Includes, OfAProtocolDependOnThePartThatTheFilePlays) {
  EXPECT_EQ(includes_of("protocols/raft/process.h", "\"sim/check/checker.h\"").size(), 1u);
  EXPECT_EQ(includes_of("protocols/raft/process.h", "<unistd.h>").size(), 1u);
  EXPECT_EQ(includes_of("protocols/raft/checks/invariants.h", "\"sim/run/run.h\"").size(), 1u);
  EXPECT_EQ(includes_of("protocols/raft/core.h", "\"protocols/saga/core.h\"").size(), 1u);
  EXPECT_EQ(includes_of("protocols/raft/process.h", "\"sim/world/env.h\"").size(), 0u);
  EXPECT_EQ(includes_of("protocols/raft/checks/invariants.h", "\"sim/check/checker.h\"").size(),
            0u);
  EXPECT_EQ(includes_of("protocols/calvin/process.h", "\"protocols/raft/core.h\"").size(), 0u);
  EXPECT_EQ(includes_of("protocols/registry.cc", "\"protocols/raft/spec.h\"").size(), 0u);
}

TEST(Includes, AFileOutsideEveryLayerIsAFinding) {
  EXPECT_EQ(includes_of("results/a.cc", "<vector>").size(), 1u);
}

TEST(PureCores, MayNotReachTheWorldEvenThroughAnotherHeader) {
  const SourceFile core{"protocols/raft/core.h", "#include \"protocols/raft/core/log.h\"\n"};
  const SourceFile bad_log{"protocols/raft/core/log.h", "#include \"sim/world/env.h\"\n"};
  const SourceFile good_log{
      "protocols/raft/core/log.h",
      "#include \"sim/core/time.h\"\n#include \"protocols/raft/raft.pb.h\"\n"};
  EXPECT_EQ(check_pure_cores({core, bad_log}).size(), 1u);
  EXPECT_EQ(check_pure_cores({core, good_log}).size(), 0u);
  EXPECT_EQ(check_pure_cores({bad_log}).size(), 1u) << "the folder core/ is pure, whoever uses it";
}

TEST(PureCores, MayStandOnWhatIsPureInAnotherProtocol) {
  const SourceFile core{"protocols/b/core/core.h", "#include \"protocols/a/value.h\"\n"};
  EXPECT_EQ(check_pure_cores({core, {"protocols/a/value.h", ""}}).size(), 0u);
  const SourceFile process{"protocols/a/value.h", "#include \"sim/world/env.h\"\n"};
  EXPECT_EQ(check_pure_cores({core, process}).size(), 1u);
}

TEST(PureCores, IncludeTheFilesThatImplementThem) {
  const SourceFile raft{"protocols/raft/core/raft.h", ""};
  const std::string world = "#include \"sim/world/env.h\"\n";
  const SourceFile part{"protocols/raft/vote.cc",
                        "#include \"protocols/raft/core/raft.h\"\n" + world};
  const SourceFile shell{"protocols/raft/process.cc",
                         "#include \"protocols/raft/process.h\"\n" + world};
  EXPECT_EQ(check_pure_cores({raft, part}).size(), 1u);
  EXPECT_EQ(check_pure_cores({raft, shell}).size(), 0u);
}

TEST(Oracles, ShareFormatsButNoLogicWithTheirSystems) {
  const auto findings = [](const char* path, const std::string& included) {
    return check_oracles({path, "#include \"" + included + "\"\n"}).size();
  };
  const char* model = "protocols/calvin/procedures/reference.h";
  EXPECT_EQ(findings(model, "protocols/calvin/core/encoding.h"), 0u);
  EXPECT_EQ(findings(model, "sim/workload/transaction.h"), 1u);
  EXPECT_EQ(findings("protocols/saga/checks/a.cc", "protocols/saga/core/saga.h"), 1u);
  EXPECT_EQ(findings("protocols/calvin/server/a.cc", model), 1u);
  EXPECT_EQ(findings("protocols/calvin/spec.cc", model), 0u);
  EXPECT_EQ(check_oracles({"protocols/saga/checks/a.cc", "order.price();\n"}).size(), 1u);
  EXPECT_EQ(check_oracles({"protocols/saga/server.cc", "order.price();\n"}).size(), 0u);
}

TEST(Circles, AreFoundBetweenPartsOfOneFolder) {
  const auto file = [](std::string path, const std::string& included) {
    return SourceFile{std::move(path), "#include \"" + included + "\"\n"};
  };
  const SourceFile down = file("sim/check/a/x.h", "sim/check/b/x.h");
  const SourceFile on = file("sim/check/b/x.h", "sim/check/c/x.h");
  const SourceFile back = file("sim/check/c/x.h", "sim/check/a/y.h");
  EXPECT_EQ(check_circles({down, on}).size(), 0u);
  EXPECT_EQ(check_circles({down, on, back}).size(), 3u);
  EXPECT_EQ(check_circles({down, file("sim/run/b/x.h", "sim/check/a/x.h")}).size(), 0u);
}

TEST(BannedWords, EachIsFoundWhereItIsBannedAndNowhereElse) {
  for (const BannedWord& banned : banned_words()) {
    const bool header = banned.word.front() == '<';
    const std::string code = (header ? "#include " : "x = ") + std::string(banned.word) + "\n";
    for (const std::string_view where : banned.where) {
      const Findings findings = check_banned_words({std::string(where) + "a.cc", code});
      ASSERT_EQ(findings.size(), 1u) << banned.word << " in " << where;
      EXPECT_NE(findings[0].message.find(banned.instead), std::string::npos);
    }
    EXPECT_EQ(check_banned_words({"nodes/cpp/a.cc", code}).size(), 0u) << banned.word;
    EXPECT_EQ(check_banned_words({"sim/core/a.cc", "// " + code}).size(), 0u) << banned.word;
  }
  EXPECT_EQ(check_banned_words({"sim/core/a.cc", "operand(1); is_steady_clock;\n"}).size(), 0u);
}

TEST(ProtoMaps, AreFound) {
  EXPECT_EQ(check_proto_maps({"a.proto", "  map<string, int64> votes = 1;\n"}).size(), 1u);
  EXPECT_EQ(check_proto_maps({"a.proto", "  map < string, int64> votes = 1;\n"}).size(), 1u);
  EXPECT_EQ(check_proto_maps({"a.proto", "  // no map<> here\n  bitmap x = 1;\n"}).size(), 0u);
}

TEST(TimedSignals, AreFoundInTests) {
  for (const char* line : {"timeout --preserve-status -s INT 0.3 a", "a & sleep 1; kill -INT $!"}) {
    EXPECT_EQ(check_timed_signals({"tests/a.cc", line}).size(), 1u) << line;
    EXPECT_EQ(check_timed_signals({"docs/a.md", line}).size(), 0u) << line;
  }
  EXPECT_EQ(check_timed_signals({"tests/a.cc", "until a; do sleep 1; done; kill $!"}).size(), 0u);
}

TEST(SentenceSearches, AreFoundInTheProductExceptInCompat) {
  for (const char* line : {"finding.message.find(\"hung\") != npos", "error.what().starts_with(kA)",
                           "run->reason.ends_with(\"ms\")", "if (reason_.rfind(':') > 0)"}) {
    EXPECT_EQ(check_sentence_searches({"tools/cli/a.cc", line}).size(), 1u) << line;
    EXPECT_EQ(check_sentence_searches({"sim/run/stored/a.cc", line}).size(), 0u) << line;
    EXPECT_EQ(check_sentence_searches({"tests/a.cc", line}).size(), 0u) << line;
  }
  EXPECT_EQ(check_sentence_searches({"sim/a.cc", "message.find('\\n'); messages_.find(3);"}).size(),
            0u);
}

TEST(PackedEvidence, IsFoundOutsideOfTheCodec) {
  for (const char* code :
       {R"(result.gap_signs.emplace_back("Q" + role, 1);)",
        "for (const auto& [name, count] : totals.gap_signs) parse(name);",
        "decode_evidence(more); parse(run.gap_signs);",
        "Tally gap_signs() const override { return signs_; } Tally f() { return "
        "encode_evidence(e); }",
        R"(probes.emplace_back(fmt::format("{}: {}", kLateProbe, role), 1);)",
        R"(const std::string prefix = probe.name + ": ";)", "probe.first.substr(prefix.size())"}) {
    EXPECT_EQ(check_packed_evidence({"sim/report/a.cc", code}).size(), 1u) << code;
    EXPECT_EQ(check_packed_evidence({"sim/run/evidence/a.cc", code}).size(), 0u) << code;
  }
}

TEST(PackedEvidence, MayBePassedToTheCodecAndCopied) {
  for (const char* code :
       {"evidence_in(decode_evidence(hunt.totals().gap_signs));",
        "append_evidence(evidence, result.gap_signs);", "add({.gap_signs = result.gap_signs});",
        "Tally gap_signs() const override {\n  RunEvidence e;\n  return encode_evidence(e);\n}",
        "name_with_detail(kLateProbe, role)  // not in gap_signs"})
    EXPECT_EQ(check_packed_evidence({"sim/report/a.cc", code}).size(), 0u) << code;
}

TEST(KindsOfProtocols, AreNamedOnlyByTheTableOfSubjects) {
  const std::string line = "if (protocol.runs_real_servers) return;";
  EXPECT_EQ(check_kinds_of_protocols({"sim/explore/a.cc", line}).size(), 1u);
  EXPECT_EQ(check_kinds_of_protocols({"sim/run/plan/subject.cc", line}).size(), 0u);
}

TEST(NativeStarts, PassOneFunction) {
  for (const char* code :
       {"popen(line, mode);", "  system(line);", "std::system(line);", "execvp(name, words);",
        "posix_spawnp(&pid, name);", "run_natively(words);", "run_tool(command);",
        "Spawned tool(command);", "std::make_unique<Child>(command);"}) {
    EXPECT_EQ(check_native_starts({"sim/driver/a.cc", code}).size(), 1u) << code;
    EXPECT_EQ(check_native_starts({"sim/os/process/native/start.cc", code}).size(), 0u) << code;
  }
  EXPECT_EQ(check_native_starts({"sim/driver/a.cc", "store.system(name); // popen(x)"}).size(), 0u);
}

TEST(FileWriters, AreOutputFiles) {
  EXPECT_EQ(check_file_writers({"tools/cli/a.cc", "std::ofstream file(path);"}).size(), 1u);
  EXPECT_EQ(check_file_writers({"tools/cli/a.cc", "#include <fstream>\nOutputFile f;"}).size(), 0u);
}

TEST(Todos, MustNameATestOrADecision) {
  EXPECT_EQ(check_todos({"a.cc", "// TODO: later\n"}).size(), 1u);
  EXPECT_EQ(check_todos({"a.cc", "// FIXME(somebody)\n"}).size(), 1u);
  EXPECT_EQ(check_todos({"a.cc", "// TODO(Raft.Elects) or TODO(0007)\n"}).size(), 0u);
}

TEST(MachinePaths, AreFoundButPartsOfRelativePathsAreNot) {
  EXPECT_EQ(check_machine_paths({"a.md", "cd /work/tree\n"}).size(), 1u);
  EXPECT_EQ(check_machine_paths({"a.md", "/home/me\n"}).size(), 1u);
  EXPECT_EQ(check_machine_paths({"a.md", "(/root/.cache)\n"}).size(), 1u);
  EXPECT_EQ(check_machine_paths({"a.md", "at/home/ and ./work/ and ${x}/work/\n"}).size(), 0u);
}

TEST(Columns, ALongLineOfCodeIsFoundAndProseIsFree) {
  const std::string line(101, 'x');
  EXPECT_EQ(check_columns({"a.cc", line}).size(), 1u);
  EXPECT_EQ(check_columns({"CMakeLists.txt", line}).size(), 1u);
  EXPECT_EQ(check_columns({"a.cc", line.substr(1)}).size(), 0u);
  EXPECT_EQ(check_columns({"a.md", line}).size(), 0u);
}

std::string repeat(const std::string& line, int times) {
  std::string text;
  for (int i = 0; i < times; ++i) text += line;
  return text;
}

TEST(FileLength, AFileThatIsTooLongIsFound) {
  EXPECT_EQ(check_file_length({"a.cc", repeat("\n", 801)}).size(), 1u);
  EXPECT_EQ(check_file_length({"a.cc", repeat("\n", 800)}).size(), 0u);
}

Findings with_body(const std::string& head, int body, const std::string& tail = "") {
  return check_function_length({"a.cc", head + " {\n" + repeat("  x;\n", body) + "}\n" + tail});
}

TEST(FunctionLength, EveryKindOfFunctionIsMeasured) {
  for (const std::string head : {
           "void f()",
           "static int f(int a, int b) const noexcept",
           "auto f(int x) -> std::vector<int>",
           "template <class T, class U = int> T Type<T>::f(T t)",
           "Type::Type() : a_{1}, b_(2)",
           "Type::Type() : Base{f(1)}, b_{}",
           "TEST(Suite, Name)",
           "bool operator==(const A& a, const B& b)",
           "int f(std::vector<int> x = {1, 2})",
           "namespace a { namespace { struct X { enum Y { kA, kB }; int z = 0; void f()",
           "class X {\n public:\n  struct Y { void f()",
           "#define M {\nconst int a[] = {1, 2};\nvoid f()",
           "extern \"C\" void* f(size_t n)",
           "extern \"C\" {\nvoid* f(size_t n)",
       }) {
    EXPECT_EQ(with_body(head, 70).size(), 1u) << head;
    EXPECT_EQ(with_body(head, 68).size(), 0u) << head;
  }
}

TEST(FunctionLength, TypesNamespacesAndTablesMayBeLong) {
  for (const std::string head :
       {"namespace a", "struct X", "class X : public Y<int()>", "enum class X : int",
        "template <class T> class X", "const Table kTable =", "const std::vector<int> kTable"}) {
    EXPECT_EQ(with_body(head, 200, ";").size(), 0u) << head;
  }
}

TEST(FunctionLength, ALambdaBelongsToTheFunctionAroundIt) {
  const std::string lambda = "  auto g = [] {\n" + repeat("  x;\n", 60) + "  };\n";
  const std::string text = "void f() {\n" + lambda + lambda + "}\n";
  EXPECT_EQ(check_function_length({"a.cc", text}).size(), 1u);
}

TEST(Depth, AFifthLevelIsFound) {
  EXPECT_EQ(check_depth({"a/b/c/d/e/f.cc", ""}).size(), 1u);
  EXPECT_EQ(check_depth({"a/b/c/d/f.cc", ""}).size(), 0u);
}

TEST(FolderSize, The51stFileIsFound) {
  std::vector<SourceFile> tree = {{"a/b/other.cc", ""}};
  for (int i = 0; i < 50; ++i) tree.push_back({"a/" + std::to_string(i) + ".cc", ""});
  EXPECT_EQ(check_folder_sizes(tree).size(), 0u);
  tree.push_back({"a/50.cc", ""});
  EXPECT_EQ(check_folder_sizes(tree).size(), 1u);
}

TEST(PragmaOnce, IsNeededOnce) {
  EXPECT_EQ(check_pragma_once({"a.h", "int x;\n"}).size(), 1u);
  EXPECT_EQ(check_pragma_once({"a.h", "#pragma once\n#pragma once\n"}).size(), 1u);
  EXPECT_EQ(check_pragma_once({"a.h", "#pragma once\n"}).size(), 0u);
}

TEST(PageTitle, IsNeededOnceAndFirst) {
  EXPECT_EQ(check_page_title({"a.md", "text\n"}).size(), 1u);
  EXPECT_EQ(check_page_title({"a.md", "# A\n\n# B\n"}).size(), 1u);
  EXPECT_EQ(check_page_title({"a.md", "text\n# A\n"}).size(), 1u);
  EXPECT_EQ(check_page_title({"a.md", "---\nname: a\n---\n# A\n"}).size(), 0u);
  EXPECT_EQ(check_page_title({"a.md", "---\nname: a\n---\ntext\n"}).size(), 1u);
  EXPECT_EQ(check_page_title({"a.md", ""}).size(), 1u);
  EXPECT_EQ(check_page_title({"a.md", "# A\n\n```\n# comment\n```\n## B\n"}).size(), 0u);
}

TEST(TypeNames, AreUsedOnceInANamespace) {
  const std::string shared = "namespace seedbed {\nstruct Row {\n};\n}  // namespace seedbed\n";
  const std::string own =
      "namespace seedbed {\nnamespace {\nstruct Row {\n};\n}  // namespace\n"
      "}  // namespace seedbed\n";
  const std::string other = "namespace seedbed::raft {\nstruct Row {\n};\n";
  EXPECT_EQ(check_type_names({{"sim/a.h", shared}, {"sim/b.cc", shared}}).size(), 1u);
  EXPECT_EQ(check_type_names({{"sim/a.h", shared}, {"tests/b.cc", shared}}).size(), 1u);
  EXPECT_EQ(check_type_names({{"tests/a.h", shared}, {"tests/b.cc", shared}}).size(), 0u);
  EXPECT_EQ(check_type_names({{"sim/a.h", shared}, {"sim/b.cc", own}}).size(), 0u);
  EXPECT_EQ(check_type_names({{"sim/a.h", shared}, {"sim/b.h", other}}).size(), 0u);
}

TEST(Exceptions, ExcuseTheirRuleInTheirFilesOnly) {
  const Findings findings = {{"a/b.cc", 1, "todo", ""}, {"a/b.cc", 2, "columns", ""}};
  const std::vector<Exception> excuse = {{"a/", "todo", "why"}, {"c/", "todo", "why"}};
  ASSERT_EQ(without_exceptions(findings, excuse).size(), 1u);
  EXPECT_EQ(without_exceptions(findings, excuse)[0].rule, "columns");
  ASSERT_EQ(idle_exceptions(findings, excuse).size(), 1u);
  EXPECT_EQ(idle_exceptions(findings, excuse)[0].files, "c/");
}

TEST(Globals, AreFoundInNamespacesClassesAndFunctions) {
  for (const char* const line : {"Strace* one = nullptr;", "constinit std::array<char, 9> one{};",
                                 "  static inline const Files* one = nullptr;",
                                 "  static std::map<int, std::shared_ptr<const Image>> one;",
                                 "  static StackPool one(3);"}) {
    const Findings found = mutable_globals({"sim/os/supervisor/a.cc", line});
    ASSERT_EQ(found.size(), 1u) << line;
    EXPECT_EQ(found[0].message, "one");
  }
  for (const char* const line :
       {"constexpr int kOne = 1;", "  static const bool one = ask();", "  int one = 0;",
        "class One;", "  static int one() {", "using One = int;"})
    EXPECT_EQ(to_string(mutable_globals({"sim/os/supervisor/a.cc", line})), "");
}

}  // namespace
}  // namespace seedbed::tidy
