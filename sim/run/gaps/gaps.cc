#include "sim/run/gaps/gaps.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <utility>

#include "sim/run/gaps/test_evidence.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/suggest.h"

namespace seedbed {
namespace {

using GapKind = Gap::Kind;

// "never_ok:write" has the kind never_ok and the subject write.
std::pair<std::string_view, std::string_view> kind_and_subject(std::string_view declared) {
  const size_t colon = std::min(declared.find(':'), declared.size());
  const std::string_view rest = declared.substr(std::min(colon + 1, declared.size()));
  return {declared.substr(0, colon),
          rest.substr(std::min(rest.find_first_not_of(' '), rest.size()))};
}

// True if the scenario declares `kind` without a subject, or with one that `covers`.
template <class Covers>
bool declares(const run::Scenario& data, GapKind kind, const Covers& covers) {
  const auto& gaps = data.expect().gap();
  return std::any_of(gaps.begin(), gaps.end(), [&](const std::string& declared) {
    const auto [its_kind, subject] = kind_and_subject(declared);
    return its_kind == to_string(kind) && (subject.empty() || covers(subject));
  });
}

std::string without_numbers(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

class GapFinder {
 public:
  GapFinder(const run::Scenario& data, const GapEvidence& evidence)
      : data_(data), evidence_(evidence), signs_(evidence.signs) {}

  std::vector<Gap> find() {
    find_operations_never_ok();
    find_clients_that_left();
    find_silent_faults();
    find_outside_data(GapSign::kOutsideData,
                      "Keep the data under /data, or name its folder in the role's data_path");
    find_outside_data(GapSign::kPrivateData,
                      "Keep the data in the service `disk`, or test with protocol: \"servers\"");
    for (Gap& gap : gaps_of_evidence(data_, evidence_)) {
      if (!is_declared(gap.kind, gap.subject)) add(std::move(gap));
    }
    find_missing_reads();
    return std::move(gaps_);
  }

 private:
  uint64_t count(GapSign sign, const std::string& subject) const {
    return signs_.count(sign, subject);
  }

  bool is_declared(GapKind kind, std::string_view subject) const {
    return declares(data_, kind, [&](std::string_view declared) { return declared == subject; });
  }

  std::string in_runs() const {
    return evidence_.runs == 1 ? "" : fmt::format(" in {} runs", evidence_.runs);
  }

  void add(Gap gap) {
    const std::string& declared = gap.place.empty() ? gap.subject : gap.place;
    gap.remedy += fmt::format(". If that is intended, add expect {{ gap: \"{}{}{}\" }}",
                              to_string(gap.kind), declared.empty() ? "" : ":", declared);
    gaps_.push_back(std::move(gap));
  }

  void find_operations_never_ok() {
    for (const std::string& kind : signs_.subjects(GapSign::kTried)) {
      if (count(GapSign::kOk, kind) > 0 || is_declared(GapKind::kNeverOk, kind)) continue;
      const auto [error, times] = commonest_text(signs_.details(GapSign::kError, kind));
      add({.kind = GapKind::kNeverOk,
           .subject = kind,
           .cause = fmt::format(
               "no `{}` ended ok, of {} tried{}, so no check has seen one take effect; {}", kind,
               count(GapSign::kTried, kind), in_runs(),
               times == 0 ? "none recorded an error"
                          : fmt::format("the commonest error ({}x)", times)),
           .output = error,
           .remedy = "Repair the client or the server"});
    }
  }

  void find_clients_that_left() {
    for (const std::string& role : signs_.subjects(GapSign::kClientLeft)) {
      if (is_declared(GapKind::kClientLeft, role)) continue;
      add({.kind = GapKind::kClientLeft,
           .subject = role,
           .cause = fmt::format("a client of the role {} left before its final turns ({}x{}), and "
                                "no fault ended it, so it checked nothing after the faults",
                                role, count(GapSign::kClientLeft, role), in_runs()),
           .remedy = "Let it go on after an error, until its turns end"});
    }
  }

  // A fault that the set-up has swallowed is a gap also if others have fired.
  void find_silent_faults() {
    const Tally& faults = evidence_.faults;
    bool is_explained = false;
    for (const auto& [fault, fired] : faults) {
      const uint64_t due = count(GapSign::kDueInSetup, fault);
      if (fired > 0 || due == 0 || is_declared(GapKind::kNoFault, fault)) continue;
      is_explained = true;
      add({.kind = GapKind::kNoFault,
           .subject = fault,
           .cause = fmt::format("no {} fired{}: {} were due during the set-up, which took {} ms; "
                                "faults begin at {} ms and end at {} ms",
                                fault, in_runs(), due, count(GapSign::kSetupMs, fault) / due,
                                faults_begin(data_) / 1ms, faults_end(data_) / 1ms),
           .remedy = "Add faults { after_setup: true }, so that those times count from the end of "
                     "the set-up"});
    }
    const auto has_fired = [](const auto& fault) { return fault.second > 0; };
    const auto is_excused = [&](const auto& fault) {
      return is_declared(GapKind::kNoFault, fault.first);
    };
    if (is_explained || std::any_of(faults.begin(), faults.end(), has_fired) ||
        std::all_of(faults.begin(), faults.end(), is_excused))
      return;
    add({.kind = GapKind::kNoFault,
         .cause = fmt::format("the scenario has faults, and none fired{}: none was drawn, or the "
                              "programs did nothing that one could strike",
                              in_runs()),
         .remedy = "Run more seeds, raise the odds of the faults, or choose faults that fit the "
                   "programs"});
  }

  void find_missing_reads() {
    const uint64_t writes = signs_.count(GapSign::kWrites);
    if ((!data_.has_history() && data_.checker().empty()) || writes == 0 ||
        signs_.count(GapSign::kReads) > 0 || is_declared(GapKind::kNeverRead, ""))
      return;
    // Reads that never succeed are the gap never_ok.
    for (const std::string& kind : signs_.subjects(GapSign::kTried)) {
      if (signs_.count(GapSign::kOk, kind) == 0) return;
    }
    add({.kind = GapKind::kNeverRead,
         .cause = fmt::format("no operation read anything, so none could contradict a write ({} "
                              "were acknowledged{})",
                              writes, in_runs()),
         .remedy = "Let the clients read what they have written, at least in their final turns"});
  }

  void find_outside_data(GapSign sign, std::string_view remedy) {
    for (const std::string& reader : signs_.subjects(sign)) {
      const std::string file = commonest_text(signs_.details(sign, reader)).first;
      add({.kind = GapKind::kOutsideData,
           .subject = reader,
           .cause = fmt::format(
               "{} wrote the file {} outside of the simulated disk, and read it back after a power "
               "cut. Such a file survives every crash, so a missing sync cannot show",
               reader, file),
           .place = file,
           .remedy = std::string(remedy)});
    }
  }

  const run::Scenario& data_;
  const GapEvidence& evidence_;
  SignTable signs_;
  std::vector<Gap> gaps_;
};

}  // namespace

std::string gap_sign(GapSign sign, std::string_view subject, std::string_view detail) {
  return fmt::format("{}{}\t{}", static_cast<char>(sign), subject, detail);
}

uint64_t count_of_sign(const Tally& signs, GapSign sign) { return SignTable(signs).count(sign); }

SignTable::SignTable(const Tally& signs) {
  for (const auto& [name, count] : signs) {
    const size_t tab = name.find('\t');
    if (tab == 0 || tab == std::string::npos) continue;
    counts_[{static_cast<GapSign>(name[0]), name.substr(1, tab - 1)}][name.substr(tab + 1)] +=
        count;
  }
}

const SignTable::Details& SignTable::find(GapSign sign, const std::string& subject) const {
  static const Details kNone;
  const auto found = counts_.find({sign, subject});
  return found == counts_.end() ? kNone : found->second;
}

std::vector<std::string> SignTable::subjects(GapSign sign) const {
  std::vector<std::string> all;
  for (auto at = counts_.lower_bound({sign, ""}); at != counts_.end() && at->first.first == sign;
       ++at)
    all.push_back(at->first.second);
  return all;
}

Tally SignTable::details(GapSign sign, const std::string& subject) const {
  const Details& found = find(sign, subject);
  return {found.begin(), found.end()};
}

uint64_t SignTable::count(GapSign sign) const {
  uint64_t sum = 0;
  for (const std::string& subject : subjects(sign)) sum += count(sign, subject);
  return sum;
}

uint64_t SignTable::count(GapSign sign, const std::string& subject) const {
  uint64_t sum = 0;
  for (const auto& entry : find(sign, subject)) sum += entry.second;
  return sum;
}

uint64_t SignTable::count(GapSign sign, const std::string& subject,
                          const std::string& detail) const {
  const Details& all = find(sign, subject);
  const auto found = all.find(detail);
  return found == all.end() ? 0 : found->second;
}

std::pair<std::string, uint64_t> commonest_text(const Tally& texts) {
  std::map<std::string, std::pair<std::string, uint64_t>> groups;
  for (const auto& [text, count] : texts) {
    auto& [example, sum] = groups.try_emplace(without_numbers(text), text, 0).first->second;
    example = std::min(example, text);  // whatever the order of the runs
    sum += count;
  }
  std::pair<std::string, uint64_t> commonest;
  for (const auto& entry : groups) {
    if (entry.second.second > commonest.second) commonest = entry.second;
  }
  return commonest;
}

std::string_view to_string(Gap::Kind kind) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"never_ok", "client_left", "no_fault", "outside_data", "never_read", "no_contact",
       "stray_faults", "keeps_exiting", "unknown_host", "empty_log", "empty_tables",
       "unnoticed_rollback", "unnoticed_outage", "verdict", "probe", "silent_fault", "drawn_fault",
       "not_run"});
  static_assert(kNames.size() == static_cast<size_t>(GapKind::kNotRun) + 1);
  return kNames.at(static_cast<size_t>(kind));
}

