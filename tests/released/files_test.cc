// Files that were stored with a release: today's program says of them what was said then.
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/places/places.h"
#include "tests/released/told.h"
#include "tests/pattern/pattern.h"

namespace seedbed::released {
namespace {

namespace fs = std::filesystem;

const fs::path kHere = fs::path(repository()) / "tests/released";
const fs::path kFiles3b3874d2 = kHere / "files-3b3874d2";
const fs::path kFilesBda2e7a5 = kHere / "files-bda2e7a5";
const fs::path kFiles9763bd3c = kHere / "files-9763bd3c";
const fs::path kFiles1b806b82 = kHere / "files-1b806b82";
const fs::path kFiles097c50d8 = kHere / "files-097c50d8";
const fs::path kFilesE5757960 = kHere / "files-e5757960";
constexpr std::string_view kReadme = "README.txt";

// The folders of files, one for each release that left some.
std::vector<fs::path> releases() {
  std::vector<fs::path> folders;
  for (const fs::directory_entry& folder : fs::directory_iterator(kHere)) {
    if (fs::exists(folder.path() / kReadme)) folders.push_back(folder.path());
  }
  return folders;
}

std::string read(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

// Runs the command as it was run then, beside a fresh copy of the files.
Told tell(const fs::path& files, const std::string& command) {
  std::string pattern = (fs::temp_directory_path() / "seedbed-released-XXXXXX").string();
  EXPECT_NE(mkdtemp(pattern.data()), nullptr);
  const fs::path place = pattern;
  fs::copy(files, place / "files", fs::copy_options::recursive);
  fs::create_directory(place / "bin");
  fs::create_symlink(program("seedbed"), place / "bin" / "seedbed");
  const std::string line = "cd '" + (place / "files").string() + "' && unset SEEDBED_ROOT; PATH='" +
                           (place / "bin").string() + "':\"$PATH\"; ( " + command +
                           " ) >../output 2>&1 </dev/null";
  const int status = std::system(line.c_str());
  Told told{.command = command,
            .output = read(place / "output"),
            .status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status)};
  fs::remove_all(place);
  return told;
}

TEST(ReleasedFiles, AreOpenedAndJudgedAsTheyWereThen) {
  EXPECT_FALSE(releases().empty());
  for (const fs::path& files : releases()) {
    // These READMEs have no transcripts.
    if (files == kFiles3b3874d2 || files == kFilesBda2e7a5) continue;
    const std::vector<Told> all = told_in(read(files / kReadme));
    EXPECT_FALSE(all.empty()) << files;
    for (const Told& then : all) {
      const Told now = tell(files, then.command);
      EXPECT_EQ(lost(then, now), "") << files << "\n$ " << then.command << "\n" << now.output;
    }
  }
}

// A command, with what the README of its folder says of it.
struct Documented {
  std::string command;
  int status = 0;
  std::vector<std::string> output;  // parts of it; the first is its beginning
};

std::vector<Documented> commands_of_3b3874d2() {
  const std::string same = "the same, event by event";
  return {
      {"seedbed check calvin.seedtrace", 0, {"PASS"}},
      {"seedbed check saga.seedtrace", 0, {"PASS"}},
      {"seedbed check crdt.seedtrace", 0, {"PASS"}},
      {"seedbed replay calvin.seedtrace", 0, {"PASS", same}},
      {"seedbed replay saga.seedtrace", 0, {"PASS", same}},
      {"seedbed replay crdt.seedtrace", 0, {"PASS", same}},
      {"seedbed replay calvin.repro", 1, {"VIOLATION", "\n  OneOrder: "}},
      {"seedbed replay crdt.repro", 1, {"VIOLATION", "\n  OrderedOnce: "}},
      {"seedbed check command.seedtrace", 1, {"VIOLATION", "\n  UniqueIds: "}},
      {"seedbed replay command.seedtrace", 1, {"VIOLATION", same}},
      {"seedbed replay command.repro", 1, {"VIOLATION", "\n  UniqueIds: "}},
      {"seedbed regress .",
       1,
       {"", "ok      calvin.repro", "ok      crdt.repro", "FAILED  command.repro  is back"}},
      {"seedbed list findings --store hunt.sqlite", 0, {"", "violation", "OrderedOnce", "--seed 6"}},
      {"seedbed check skew.edn --consistency serializable", 1, {"VIOLATION", "G2-item"}},
      {"seedbed check --verify skew.cert", 0, {"PASS", "serializable"}},
      {"seedbed check --verify snapshot.cert", 0, {"PASS", "snapshot-isolation"}},
      {"seedbed learn hint exactly-once", 0, {"Hint 2 of 4"}},
      {"seedbed learn grade exactly-once --key example",
       1,
       {"", "FAIL  crashes", "AtLeastOnce: ", "60 of 100 points"}}};
}

void expect_as_documented(const Documented& then, const fs::path& files = kFiles3b3874d2) {
  const Told now = tell(files, "COLUMNS=200; export COLUMNS; " + then.command);
  SCOPED_TRACE("$ " + then.command + "\n" + now.output);
  EXPECT_EQ(now.status, then.status);
  EXPECT_TRUE(now.output.starts_with(then.output.front()));
  for (const std::string& part : then.output) {
    EXPECT_NE(now.output.find(part), std::string::npos) << part;
  }
}

TEST(FilesOf3b3874d2, AreJudgedAsTheirReadmeSays) {
  for (const Documented& then : commands_of_3b3874d2()) expect_as_documented(then);
}

void expect_all_of_readme_among(const std::vector<Documented>& commands, const fs::path& files) {
  const Regex listed(R"(\n  (seedbed .*?)  +.*exit (\d))");
  const std::string readme = read(files / kReadme);
  std::vector<std::string> documented;
  for (const RegexMatch& match : listed.search_all(readme)) {
    documented.push_back(match[1] + ": " + match[2]);
  }
  std::vector<std::string> tested;
  for (const Documented& one : commands) {
    tested.push_back(one.command + ": " + std::to_string(one.status));
  }
  EXPECT_EQ(tested, documented);
}

TEST(FilesOf3b3874d2, EveryCommandOfTheReadmeIsTestedWithItsExitStatus) {
  expect_all_of_readme_among(commands_of_3b3874d2(), kFiles3b3874d2);
}

TEST(FilesOf3b3874d2, TheCommandsThatMadeThemStillWork) {
  const std::string tiny =
      " --seed 1 --set workload.operations=4 --set clients=2 --set faults.begin_ms=50"
      " --set faults.end_ms=400 --set limits.settle_ms=200 --trace new.seedtrace";
  const std::string shrink = " --record a.repro >a.txt; seedbed shrink a.repro --out b.repro --time 1s";
  const std::vector<Documented> commands{
      {"seedbed run calvin/registers" + tiny, 0, {"PASS"}},
      {"seedbed run saga/crashes" + tiny, 0, {"PASS"}},
      {"seedbed run crdt/cart --seed 1 --set workload.operations=8 --set faults.end_ms=800"
       " --set limits.settle_ms=200 --trace new.seedtrace", 0, {"PASS"}},
      {"seedbed run calvin/partitions --seed 1 --json --mutant calvin.b04-leaves-out-late-batches" + shrink,
       0, {"SHRUNK", "OneOrder"}},
      {"seedbed run crdt/cart --seed 6 --json --mutant crdt.orders-anywhere" + shrink, 0, {"SHRUNK", "OrderedOnce"}},
      {"seedbed run maelstrom/unique-ids --command 'python3 ids.py' --seed 1"
       " --set workload.operations=20 --set faults.end_ms=2000 --set 'faults.dose[crash].slots=4'"
       " --trace new.seedtrace --record new.repro", 1, {"", "UniqueIds: "}},
      {"seedbed hunt crdt/cart --mutant crdt.orders-anywhere --seeds 10 --workers 1"
       " --store hunt.sqlite", 1, {"FOUND", "OrderedOnce"}},
      {"seedbed check skew.edn --consistency serializable --certificate new.cert", 1, {"VIOLATION"}},
      {"seedbed check skew.edn --consistency snapshot-isolation --certificate new.cert", 0, {"PASS"}},
      {"seedbed learn start exactly-once --lang python --dir new", 0, {"exactly-once"}},
      {"seedbed learn grade exactly-once --key example --json --junit new.xml", 1, {"{", "\"points\":60,"}}};
  for (const Documented& then : commands) expect_as_documented(then);
}

TEST(FilesOfbda2e7a5, AreJudgedAsTheirReadmeSays) {
  const std::vector<Documented> commands{
      {"seedbed check kv.seedtrace", 1, {"VIOLATION", "Linearizable"}},
      {"seedbed check dynamo.seedtrace", 0, {"EXPECTED WEAKNESS"}},
      {"seedbed check journey.seedtrace", 0, {"EXPECTED WEAKNESS"}},
      {"seedbed replay kv.repro", 1, {"VIOLATION", "\n  Linearizable: "}},
      {"seedbed replay spanner.repro", 1, {"VIOLATION"}},
      {"seedbed replay guided.repro", 1, {"VIOLATION", "\n  CommitTermRule: "}},
      {"seedbed merge shard1.sqlite shard2.sqlite", 1, {"", "\nFOUND", " 30 "}},
      {"seedbed list findings --store guided.sqlite", 0, {"", "violation", "CommitTermRule"}}};
  expect_all_of_readme_among(commands, kFilesBda2e7a5);
  for (const Documented& then : commands) expect_as_documented(then, kFilesBda2e7a5);
}

// The rows of the README by their folder. The last had the exit status 5, by a fault of that
// release.
std::vector<std::pair<std::string, Documented>> commands_of_9763bd3c() {
  return {
      {"exec", {"cc -g -pthread -o counter counter.c", 0, {""}}},
      {"exec", {"./counter", 0, {"counter 2"}}},
      {"exec", {"seedbed exec --replay counter.repro -- ./counter", 1, {"", "counter 1"}}},
      {"exec", {"seedbed exec --replay counter.repro", 1, {"", "counter 1"}}},
      {"exec", {"seedbed replay counter.repro", 1, {"", "VIOLATION", "\n  Succeeds: "}}},
      {"stalls", {"seedbed replay tally.repro", 1, {"VIOLATION", "\n  ProgramRuns: ", "stall"}}},
      {"stalls", {"seedbed regress .", 1, {"", "tally.repro  is back"}}},
      {"compose", {"seedbed compose compose.yaml", 0, {"", "protocol: \"servers\"", "PORT=8080"}}},
      {"compose", {"seedbed replay notes.repro", 1, {"VIOLATION", "\n  Linearizable: "}}},
      {"compose", {"seedbed regress .", 1, {"", "notes.repro  is back"}}},
      {"compose", {"seedbed check notes.seedtrace", 1, {"VIOLATION", "Linearizable"}}},
      {"compose", {"seedbed show notes.seedtrace", 0, {"", "crash"}}},
      {"compose", {"seedbed export notes.seedtrace --to pcapng --out notes.pcapng", 0, {""}}},
      {"compose", {"seedbed list findings --store hunt.sqlite", 0, {"", "violation", "Linearizable"}}},
      {"compose", {"seedbed merge hunt.sqlite", 1, {"", "\nFOUND", " 12 "}}},
      {"store", {"seedbed regress .", 1, {"", "is back", "acknowledged commits survive"}}},
      {"store", {"seedbed replay store.repro", 1, {"VIOLATION", "acknowledged commits survive"}}}};
}

TEST(FilesOf9763bd3c, AreJudgedAsTheirReadmeSays) {
  for (auto [folder, then] : commands_of_9763bd3c()) {
    // This row runs the racy program without Seedbed, where a busy machine may show the race.
    if (then.command == "./counter") then = {"./counter | grep -x 'counter [12]'", 0, {"counter"}};
    if (folder == "exec") then.command = "cc -g -pthread -o counter counter.c && " + then.command;
    if (then.command.ends_with(".pcapng")) then.command += " && test -s notes.pcapng";
    expect_as_documented(then, kFiles9763bd3c / folder);
  }
}

void expect_all_rows_among(const std::vector<std::pair<std::string, Documented>>& commands,
                           const fs::path& files) {
  const Regex row(R"(\n\| `(\w+)` \| `(.*?)`.*\| (\d) \|)");
  const std::string readme = read(files / "README.md");
  std::vector<std::string> documented;
  for (const RegexMatch& match : row.search_all(readme)) {
    documented.push_back(match[1] + ": " + match[2] + ": " + match[3]);
  }
  std::vector<std::string> tested;
  for (const auto& [folder, one] : commands) {
    tested.push_back(folder + ": " + one.command + ": " + std::to_string(one.status));
  }
  EXPECT_EQ(tested, documented);
}

TEST(FilesOf9763bd3c, EveryCommandOfTheReadmeIsTestedWithItsExitStatus) {
  auto commands = commands_of_9763bd3c();
  commands.back().second.status = 5;
  expect_all_rows_among(commands, kFiles9763bd3c);
}

TEST(FilesOf1b806b82, AreJudgedAsTheirReadmeSays) {
  const std::vector<std::pair<std::string, Documented>> commands{
      {"exec", {"cc -g -pthread -o counter counter.c", 0, {""}}},
      {"exec", {"seedbed exec --replay counter.repro", 1, {"", "counter 1"}}},
      {"exec", {"seedbed replay counter.repro --json", 1, {"", "\"check\":\"Succeeds\""}}},
      {"exec", {"cc -g -O1 -pthread -o counter counter.c", 0, {""}}},
      {"exec", {"seedbed regress .", 1, {"", "counter.repro  is back"}}},
      {"bundle", {"seedbed replay coin.bundle", 1, {"", "VIOLATION", "Succeeds", "the same run"}}},
      {"bundle", {"seedbed exec --replay coin.bundle", 1, {"", "tails"}}},
      {"bundle", {"cc -O1 -static -nostdlib -DFIXED -o coin coin.c", 0, {""}}},
      {"bundle", {"seedbed replay coin.bundle --overlay coin", 0, {"", "PASS"}}},
      {"kit", {"seedbed replay register.repro", 1, {"", "VIOLATION", "\n  Linearizable: "}}},
      {"kit", {"seedbed replay register.repro --inside store -- ls /data", 0, {""}}},
      {"kit", {"seedbed regress .", 1, {"", "register.repro  is back"}}},
      {"kit", {"seedbed hunt server.textproto --seeds 20 --fail-fast --workers 1 --store none", 1, {"", "FOUND"}}},
      {"kit", {"seedbed merge controls.sqlite", 0, {"", "PASS", "3 runs", "\n  controls "}}},
      {"compose", {"seedbed replay notes.repro", 1, {"", "VIOLATION", "\n  Linearizable: "}}},
      {"compose", {"seedbed regress .", 1, {"", "notes.repro  is back"}}},
      {"compose", {"seedbed check notes.seedtrace", 1, {"VIOLATION", "Linearizable"}}},
      {"compose", {"seedbed replay notes.seedtrace", 1, {"", "VIOLATION"}}},
      {"play", {"seedbed replay play.repro", 0, {"PASS", "crash", "partition"}}},
      {"json", {"seedbed run calm.json --seed 1", 0, {"PASS"}}}};
  expect_all_rows_among(commands, kFiles1b806b82);
  // Each command gets a fresh copy of its folder, so it repeats the folder's latest build.
  std::map<std::string, std::string> builds;
  for (auto [folder, then] : commands) {
    if (then.command.starts_with("cc ")) builds[folder] = then.command + " && ";
    then.command = builds[folder] + then.command;
    expect_as_documented(then, kFiles1b806b82 / folder);
  }
}

// `stored` is the JSON that the release printed for `command`.
void expect_every_field(const fs::path& files, const std::string& command, const char* stored) {
  const auto now = nlohmann::json::parse(tell(files, command + " 2>/dev/null").output);
  const auto then = nlohmann::json::parse(read(files / stored)).flatten();
  static const Regex kItemOfList(R"(/\d+$)");  // another run may have fewer
  for (const auto& field : then.items()) {
    if (kItemOfList.search(field.key())) continue;
    if (field.key() == "/probes/servers.cut_log_line") continue;  // no line is cut any more
    EXPECT_TRUE(now.contains(nlohmann::json::json_pointer(field.key()))) << field.key();
  }
}

constexpr const char* kReplayOfCounter =
    "cc -g -pthread -o counter counter.c && seedbed replay counter.repro --json";

TEST(FilesOf1b806b82, AReplayStillHasEveryFieldOfItsJson) {
  expect_every_field(kFiles1b806b82 / "exec", kReplayOfCounter, "replay.json");
}

// The rows of the README by their folder.
std::vector<std::pair<std::string, Documented>> commands_of_097c50d8() {
  return {
      {"exec", {"cc -g -pthread -o counter counter.c", 0, {""}}},
      {"exec", {"seedbed exec --replay counter.repro", 1, {"", "counter 1"}}},
      {"exec", {"seedbed regress .", 1, {"", "counter.repro  is back"}}},
      {"bundle", {"seedbed replay coin.bundle", 1, {"", "VIOLATION", "the same run"}}},
      {"http", {"seedbed replay notes.repro", 1, {"", "VIOLATION", "\n  Linearizable: "}}},
      {"http", {"seedbed regress .", 1, {"", "notes.repro  is back"}}},
      {"http", {"seedbed check notes.seedtrace", 1, {"VIOLATION", "Linearizable"}}},
      {"http", {"seedbed merge hunt.sqlite", 1, {"", "FOUND", " 1 run"}}},
      {"containers", {"seedbed replay job.repro", 1, {"", "VIOLATION", "\n  ProgramRuns: "}}},
      {"containers", {"seedbed regress .", 1, {"", "job.repro  is back"}}},
      {"suite_node", {"seedbed replay found/heads.repro", 1, {"", "VIOLATION", "Succeeds"}}},
      {"suite_pytest", {"seedbed replay found/heads.repro", 1, {"", "VIOLATION", "Succeeds"}}},
      {"suite_go", {"seedbed regress found", 1, {"", "heads.repro  is back"}}},
      {"play", {"seedbed replay timers.repro", 0, {"PASS"}}},
      {"play", {"seedbed replay cut.repro", 0, {"PASS"}}},
      {"play", {"seedbed replay puzzle.repro", 1, {"VIOLATION"}}},
      {"builtin", {"seedbed replay vote.repro", 1, {"VIOLATION", "\n  VoteDurable: "}}},
      {"builtin", {"seedbed check regions.seedtrace", 0, {"PASS"}}},
      {"builtin", {"seedbed merge hunt.sqlite", 1, {"", "FOUND", "VoteDurable"}}},
      {"history", {"seedbed check stale.seedbed", 1, {"VIOLATION"}}},
      {"history", {"seedbed check --verify stale.cert", 0, {"PASS"}}}};
}

TEST(FilesOf097c50d8, AreJudgedAsTheirReadmeSays) {
  expect_all_rows_among(commands_of_097c50d8(), kFiles097c50d8);
  for (auto [folder, then] : commands_of_097c50d8()) {
    if (folder.starts_with("suite_")) continue;
    // A present default hides this bug: see upgrade_test.py.
    if (folder == "containers" && then.command == "seedbed regress .")
      then = {then.command, 2, {"", "still fails with the recorded one"}};
    if (folder == "exec") then.command = "cc -g -pthread -o counter counter.c && " + then.command;
    expect_as_documented(then, kFiles097c50d8 / folder);
  }
}

TEST(SuitesOf097c50d8, AreJudgedAsTheirReadmeSays) {
  // pytest may belong to another Python than the one that the reproducer runs.
  const std::string find_pytest =
      "export PYTHONPATH=$(python3 -c 'import pytest; print(pytest.__path__[0])')/..";
  const std::string runners = "node --version && go version && python3 -c 'import pytest'";
  if (tell(kFiles097c50d8 / "play", runners).status != 0) GTEST_SKIP() << "needs " << runners;
  for (auto [folder, then] : commands_of_097c50d8()) {
    if (folder == "suite_pytest") then.command = find_pytest + "; " + then.command;
    if (folder.starts_with("suite_")) expect_as_documented(then, kFiles097c50d8 / folder);
  }
  expect_every_field(kFiles097c50d8 / "suite_node",
                     "seedbed exec --suite --seeds 3 --workers 1 --record new --json -- node --test",
                     "suite.json");
}

TEST(FilesOf097c50d8, AReplayStillHasEveryFieldOfItsJson) {
  expect_every_field(kFiles097c50d8 / "exec", kReplayOfCounter, "replay.json");
}

TEST(FilesOfe5757960, AreJudgedAsTheirReadmeSays) {
  const std::vector<std::pair<std::string, Documented>> commands{
      {"builtin", {"seedbed replay vote.repro", 1, {"VIOLATION", "\n  VoteDurable: "}}},
      {"builtin", {"seedbed check vote.seedtrace", 1, {"VIOLATION", "VoteDurable"}}},
      {"history", {"seedbed check stale.edn", 1, {"VIOLATION"}}},
      {"history", {"seedbed check --verify stale.cert", 0, {"PASS"}}},
      {"costs", {"seedbed compare --check-costs costs.json", 0, {"PASS"}}},
      {"requests", {"seedbed replay visits.repro", 1, {"", "VIOLATION", "Overlap"}}},
      {"requests", {"seedbed regress .", 1, {"", "visits.repro  is back"}}},
      {"requests", {"seedbed check visits.seedtrace", 1, {"VIOLATION", "Overlap"}}},
      {"requests", {"seedbed merge hunt.sqlite", 1, {"", "FOUND"}}},
      {"suite", {"seedbed exec --replay found/disturbed.repro", 1, {"", "starts empty"}}},
      {"function", {"cc -g -o move move.c", 0, {""}}},
      {"function", {"seedbed replay move.repro", 1, {"", "VIOLATION", "\n  ProgramRuns: "}}},
      {"function", {"seedbed regress .", 1, {"", "move.repro  is back"}}}};
  expect_all_rows_among(commands, kFilesE5757960);
  const bool has_node = fs::exists("/usr/bin/node");  // which the suite's reproducer names
  for (auto [folder, then] : commands) {
    if (folder == "function") then.command = "cc -g -o move move.c && " + then.command;
    if (folder != "suite" || has_node) expect_as_documented(then, kFilesE5757960 / folder);
  }
  expect_as_documented({"seedbed list findings --store hunt.sqlite", 0, {"", "Overlap", "merge"}},
                       kFilesE5757960 / "requests");
}

TEST(Told, IsReadWithItsExitStatus) {
  const auto all = told_in(
      "about a\n\n$ seedbed check a\nPASS  a\n(exit status 0)\n\n$ b\n"
      "(exit status 1)\n");
  ASSERT_EQ(all.size(), 2u);
  EXPECT_EQ(all[0].command, "seedbed check a");
  EXPECT_EQ(all[0].output, "PASS  a\n");
  EXPECT_EQ(all[1].status, 1);
}

TEST(Told, MayUseOtherWordsButNotOtherFacts) {
  const Told then{"seedbed check a", "VIOLATION  a\n  read  3 operations\n  AckLost: n2 lost 7\n",
                  1};
  const auto loses = [&](std::string output, int status) {
    return lost(then, {then.command, std::move(output), status});
  };
  EXPECT_EQ(loses("VIOLATION  a\n  read  all 3 of them\n  AckLost: 2 forgot 7\n  more\n", 1), "");
  EXPECT_EQ(loses("VIOLATION  a\n  read  4 operations\n  AckLost: n2 lost 7\n", 1), "read 3\n");
  EXPECT_EQ(loses("VIOLATION  a\n  read  3 operations\n  LogLost: n2 lost 7\n", 1),
            "AckLost: 2 7\n");
  EXPECT_EQ(loses("PASS  a\n  read  3 operations\n  AckLost: n2 lost 7\n", 1), "VIOLATION\n");
  EXPECT_EQ(loses(then.output, 0), "exit status 0, not 1");
}

TEST(Told, OfAStoreIsEveryFindingWhereverTheLineBreaks) {
  const Told then{"seedbed list findings", " violation  a  X  seedbed run a\n   --seed 0x5\n", 0};
  const auto loses = [&](std::string output) { return lost(then, {then.command, output, 0}); };
  EXPECT_EQ(loses("  violation  a  X  seedbed run\n  a --seed 0x5\n  liveness  b  --seed 0x6\n"),
            "");
  EXPECT_EQ(loses("  violation  a  X  seedbed run a --seed 0x6\n"),
            "violation a X seedbed run a --seed 0x5\n");
}

TEST(Told, OfARunMayBeAnotherVerdictButNoError) {
  const Told traced{"seedbed replay a.seedtrace", "VIOLATION  a\n", 1};
  EXPECT_EQ(lost(traced, {traced.command, "PASS  a\n", 0}), "");
  EXPECT_NE(lost(traced, {traced.command, "seedbed: error: a.seedtrace: too old\n", 4}), "");
  EXPECT_NE(lost(traced, {traced.command, "", 139}), "");
  const Told kept{"seedbed replay a.repro", "VIOLATION  a\n  AckLost: n2 lost 7\n", 1};
  EXPECT_EQ(lost(kept, {kept.command, "VIOLATION  a\n  AckLost: n1 lost 8\n", 1}), "");
  EXPECT_EQ(lost(kept, {kept.command, "VIOLATION  a\n  LogLost: n1 lost 8\n", 1}), "AckLost:\n");
}

}  // namespace
}  // namespace seedbed::released
