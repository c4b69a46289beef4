// Account: the findings of `seedbed explain` in words, for the terminal, for JSON and for the page.
//
//   const Account account = make_account(runner, run, explain_failure(runner, run, {}));
//   std::fputs(render_account(account, run, explanation).c_str(), stdout);
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/explore/explain/explanation.h"
#include "sim/report/explain/parting.h"
#include "sim/report/report.h"

namespace seedbed {

struct AccountLine {
  EventIndex event = kNoEvent;
  std::string text;  // begins with the time
  std::string mark;  // "point of no return", "rise", "fault", "blamed", "fact", or empty
};

struct Account {
  std::vector<std::string> summary;  // sentences
  std::vector<AccountLine> turning;  // the events of the point of no return
  std::vector<AccountLine> excerpt;
  std::string change;  // that gives the nearest passing run; empty if none was found
  Parting parting;
  // For each fault of the run, what it did and when: "crash n2 from 1.067 s to 2.597 s". A fault
  // before the failure has the content of the message that it hit.
  std::vector<std::string> faults;
};

// Blocks: it replays the failing run and the passing one. Of slow runs it reads the traces.
Account make_account(Runner& runner, const FailingRun& run, const FailureAnalysis& explanation);

// "violation of Agreement at 8.204 s", "pass".
std::string ending_text(const explore::Ending& ending);

// Everything but the commands that may follow.
std::string render_account(const Account& account, const FailingRun& run,
                           const FailureAnalysis& explanation, const ReportStyle& style = {});

}  // namespace seedbed