std::string to_string(const Gap& gap) {
  return (gap.scenario.empty() ? "" : gap.scenario + ": ") + gap.cause +
         (gap.output.empty() ? "" : ": " + gap.output) +
         (gap.remedy.empty() ? "" : ". " + gap.remedy);
}

std::vector<std::string> sentences_of(const std::vector<Gap>& gaps) {
  std::vector<std::string> sentences;
  sentences.reserve(gaps.size());
  for (const Gap& gap : gaps) sentences.push_back(to_string(gap));
  return sentences;
}

std::vector<Gap> gaps_in(const run::Scenario& data, const GapEvidence& evidence) {
  return names_programs(data) ? GapFinder(data, evidence).find() : std::vector<Gap>();
}

std::vector<std::string> busy_clients_in(const Tally& signs) {
  const SignTable table(signs);
  std::vector<std::string> sentences;
  for (const std::string& role : table.subjects(GapSign::kTurnsSkipped)) {
    const uint64_t skipped = table.count(GapSign::kTurnsSkipped, role);
    const uint64_t due = skipped + table.count(GapSign::kTurnsTaken, role);
    if (skipped * 3 <= due) continue;
    sentences.push_back(
        fmt::format("busy clients of the role {} skipped about {} % of their turns. For the full "
                    "load, add clients, or shorten their timeouts",
                    role, skipped * 100 / due));
  }
  return sentences;
}

