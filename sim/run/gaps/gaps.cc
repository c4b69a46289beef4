#include "sim/run/gaps/gaps.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <utility>

#include "sim/run/evidence/evidence_codec.h"
#include "sim/run/gaps/test_evidence.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/suggest.h"

namespace seedbed {
namespace {

using GapKind = Gap::Kind;

constexpr auto kGapKindNames =
    std::to_array<std::string_view>({"never_ok",         "client_left",    "no_fault",
                                     "outside_data",     "never_read",     "no_contact",
                                     "stray_faults",     "keeps_exiting",  "unknown_host",
                                     "empty_log",        "empty_tables",   "no_failover",
                                     "unknown_leader",   "only_health",    "unnoticed_rollback",
                                     "unnoticed_outage", "no_trial",       "unnoticed_effect",
                                     "unrepeated_trial", "unsent_request", "unread_rows",
                                     "long_reply",       "unjudged_trial", "unfinished_search",
                                     "uncut_service",    "verdict",        "probe",
                                     "silent_fault",     "drawn_fault",    "not_run"});
static_assert(kGapKindNames.size() == static_cast<size_t>(GapKind::kNotRun) + 1);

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
      : data_(data), evidence_(evidence), counts_(evidence.counts) {}

  std::vector<Gap> find() {
    find_operations_never_ok();
    find_clients_that_left();
    find_silent_faults();
    find_outside_data(counts_.outside_data,
                      "Keep the data under /data, or name its folder in the role's data_path");
    find_outside_data(counts_.private_data,
                      "Keep the data in the service `disk`, or test with protocol: \"servers\"");
    for (Gap& gap : gaps_of_evidence(data_, evidence_)) {
      if (!is_declared(gap.kind, gap.subject)) add(std::move(gap));
    }
    find_missing_reads();
    return std::move(gaps_);
  }

 private:
  bool is_declared(GapKind kind, std::string_view subject) const {
    return declares(data_, kind, [&](std::string_view declared) { return declared == subject; });
  }

  std::string in_runs() const {
    return evidence_.runs == 1 ? "" : fmt::format(" in {} runs", evidence_.runs);
  }

  void add(Gap gap) { gaps_.push_back(with_way_to_declare(std::move(gap))); }

  void find_operations_never_ok() {
    for (const auto& [kind, operations] : counts_.operations) {
      if (operations.ok > 0 || is_declared(GapKind::kNeverOk, kind)) continue;
      const auto [error, times] = commonest_text(operations.errors);
      add({.kind = GapKind::kNeverOk,
           .subject = kind,
           .cause = fmt::format(
               "no `{}` ended ok, of {} tried{}, so no check has seen one take effect; {}", kind,
               operations.tried, in_runs(),
               times == 0 ? "none recorded an error"
                          : fmt::format("the commonest error ({}x)", times)),
           .output = error,
           .remedy = "Repair the client or the server"});
    }
  }

  void find_clients_that_left() {
    for (const auto& [role, counts] : counts_.roles) {
      if (counts.clients_left == 0 || is_declared(GapKind::kClientLeft, role)) continue;
      add({.kind = GapKind::kClientLeft,
           .subject = role,
           .cause = fmt::format("a client of the role {} left before its final turns ({}x{}), and "
                                "no fault ended it, so it checked nothing after the faults",
                                role, counts.clients_left, in_runs()),
           .remedy = "Let it go on after an error, until its turns end"});
    }
  }

