#include "tests/tidy/word_rules.h"

#include <algorithm>
#include <cctype>

#include "tests/pattern/pattern.h"
#include "tests/tidy/text.h"

namespace seedbed::tidy {
namespace {

const std::vector<std::string_view> kSimulated = {"sim/core/",  "sim/world/",   "sim/fault/",
                                                  "sim/trace/", "sim/history/", "sim/check/",
                                                  "protocols/"};
const std::vector<std::string_view> kNoFiles = {"sim/core/",    "sim/world/", "sim/fault/",
                                                "sim/history/", "sim/check/", "protocols/"};
const std::vector<std::string_view> kOrdered = {"sim/core/", "sim/world/", "sim/fault/",
                                                "protocols/"};
const std::vector<std::string_view> kProtocols = {"protocols/"};
const std::vector<std::string_view> kProduct = {"sim/", "protocols/", "tools/"};

constexpr std::string_view kTime = "virtual time: Env::now() in a process, Time in sim/";
constexpr std::string_view kChoice = "a keyed choice (sim/core/choice.h)";
constexpr std::string_view kOneThread = "a run has one thread: use fibers, Mailbox and Future";
constexpr std::string_view kTotalOrder =
    "std::map, std::set or a sorted vector: their order is total";
constexpr std::string_view kStableText = "message_text or field_text: they add no random spaces";

bool is_product_code(std::string_view path) {
  return (path.ends_with(".h") || path.ends_with(".cc")) &&
         (path.starts_with("sim/") || path.starts_with("protocols/") ||
          path.starts_with("tools/cli/"));
}

}  // namespace

const std::vector<BannedWord>& banned_words() {
  static const std::vector<BannedWord> kWords = {
      {"system_clock", kSimulated, kTime},
      {"steady_clock", kSimulated, kTime},
      {"high_resolution_clock", kSimulated, kTime},
      {"clock_gettime", kSimulated, kTime},
      {"gettimeofday", kSimulated, kTime},
      {"time(nullptr)", kSimulated, kTime},
      {"sleep_for", kSimulated, "Env::sleep: it takes virtual time"},
      {"sleep_until", kSimulated, "Env::sleep: it takes virtual time"},
      {"usleep", kSimulated, "Env::sleep: it takes virtual time"},
      {"<random>", kSimulated, kChoice},
      {"random_device", kSimulated, kChoice},
      {"mt19937", kSimulated, kChoice},
      {"rand(", kSimulated, kChoice},
      {"srand(", kSimulated, kChoice},
      {"std::shuffle", kSimulated, "a shuffle over keyed choices: std's differs between libraries"},
      {"std::hash", kSimulated, "hash_bytes or mix (sim/core/hash.h): the same on every machine"},
      {"getenv", kSimulated, "an option of the scenario"},
      {"<thread>", kSimulated, kOneThread},
      {"<mutex>", kSimulated, kOneThread},
      {"<future>", kSimulated, kOneThread},
      {"<condition_variable>", kSimulated, kOneThread},
      {"std::async", kSimulated, kOneThread},
      {"thread_local", kSimulated, "a member: state that outlives a run is hidden state"},
      {"<fstream>", kNoFiles, "Env's disk in a process; text passed by the caller in sim/"},
      {"fopen", kNoFiles, "Env's disk in a process; text passed by the caller in sim/"},
      {"unordered_map", kOrdered, kTotalOrder},
      {"unordered_set", kOrdered, kTotalOrder},
      {"catch (...)", kProtocols, "named exceptions: this would swallow ProcessKilled"},
      {"fmt::join", kProduct, "join_with: it compiles much faster"},
      {"<fmt/core.h>", kProduct, "<fmt/format.h>: only that has fmt::format in every version"},
      {"DebugString", kProduct, kStableText},
      {"ShortDebugString", kProduct, kStableText},
      {"fmt::print", {"sim/driver/"}, "a field of the result, or a function of DriverContext"},
      {"std::regex", {"tests/"}, "Regex of tests/pattern: it is compiled once"},
  };
  return kWords;
}

Findings check_banned_words(const SourceFile& file) {
  if (!file.path.ends_with(".h") && !file.path.ends_with(".cc")) return {};
  const std::string code = code_only(file.text);
  Findings findings;
  for (const BannedWord& banned : banned_words()) {
    if (std::none_of(banned.where.begin(), banned.where.end(),
                     [&](std::string_view where) { return file.path.starts_with(where); })) {
      continue;
    }
    for (size_t at = find_word(code, banned.word); at != std::string_view::npos;
         at = find_word(code, banned.word, at + 1)) {
      findings.push_back({file.path, line_at(code, at), "banned-word",
                          std::string(banned.word) + "; use " + std::string(banned.instead)});
    }
  }
  return findings;
}

Findings check_proto_maps(const SourceFile& file) {
  if (!file.path.ends_with(".proto")) return {};
  const std::string code = code_only(file.text);
  static const Regex kMap(R"(\bmap\s*<)");
  Findings findings;
  for (const RegexMatch& match : kMap.search_all(code)) {
    findings.push_back({file.path, line_at(code, match.position), "proto-map",
                        "map<>; use a repeated message of key and value, sorted by key"});
  }
  return findings;
}

Findings check_todos(const SourceFile& file) {
  static const Regex kTodo(R"(\b(TODO|FIXME)\b)");
  static const Regex kSettled(R"(\b(TODO|FIXME)\((\d{4}|[A-Z]\w*\.[A-Z]\w*)\))");
  Findings findings;
  int number = 0;
  for (const std::string_view view : lines(file.text)) {
    ++number;
    const std::string line(view);
    if (kTodo.search(line) && !kSettled.search(line)) {
      findings.push_back({file.path, number, "todo",
                          "name the test or the decision: TODO(Suite.Test) or TODO(0007)"});
    }
  }
  return findings;
}

Findings check_timed_signals(const SourceFile& file) {
  if (!file.path.starts_with("tests/")) return {};
  static const Regex kTimed(R"(\btimeout (--\S+ )*-s \w+ [\d"]|\bsleep [\d.]+; kill -\w+ \$!)");
  Findings findings;
  int number = 0;
  for (const std::string_view line : lines(file.text)) {
    ++number;
    if (line.find("timeout") == line.npos && line.find("sleep") == line.npos) continue;
    if (kTimed.search(line)) {
      findings.push_back({file.path, number, "timed-signal",
                          "wait for a file, a line or work: tests/shell/signal_when"});
    }
  }
  return findings;
}