std::vector<std::string> omitted_operations_in(const Tally& signs) {
  return SignTable(signs).subjects(GapSign::kOmitted);
}

void warn_of_gaps(RunResult& result, const run::Scenario& data) {
  const bool has_failed =
      result.verdict == Verdict::kViolation || result.verdict == Verdict::kLiveness;
  if (has_failed || result.run_end == RunEnd::kStopped) return;
  result.gaps = gaps_in(data, {.signs = result.gap_signs, .faults = result.faults});
  result.warnings = sentences_of(result.gaps);
}

bool declares_gap(const run::Scenario& data, Gap::Kind kind) {
  return declares(data, kind, [](std::string_view) { return false; });
}

bool allows_silent_fault(const run::Scenario& data, std::string_view fault) {
  return declares(data, GapKind::kNoFault,
                  [&](std::string_view declared) { return declared == fault; });
}

bool allows_outside_data(const run::Scenario& data, std::string_view path) {
  return declares(data, GapKind::kOutsideData, [&](std::string_view declared) {
    const std::filesystem::path folder = std::filesystem::path(declared).lexically_normal();
    const std::filesystem::path rest = std::filesystem::path(path).lexically_relative(folder);
    return !rest.empty() && *rest.begin() != "..";
  });
}

std::optional<Objection> objection_to_gaps(const run::Scenario& data) {
  std::vector<std::string> kinds;
  for (int kind = 0; can_be_declared(static_cast<GapKind>(kind)); ++kind)
    kinds.emplace_back(to_string(static_cast<GapKind>(kind)));
  for (int i = 0; i < data.expect().gap_size(); ++i) {
    const std::string kind(kind_and_subject(data.expect().gap(i)).first);
    if (std::find(kinds.begin(), kinds.end(), kind) != kinds.end()) continue;
    const std::string field = fmt::format("expect.gap[{}]", i);
    return Objection{field,
                     field + ": " + unknown_name("gap", kind, kinds, "docs/reference/gaps.md")};
  }
  return std::nullopt;
}

}  // namespace seedbed
