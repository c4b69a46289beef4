// The account of a failure, as the terminal shows it.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "sim/explore/explain/likelihood.h"
#include "sim/report/explain/account.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

constexpr size_t kBarWidth = 24;

void heading(Page& page, const Ink& ink, std::string_view title, std::string_view more = "") {
  page.blank();
  page.line(fmt::format("  {}{}", ink.bold(title), more));
}

// `line` begins with a time, which gets a column of its own.
void event_line(Page& page, std::string_view mark, std::string_view line) {
  const size_t end_of_time = line.find("  ");
  page.hanging(fmt::format("  {:<1} {:>11}  ", mark, line.substr(0, end_of_time)),
               line.substr(end_of_time + 2));
}

// One bar for each moment. The moments are not evenly spaced: they crowd where the share rises.
void likelihood_plot(Page& page, const Ink& ink, const explore::Likelihood& likelihood) {
  heading(page, ink, "The chance of the failure over time",
          " (of new runs that branch off at each moment)");
  const auto& rise = likelihood.rise();
  const auto share_at = [&](int i) { return failed_share(likelihood.sample(i).futures()); };
  for (int i = 0; i < likelihood.sample_size(); ++i) {
    const auto& sample = likelihood.sample(i);
    const bool is_last = i + 1 == likelihood.sample_size();
    const bool is_level =
        i > 0 && !is_last && share_at(i - 1) == share_at(i) && share_at(i) == share_at(i + 1);
    if (is_level && sample.time_ns() != rise.after().time_ns()) continue;
    const auto length =
        static_cast<size_t>(std::lround(failed_share(sample.futures()) * kBarWidth));
    const bool is_after_rise = likelihood.has_rise() && sample.time_ns() == rise.after().time_ns();
    page.line(fmt::format(
        "  {:<1} {:>11}  {:.<{}}  {}", is_after_rise ? ">" : "",
        microseconds_text(kStart + Duration(sample.time_ns())), std::string(length, '#'), kBarWidth,
        is_last ? "the failure"
                : fmt::format("{:>2} of {}", sample.futures().failed(), sample.futures().runs())));
  }
}

void faults_left_out(Page& page, const Ink& ink, const Account& account,
                     const explore::DecisiveFaults& faults) {
  if (faults.left_out().empty()) return;
  heading(page, ink, "The run without one fault",
          " (! is necessary: this failure is gone without it)");
  for (const auto& left_out : faults.left_out()) {
    std::string text =
        fmt::format("{}: {}", account.faults[left_out.fault()], ending_text(left_out.ending()));
    if (left_out.timings().runs() > 0 && faults.sufficient_size() > 1) {
      text += fmt::format("; the smallest set without it fails in {} of {} timings",
                          left_out.timings().failed(), left_out.timings().runs());
    }
    page.hanging(left_out.is_necessary() ? "  ! " : "    ", text);
  }
}

std::string_view sign_of(std::string_view mark) {
  return mark.empty()       ? ""
         : mark == "blamed" ? "X"
         : mark == "fact"   ? "*"
         : mark == "fault"  ? "+"
                            : ">";
}

void both_runs(Page& page, const Ink& ink, const Parting& parting) {
  if (parting.failing.empty()) return;
  heading(page, ink, "Where the two runs part",
          fmt::format(" (the first event that differs, and then those of {})",
                      plain(parting.followed)));
  page.line("    in the failing run");
  for (const std::string& line : parting.failing) event_line(page, "", line);
  page.line("    in the nearest run");
  for (const std::string& line : parting.passing) event_line(page, "", line);
}

}  // namespace

std::string render_account(const Account& account, const FailingRun& run,
                           const FailureAnalysis& explanation, const ReportStyle& style) {
  const Ink ink(style.colour);
  const RunResult& result = run.result;
  Page page;
  page.line(fmt::format("{}  {}", ink.bad(headline(result)), plain(run_name(result))));
  page.paragraph(2, result.reason_check.empty()
                        ? result.reason
                        : fmt::format("{}: {}", result.reason_check, result.reason));
  heading(page, ink, "Why");
  for (const std::string& sentence : account.summary) page.hanging("  - ", sentence);
  if (explanation.likelihood) likelihood_plot(page, ink, *explanation.likelihood);
  if (style.details && explanation.faults) faults_left_out(page, ink, account, *explanation.faults);
  if (style.details && !account.excerpt.empty()) {
    heading(page, ink, "What led to it",
            " (+ fault named above, > rise of the likelihood, * fact, X blamed by the check)");
    for (const AccountLine& line : account.excerpt) event_line(page, sign_of(line.mark), line.text);
  }
  if (style.details) both_runs(page, ink, account.parting);
  page.blank();
  const explore::SearchCost& cost = explanation.cost;
  const bool has_snapshots = has_arena(run.reproducer.scenario) || cost.used_snapshots();
  page.item(
      "searched",
      fmt::format("{}, {}{}{}", count_text(cost.runs(), "run"), count_text(cost.events(), "event"),
                  has_snapshots ? "" : "; without snapshots, each run began at the start",
                  cost.timed_out() ? "; the time ran out, so --time may give more" : ""));
  if (!cost.snapshot_obstacle().empty())
    page.item("", "some runs had no snapshot: " + cost.snapshot_obstacle());
  if (!style.details)
    page.item("more", "--details adds the events, and the run without each fault");
  return page.take();
}

}  // namespace seedbed