Findings check_sentence_searches(const SourceFile& file) {
  if (!is_product_code(file.path) || file.path.starts_with("sim/run/stored/")) return {};
  // Looking for the end of a line is formatting.
  static const Regex kSearch(
      R"(\b(message|reason|what|why|sentence|warning|gap|complaint|failure|difference|)"
      R"(obstacle|headline)_?(\(\))?(\.|->)(r?find|starts_with|ends_with|contains)\((?!'\\[n0]'))");
  Findings findings;
  int number = 0;
  for (const std::string_view line : lines(file.text)) {
    ++number;
    if (line.find("find(") == line.npos && line.find("_with(") == line.npos &&
        line.find("contains(") == line.npos)
      continue;
    if (kSearch.search(line)) {
      findings.push_back(
          {file.path, number, "sentence-search",
           "a sentence is only printed; decide by a field, such as Diagnosis::cause"});
    }
  }
  return findings;
}

Findings check_packed_evidence(const SourceFile& file) {
  if (!is_product_code(file.path) || file.path.starts_with("sim/run/evidence/")) return {};
  // A declaration, an argument of the codec, a copy, and a function that returns an encoding.
  static const Regex kOpaqueUse(
      R"(Tally gap_signs(\{\})?;|(decode|append)_evidence\([^;{}]*?gap_signs\)|)"
      R"(\.gap_signs = \w+\.gap_signs\b|)"
      R"(gap_signs\(\) const override \{(?=((?!\breturn\b)[\s\S])*return encode_evidence\())");
  static const Regex kProbeName(R"(\b(probe|probe\.name|k\w+Probe)\)? \+ ": "|)"
                                R"("(\{\})+: [^"]*", (probe\b|.*\bk\w+Probe\b)|)"
                                R"(\bprobe\.first\.(starts_with|substr|r?find)\()");
  Findings findings;
  if (file.text.find("gap_signs") != std::string::npos) {
    const std::string code = code_only(file.text);
    const std::vector<RegexMatch> opaque = kOpaqueUse.search_all(code);
    for (size_t at = find_word(code, "gap_signs"); at != std::string_view::npos;
         at = find_word(code, "gap_signs", at + 1)) {
      const auto covers = [&](const RegexMatch& use) {
        return use.position <= at && at < use.position + use[0].size();
      };
      if (std::ranges::any_of(opaque, covers)) continue;
      findings.push_back({file.path, line_at(code, at), "packed-evidence",
                          "gap_signs; use the fields of RunEvidence, and evidence_codec.h"});
    }
  }
  int number = 0;
  for (const std::string_view line : lines(file.text)) {
    ++number;
    if (line.find("robe") == line.npos || !kProbeName.search(line)) continue;
    findings.push_back({file.path, number, "packed-probe",
                        "the name of a probe; use a field of RunEvidence, or probe_codec.h"});
  }
  return findings;
}

