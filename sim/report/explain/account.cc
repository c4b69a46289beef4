#include "sim/report/explain/account.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/join.h"
#include "sim/explore/explain/likelihood.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"
#include "sim/trace/reader.h"

namespace seedbed {
namespace {

using FaultList = google::protobuf::RepeatedField<uint32_t>;

Time time_from(int64_t nanoseconds) { return kStart + Duration(nanoseconds); }

std::string share_text(const explore::FailureCount& count) {
  return fmt::format("{} of {}", count.failed(), count.runs());
}

std::string without_double_blanks(std::string text) {
  const auto are_blanks = [](char a, char b) { return a == ' ' && b == ' '; };
  text.erase(std::unique(text.begin(), text.end(), are_blanks), text.end());
  return text;
}

std::string script_fault_text(const ScriptFault& fault, const Narration& story, bool with_content) {
  const StoredEvent* event = story.find(fault.event);
  if (fault.lasts && event != nullptr) {
    const std::string_view role = role_at(story.events(), event->node, event->index);
    const bool has_one_target = event->caption == story.name_of(event->node);
    return plain(fmt::format("{} {}{} from {} {}", fault.kind, event->caption,
                             role.empty() || !has_one_target ? "" : fmt::format(" ({})", role),
                             seconds_text(fault.begin),
                             fault.end ? "to " + seconds_text(*fault.end) : "on"));
  }
  const std::string line = without_double_blanks(schedule_text(fault.line));
  if (fault.lasts || fault.event == kNoEvent) return plain(line);
  if (event == nullptr || event->kind != EventKind::kSend)
    return plain(fmt::format("{} at {}", line, seconds_text(fault.begin)));
  const std::string content = with_content ? cut(story.body(*event), 80) : "";
  return plain(fmt::format("{} of {}{} from {} to {} at {}", schedule_text(fault.kind),
                           event->caption, content.empty() ? "" : " (" + content + ")",
                           story.name_of(event->node), story.name_of(event->peer),
                           seconds_text(fault.begin)));
}

// "crash 4, message_loss 2".
std::string kinds_text(const FaultList& faults, const FailingRun& run) {
  std::map<std::string, uint64_t> counts;
  for (const uint32_t fault : faults) ++counts[schedule_text(run.faults[fault].kind)];
  return tally_text({counts.begin(), counts.end()});
}

std::string faults_text(const FaultList& faults, const Account& account) {
  std::vector<std::string> texts;
  for (const uint32_t fault : faults) texts.push_back(account.faults[fault]);
  return join_with(texts, "; ");
}

std::string interval_text(int64_t begin_ns, int64_t end_ns) {
  const std::string begin = seconds_text(time_from(begin_ns));
  if (Duration(end_ns - begin_ns) < 1ms) return "at " + begin;
  return fmt::format("between {} and {}", begin, seconds_text(time_from(end_ns)));
}

std::string likelihood_sentence(const explore::Likelihood& likelihood, const FailingRun& run) {
  const std::string by = run.horizon == kNever ? "" : " by " + seconds_text(run.horizon);
  if (!likelihood.has_rise()) {
    return fmt::format(
        "The failure is likely from the start: {} runs with other faults and timing fail in the "
        "same way{}.",
        share_text(likelihood.sample(0).futures()), by);
  }
  const auto& before = likelihood.rise().before();
  const auto& after = likelihood.rise().after();
  const std::string when = interval_text(before.time_ns(), after.time_ns());
  const bool is_point = likelihood.rise().is_point_of_no_return();
  if (time_from(after.time_ns()) > run.instants.back().time) {
    if (!is_point) {
      return fmt::format(
          "No single moment decides it: of the new runs that branch off at {}, {} fail{}.",
          seconds_text(time_from(before.time_ns())), share_text(before.futures()), by);
    }
    return fmt::format(
        "The failure can be avoided until it happens, {}: of the new runs that branch off "
        "just before, {} fail{}.",
        when, share_text(before.futures()), by);
  }
  return fmt::format(
      "{} {}: of the new runs that branch off just before, {} fail{}; of those just after, {}.",
      is_point ? "The point of no return is" : "The failure becomes more likely", when,
      share_text(before.futures()), by, share_text(after.futures()));
}

std::string no_fault_sentence(const explore::DecisiveFaults& faults, const FailingRun& run) {
  const explore::FailureCount& timings = faults.fault_free_timings();
  if (faults.sufficient_timing() != 0) {
    return fmt::format(
        "No fault is needed, only an unlucky timing: without any fault, {} runs with other "
        "latencies fail in the same way.",
        share_text(timings));
  }
  return fmt::format(
      "No fault is needed: {}{}.",
      run.faults.empty() ? "the run has none" : "without any, the run fails in the same way",
      timings.runs() == 0
          ? ""
          : fmt::format(", and {} runs with other latencies fail, too", share_text(timings)));
}

std::string outcome_text(const explore::Ending& ending) {
  if (ending.verdict() == to_string(Verdict::kExpectedWeakness))
    return fmt::format("the run shows only a documented weakness ({})", plain(ending.check()));
  if (ending.verdict() == to_string(Verdict::kInconclusive)) return "no check fails";
  return ending.verdict() == to_string(Verdict::kPass)
             ? "the run passes"
             : fmt::format("this failure is gone (the run ends with {})", ending_text(ending));
}

std::string unfinished_faults_sentence(const explore::DecisiveFaults& faults, const FailingRun& run,
                                       const Account& account) {
  constexpr int kMaxNamed = 6;
  const std::string without =
      fmt::format("Without any fault {}.", outcome_text(faults.without_any()));
  if (faults.sufficient().empty()) return without + " Which ones matter is not known yet.";
  return fmt::format("{} A run fails with {} of {}, and may need fewer: {}.", without,
                     faults.sufficient_size(), count_text(run.faults.size(), "fault"),
                     faults.sufficient_size() <= kMaxNamed
                         ? faults_text(faults.sufficient(), account)
                         : kinds_text(faults.sufficient(), run));
}

void add_fault_sentences(const explore::DecisiveFaults& faults, const FailingRun& run,
                         Account& account) {
  std::vector<std::string>& summary = account.summary;
  if (faults.none_needed()) return summary.push_back(no_fault_sentence(faults, run));
  if (faults.cause().empty())
    return summary.push_back(unfinished_faults_sentence(faults, run, account));
  const bool is_one = faults.cause_size() == 1;
  const std::string_view them = is_one ? "it" : "them";
  summary.push_back(
      fmt::format("The cause is {}{}: {}.",
                  is_one ? "one fault" : fmt::format("{} faults together", faults.cause_size()),
                  std::cmp_equal(run.faults.size(), faults.cause_size())
                      ? ""
                      : fmt::format(" of {}", run.faults.size()),
                  faults_text(faults.cause(), account)));
  const std::string outcome = outcome_text(faults.without_decisive());
  summary.push_back(
      faults.substitute().empty()
          ? fmt::format("Without {} {}.", them, outcome)
          : fmt::format("Other faults can do the same: {} without {} and {} more ({}).", outcome,
                        them, faults.substitute_size(), kinds_text(faults.substitute(), run)));
  const explore::FailureCount& timings = faults.sufficient_timings();
  const std::string timing =
      timings.failed() > 0
          ? fmt::format(", as do {} runs with other latencies", share_text(timings))
      : timings.runs() > 0
          ? fmt::format(", but only with a rare timing ({} others fail)", share_text(timings))
          : "";
  summary.back() +=
      faults.sufficient_size() == faults.cause_size()
          ? fmt::format(" With {} alone a run fails{}.", them, timing)
          : fmt::format(
                " The smallest set found with which a run fails has {} faults ({}); some "
                "may only shift the timing.",
                faults.sufficient_size(), kinds_text(faults.sufficient(), run));
}

std::string change_text(const explore::NearestPass& nearest, const FailingRun& run,
                        const Account& account) {
  std::string text =
      nearest.has_other_timing_ns()
          ? "with other latencies from " + microseconds_text(time_from(nearest.other_timing_ns()))
      : nearest.left_out_size() == 1
          ? "without " + faults_text(nearest.left_out(), account)
          : fmt::format("without {} faults ({})", nearest.left_out_size(),
                        kinds_text(nearest.left_out(), run));
  if (nearest.without_later_faults())
    text += ", and without the faults after " + seconds_text(run.failure_time);
  if (!nearest.passes())
    text +=
        fmt::format(" (it avoids this failure, and ends with {})", ending_text(nearest.ending()));
  return text;
}

std::string mark_of(const StoredEvent* event, const Excerpt& excerpt, const FailingRun& run,
                    const explore::DecisiveFaults& faults, bool has_point) {
  const auto is_among = [&](const StoryEvents& events) {
    return std::count(events.begin(), events.end(), event) > 0;
  };
  if (event == excerpt.mistake) return "blamed";
  if (is_among(excerpt.facts)) return "fact";
  for (const uint32_t fault : faults.cause()) {
    if (run.faults[fault].event == event->index) return "fault";
  }
  if (!is_among(excerpt.turning)) return "";
  return has_point ? "point of no return" : "rise";
}

// The check may understand an event that says little by itself, such as a write.
std::string line_with_fact(const StoredEvent& event, const Narration& story,
                           const RunResult& result) {
  const CheckResult* check = deciding_check(result);
  const bool is_bare_probe = !story.is_drawn(event);
  if (check == nullptr || (!is_bare_probe && !story.body(event).empty())) return story.line(event);
  std::vector<Fact> facts = check->facts;
  if (check->contrast.decided) facts.push_back(*check->contrast.decided);
  for (const Fact& fact : facts) {
    if (fact.event != event.index) continue;
    if (!is_bare_probe) return fmt::format("{}: {}", story.line(event), plain(fact.text));
    return plain(fmt::format("{}  {}: {}", microseconds_text(event.time), story.name_of(event.node),
                             fact.text));
  }
  return story.line(event);
}

// The sentences about the cause have then described the nearest run.
bool is_without_cause(const explore::NearestPass& nearest, const FailureAnalysis& explanation) {
  return explanation.faults && !nearest.has_other_timing_ns() && !nearest.without_later_faults() &&
         std::ranges::is_permutation(nearest.left_out(), explanation.faults->cause());
}

void add_summary(const FailingRun& run, const FailureAnalysis& explanation, Account& account) {
  if (!explanation.is_complete()) {
    account.summary.push_back(
        fmt::format("This explanation is unfinished: {} after {}.",
                    explanation.interrupted ? "it was interrupted" : "the time ran out",
                    count_text(explanation.cost.runs(), "run")));
  }
  const auto add_missing = [&](std::string_view search) {
    account.summary.push_back(fmt::format(
        "The search for {} has no result{}.", search,
        explanation.cost.cut_off() ? ""
                                   : ": the code under test crashed or hung in one of its runs"));
  };
  if (explanation.faults) {
    add_fault_sentences(*explanation.faults, run, account);
  } else {
    add_missing("the faults that matter");
  }
  if (explanation.likelihood) {
    account.summary.push_back(likelihood_sentence(*explanation.likelihood, run));
  } else {
    add_missing("the point of no return");
  }
  if (!explanation.nearest) return add_missing("a passing run");
  if (account.change.empty()) {
    account.summary.emplace_back("No small change was found that avoids the failure.");
  } else if (!is_without_cause(*explanation.nearest, explanation)) {
    account.summary.push_back(fmt::format("The nearest run {}is the one {}.",
                                          explanation.nearest->passes() ? "that passes " : "",
                                          account.change));
  }
}

}  // namespace

std::string ending_text(const explore::Ending& ending) {
  if (ending.check().empty()) return ending.verdict();
  if (ending.verdict() == to_string(Verdict::kInconclusive))
    return plain(fmt::format("no check fails ({} had too little to check)", ending.check()));
  return plain(fmt::format("{} of {} at {}", ending.verdict(), ending.check(),
                           seconds_text(time_from(ending.time_ns()))));
}

Account make_account(Runner& runner, const FailingRun& run, const FailureAnalysis& explanation) {
  const auto tell = [&](const Reproducer& reproducer, std::string_view trace, Narration& story) {
    if (trace.empty()) {
      replay(runner, reproducer, {.watchers = {&story}});
    } else {
      TraceReader reader(trace, "the trace of the run");
      replay(reader, {&story});
    }
  };
  Narration story(run.reproducer.scenario, run.horizon);
  tell(run.reproducer, run.trace, story);
  const Excerpt excerpt = choose_excerpt(story, run, explanation);
  const explore::DecisiveFaults faults = explanation.faults.value_or(explore::DecisiveFaults());
  const bool has_point =
      explanation.likelihood && explanation.likelihood->rise().is_point_of_no_return();

  Account account;
  for (const ScriptFault& fault : run.faults) {
    account.faults.push_back(script_fault_text(fault, story, fault.begin <= run.failure_time));
  }
  const auto line_of = [&](const StoredEvent* event) {
    return AccountLine{.event = event->index,
                       .text = line_with_fact(*event, story, run.result),
                       .mark = mark_of(event, excerpt, run, faults, has_point)};
  };
  for (const StoredEvent* event : excerpt.turning) account.turning.push_back(line_of(event));
  for (const StoredEvent* event : excerpt.events) account.excerpt.push_back(line_of(event));
  if (explanation.nearest && explanation.nearest->has_script()) {
    account.change = change_text(*explanation.nearest, run, account);
  }
  if (!account.change.empty() && (!run.is_slow() || !explanation.nearest->trace().empty())) {
    Reproducer changed = run.reproducer;
    changed.script = explanation.nearest->script();
    Narration passing(changed.scenario, run.horizon);
    tell(changed, explanation.nearest->trace(), passing);
    account.parting = find_parting(story, excerpt, passing);
  }
  add_summary(run, explanation, account);
  return account;
}

}  // namespace seedbed
