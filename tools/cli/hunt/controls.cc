#include "tools/cli/hunt/controls.h"

#include <fmt/format.h>

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/join.h"

namespace seedbed {
namespace {

using explore::ControlRecord;

// By the numbers of controls.proto.
constexpr std::array kControlNames{"calm", "rollback", "outage", "forgery"};
constexpr std::array kDamageOfControl{"nothing", "the loss of acknowledged writes",
                                      "unreachable servers", "wrong results"};
constexpr std::array kControlOutcomes{"undecided", "passed",      "failed",  "noticed",
                                      "unnoticed", "not_claimed", "declared"};

std::string summary_of_control(const ControlRecord& record) {
  const char* const damage = kDamageOfControl.at(record.control());
  const std::string cause =
      record.cause() + (record.output().empty() ? "" : ": " + record.output());
  switch (record.outcome()) {
    case ControlRecord::PASSED: return "the run without faults passed";
    case ControlRecord::FAILED:
      return "the run without faults failed, so the other seeds were not run";
    case ControlRecord::NOTICED:
      return record.control() != ControlRecord::OUTAGE
                 ? fmt::format("`{}` noticed {}", record.check(), damage)
                 : fmt::format("{} gave {}", damage, cause);
    case ControlRecord::UNNOTICED: return cause;
    case ControlRecord::NOT_CLAIMED: return fmt::format("{}, since {}", damage, cause);
    case ControlRecord::DECLARED: return fmt::format("{}, as expect.gap declares", damage);
    default: break;
  }
  if (record.control() == ControlRecord::CALM)
    return "the run without faults had no conclusion: " + cause;
  return fmt::format("whether a check notices {}, since {}", damage, cause);
}

}  // namespace

Json controls_json(const Hunt& hunt) {
  Json controls = Json::array();
  for (size_t i = 0; i < hunt.controls.size(); ++i) {
    for (const ControlRecord& record : hunt.controls[i]) {
      controls.push_back({{"scenario", hunt.selections[i].scenario.name},
                          {"control", kControlNames.at(record.control())},
                          {"outcome", kControlOutcomes.at(record.outcome())},
                          {"check", record.check()},
                          {"runs", record.runs()},
                          {"core_ns", record.core_ns()},
                          {"summary", summary_of_control(record)}});
    }
  }
  return controls;
}

void add_controls(Page& page, const Hunt& hunt) {
  for (size_t i = 0; i < hunt.controls.size(); ++i) {
    const std::string scenario =
        hunt.selections.size() == 1 ? "" : hunt.selections[i].scenario.name + ": ";
    const auto add = [&](std::string_view label, const std::string& text) {
      page.item(label, plain(scenario + text));
    };
    std::vector<std::string> noticed;
    for (const ControlRecord& record : hunt.controls[i]) {
      if (record.outcome() == ControlRecord::NOTICED) noticed.push_back(summary_of_control(record));
    }
    if (!noticed.empty()) add("controls", join_with(noticed, "; "));
    for (const ControlRecord& record : hunt.controls[i]) {
      const ControlRecord::Outcome outcome = record.outcome();
      const std::string summary = summary_of_control(record);
      if (record.control() == ControlRecord::CALM) {
        if (outcome == ControlRecord::FAILED) add("calm run", summary);
      } else if (outcome == ControlRecord::UNDECIDED) {
        add("not shown", summary);
      } else if (outcome == ControlRecord::UNNOTICED) {
        if (hunt.shard) add("controls", summary);  // any other hunt has reported it as a gap
      } else if (outcome != ControlRecord::NOTICED) {
        add("not tested", summary);
      }
    }
  }
}

}  // namespace seedbed