Findings check_kinds_of_protocols(const SourceFile& file) {
  if (!is_product_code(file.path) || file.path.starts_with("protocols/") ||
      file.path == "sim/run/plan/subject.cc" || file.path == "sim/run/protocol.h")
    return {};
  Findings findings;
  for (const std::string_view word : {"runs_commands", "runs_real_servers"}) {
    if (const size_t at = file.text.find(word); at != std::string::npos) {
      findings.push_back({file.path, line_at(file.text, at), "kind-of-protocol",
                          std::string(word) + "; ask subject_of() for the property that you need"});
    }
  }
  return findings;
}

Findings check_native_starts(const SourceFile& file) {
  if (!is_product_code(file.path) || file.path.starts_with("sim/os/process/native/start."))
    return {};
  static const Regex kStart(
      R"(\b(exec[lv]p?e?|fexecve|SYS_execve(at)?|posix_spawnp?|popen|std::system|)"
      R"(start_natively|run_natively|run_tool)[(,]|(^|[(=!;{}]|return)\s*system\([^)]|)"
      R"(make_unique<(Spawned|Child)>|optional<(Spawned|Child)>|\b(Spawned|Child) \w+[({])");
  if (file.path.starts_with("protocols/cockroach/")) return {};  // its Child is a range
  const std::string code = code_only(file.text);
  Findings findings;
  for (const RegexMatch& match : kStart.search_all(code)) {
    findings.push_back({file.path, line_at(code, match.position), "native-start",
                        "a native start; use a simulation, or PrivateProject for a build"});
  }
  return findings;
}

Findings check_file_writers(const SourceFile& file) {
  const bool is_command =
      file.path.starts_with("tools/cli/") || file.path.starts_with("sim/driver/");
  if (!is_product_code(file.path) || !is_command) return {};
  const std::string code = code_only(file.text);
  Findings findings;
  for (const std::string_view word : {"ofstream", "fstream", "O_CREAT", "O_TRUNC", "copy_file"}) {
    for (size_t at = find_word(code, word); at != std::string_view::npos;
         at = find_word(code, word, at + 1)) {
      if (at > 0 && code[at - 1] == '<') continue;  // the header
      findings.push_back({file.path, line_at(code, at), "file-writer",
                          std::string(word) + "; use OutputFile, which replaces no other file"});
    }
  }
  return findings;
}

Findings check_machine_paths(const SourceFile& file) {
  static const std::vector<std::string> kPaths = {"/work/", "/home/", "/root/"};
  Findings findings;
  for (const std::string& path : kPaths) {
    for (size_t at = file.text.find(path); at != std::string::npos;
         at = file.text.find(path, at + 1)) {
      const char before = at == 0 ? ' ' : file.text[at - 1];
      const bool inside_a_path = std::isalnum(static_cast<unsigned char>(before)) ||
                                 std::string_view("_-.*}").find(before) != std::string_view::npos;
      if (inside_a_path) continue;
      findings.push_back({file.path, line_at(file.text, at), "machine-path",
                          path + " exists on one machine only; write a relative path"});
    }
  }
  return findings;
}

}  // namespace seedbed::tidy