  // A fault that the set-up has swallowed is a gap also if others have fired.
  void find_silent_faults() {
    const Tally& faults = evidence_.faults;
    bool is_explained = false;
    for (const auto& [fault, fired] : faults) {
      const FaultCounts counts = record_named(counts_.faults, fault);
      const uint64_t due = counts.due_in_setup;
      if (fired > 0 || due == 0 || is_declared(GapKind::kNoFault, fault)) continue;
      is_explained = true;
      add({.kind = GapKind::kNoFault,
           .subject = fault,
           .cause = fmt::format("no {} fired{}: {} were due during the set-up, which took {} ms; "
                                "faults begin at {} ms and end at {} ms",
                                fault, in_runs(), due, (counts.setup_time / due).count(),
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
    const uint64_t writes = counts_.writes.acknowledged;
    if ((!data_.has_history() && data_.checker().empty()) || writes == 0 ||
        counts_.writes.reads > 0 || is_declared(GapKind::kNeverRead, ""))
      return;
    // Reads that never succeed are the gap never_ok.
    for (const auto& [kind, operations] : counts_.operations) {
      if (operations.ok == 0) return;
    }
    add({.kind = GapKind::kNeverRead,
         .cause = fmt::format("no operation read anything, so none could contradict a write ({} "
                              "were acknowledged{})",
                              writes, in_runs()),
         .remedy = "Let the clients read what they have written, at least in their final turns"});
  }

  void find_outside_data(const OutsideFiles& outside, std::string_view remedy) {
    const auto add_reader = [&](const std::string& reader, const TextCounts& files) {
      const std::string file = commonest_text(files).first;
      add({.kind = GapKind::kOutsideData,
           .subject = reader,
           .cause = fmt::format(
               "{} wrote the file {} outside of the simulated disk, and read it back after a power "
               "cut. Such a file survives every crash, so a missing sync cannot show",
               reader, file),
           .place = file,
           .remedy = std::string(remedy)});
    };
    if (!outside.without_role.empty()) add_reader("a server", outside.without_role);
    for (const auto& [role, files] : outside.by_role)
      add_reader("a server of the role " + role, files);
  }

  const run::Scenario& data_;
  const GapEvidence& evidence_;
  const RunEvidence& counts_;
  std::vector<Gap> gaps_;
};

}  // namespace

std::pair<std::string, uint64_t> commonest_text(const TextCounts& texts) {
  std::map<std::string, std::pair<std::string, uint64_t>> groups;
  for (const auto& [text, count] : texts) {
    // The first text of a group in alphabetical order stands for it.
    groups.try_emplace(without_numbers(text), text, 0).first->second.second += count;
  }
  std::pair<std::string, uint64_t> commonest;
  for (const auto& entry : groups) {
    if (entry.second.second > commonest.second) commonest = entry.second;
  }
  return commonest;
}

std::string_view to_string(Gap::Kind kind) { return kGapKindNames.at(static_cast<size_t>(kind)); }

std::optional<Gap::Kind> gap_kind_named(std::string_view name) {
  const auto* const found = std::ranges::find(kGapKindNames, name);
  if (found == kGapKindNames.end()) return std::nullopt;
  return static_cast<GapKind>(found - kGapKindNames.begin());
}

Gap with_way_to_declare(Gap gap) {
  std::string declared(to_string(gap.kind));
  const std::string& subject = gap.place.empty() ? gap.subject : gap.place;
  if (!subject.empty()) declared += ':';
  for (const char c : subject)
    declared += c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
  gap.remedy += fmt::format(". If that is intended, add expect: {{gap: \"{}\"}}", declared);
  return gap;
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

std::vector<std::string> busy_clients_in(const RunEvidence& evidence) {
  std::vector<std::string> sentences;
  for (const auto& [role, counts] : evidence.roles) {
    const uint64_t skipped = counts.turns_skipped;
    const uint64_t due = skipped + counts.turns_taken;
    if (skipped * 3 <= due) continue;
    sentences.push_back(
        fmt::format("busy clients of the role {} skipped about {} % of their turns. For the full "
                    "load, add clients, or shorten their timeouts",
                    role, skipped * 100 / due));
  }
  return sentences;
}

void warn_of_gaps(RunResult& result, const run::Scenario& data) {
  const bool has_failed =
      result.verdict == Verdict::kViolation || result.verdict == Verdict::kLiveness;
  if (has_failed || result.run_end == RunEnd::kStopped) return;
  result.gaps =
      gaps_in(data, {.counts = decode_evidence(result.gap_signs), .faults = result.faults});
  result.warnings = sentences_of(result.gaps);
}

bool declares_gap(const run::Scenario& data, const Gap& gap) {
  return declares(data, gap.kind,
                  [&](std::string_view declared) { return declared == gap.subject; });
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
