#include "tools/cli/check/workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/services/service_model.h"
#include "sim/check/text.h"
#include "sim/check/workloads/etcd.h"
#include "sim/check/workloads/log.h"
#include "sim/check/workloads/unique_ids.h"
#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/history/formats/etcd_words.h"
#include "sim/history/formats/log_words.h"
#include "sim/history/formats/service_words.h"

namespace seedbed {
namespace {

constexpr size_t kMaxShownEntries = 6;

struct WorkloadQuestion {
  const History& history;
  const HistoryFile& file;
  const HistoryCheckOptions& options;
  const Terminal& terminal;
};

WorkloadOutcome judge_etcd(const WorkloadQuestion& question) {
  const std::vector<EtcdOperation> operations = etcd_operations(question.history);
  const uint64_t usual = std::max<uint64_t>(EtcdOptions().max_steps, 200 * operations.size());
  return within(
      question.options.effort, usual, question.terminal,
      [&](uint64_t steps) {
        return check_etcd(operations,
                          {.all_clients = question.file.input().directory, .max_steps = steps});
      },
      [](const WorkloadOutcome& outcome) { return outcome.out_of_steps; });
}

struct WorkloadChecker {
  std::string_view name;  // as --model takes it
  std::string_view object;
  std::string_view promise;  // as --consistency takes it, and --json prints it
  std::string_view judged;
  std::function<bool(const History&)> fits;
  std::function<WorkloadOutcome(const WorkloadQuestion&)> check;
};

WorkloadOutcome judge_service_file(const ServiceModel& model, const History& history) {
  if (history.order() != Order::kRealTime) {
    throw ConfigError(
        fmt::format("the model {} needs invocations and returns in the order of time", model.name));
  }
  const ServiceReading reading = read_service_operations(history, model.kind);
  if (reading.malformed != nullptr) {
    const std::string place = history.place_of(*reading.malformed);
    throw ConfigError(place.empty() ? reading.mistake : place + ": " + reading.mistake);
  }
  WorkloadOutcome outcome = check_service(model, history, reading.operations);
  std::set<std::string> others;
  for (const Entry& entry : history.entries()) {
    if (service_of(entry.operation.function) != model.kind)
      others.insert(in_quotes(entry.operation.function));
  }
  if (!others.empty()) outcome.notes.push_back("the functions " + join_with(others, ", "));
  return outcome;
}

// A model that --model names also judges its part of a mixed history.
WorkloadChecker service_checker(const ServiceModel& model, const HistoryCheckOptions& options) {
  const auto fits = [&](const History& history) {
    const auto known = std::count_if(
        history.entries().begin(), history.entries().end(),
        [&](const Entry& entry) { return service_of(entry.operation.function) == model.kind; });
    return known > 0 && (known == std::ssize(history) || options.model == model.name);
  };
  return {model.name,
          model.objects,
          model.name,
          model.judged,
          fits,
          [&](const WorkloadQuestion& question) {
            return judge_service_file(model, question.history);
          }};
}

std::vector<WorkloadChecker> workload_checkers(const HistoryCheckOptions& options) {
  std::vector<WorkloadChecker> checkers = {
      {"unique-ids", "unique ids", "unique-ids", "uniqueness of the ids", speaks_of_unique_ids,
       [](const WorkloadQuestion& question) { return check_unique_ids(question.history); }},
      {"kafka", "logs", "kafka", "offsets, delivery and order", speaks_of_logs,
       [](const WorkloadQuestion& question) {
         return check_logs(log_operations(question.history));
       }},
      {"etcd", "an etcd store", "linearizable", "linearizability", speaks_of_etcd, judge_etcd},
  };
  for (const ServiceModel& model : service_models())
    checkers.push_back(service_checker(model, options));
  return checkers;
}

void expect_options_of(const WorkloadChecker& checker, const HistoryCheckOptions& options) {
  const std::pair<std::string_view, bool> given[] = {
      {"--model", options.model && *options.model != checker.name},
      {"--consistency", options.consistency && *options.consistency != checker.promise},
      {"--initial", options.initial.has_value()},
      {"--order", options.order.has_value() && checker.name == "etcd"},
      {"--allow-negative-balances", options.negative_balances}};
  for (const auto& [option, is_given] : given) {
    if (!is_given) continue;
    throw ConfigError(fmt::format("{}: does not apply to a history of {}, which is judged for {}",
                                  option, checker.object, checker.judged));
  }
}

std::string_view function_in_file(const Entry& entry) {
  const std::string_view function = entry.operation.function;
  if (function == kOtherTransaction) return kTransaction;
  return function.starts_with(kEtcdPrefix) ? function.substr(kEtcdPrefix.size()) : function;
}

// "send by c3, ok, line 17, began at 0.120s".
std::string workload_entry_text(const History& history, const Entry& entry, bool has_times) {
  std::string text = fmt::format("{} by {}, {}", function_in_file(entry), client_name(entry.client),
                                 to_string(entry.outcome()));
  if (const std::string place = history.place_of(entry); !place.empty()) text += ", " + place;
  return has_times ? fmt::format("{}, began at {}", text, seconds(entry.invoked_at)) : text;
}

Json anomalies_json(const History& history, const WorkloadOutcome& outcome) {
  Json anomalies = Json::array();
  for (const WorkloadAnomaly& anomaly : outcome.anomalies) {
    Json operations = Json::array();
    for (const Entry* entry : anomaly.entries) {
      operations.push_back({{"id", entry->id},
                            {"client", number(entry->client)},
                            {"function", function_in_file(*entry)},
                            {"outcome", to_string(entry->outcome())},
                            {"invoked_ns", nanoseconds(entry->invoked_at)},
                            {"place", history.place_of(*entry)}});
    }
    anomalies.push_back({{"name", anomaly.name},
                         {"count", anomaly.count},
                         {"message", anomaly.message},
                         {"operations", std::move(operations)}});
  }
  return anomalies;
}

void add_workload_anomalies(Page* page, const History& history, const WorkloadOutcome& outcome) {
  const bool has_times = history.has_times();
  for (const WorkloadAnomaly& anomaly : outcome.anomalies) {
    const std::string more =
        anomaly.count > 1 ? fmt::format(" (and {} more)", count_text(anomaly.count - 1)) : "";
    page->item("anomaly", fmt::format("{}: {}{}", anomaly.name, anomaly.message, more));
    for (size_t i = 0; i < std::min(anomaly.entries.size(), kMaxShownEntries); ++i) {
      page->item("", "- " + workload_entry_text(history, *anomaly.entries[i], has_times));
    }
  }
}

WeakOpinion workload_opinion(const WorkloadChecker& checker, const WorkloadQuestion& question,
                             const WorkloadOutcome& outcome) {
  WeakOpinion opinion;
  std::string message = outcome.undecided;
  if (outcome.status() == CheckStatus::kViolation) {
    opinion.verdict = "violation";
    opinion.code = kExitFinding;
    const WorkloadAnomaly& first = outcome.anomalies.front();
    message = fmt::format("{}: {}", first.name, first.message);
    add_workload_anomalies(&opinion.page, question.history, outcome);
  } else if (outcome.status() == CheckStatus::kPass) {
    opinion.verdict = "pass";
    opinion.code = kExitExpected;
  } else {
    opinion.page.item("because", message);
  }
  opinion.page.item("judged",
                    fmt::format("{} of {}, by the rules of {}", checker.judged,
                                count_text(outcome.evaluated, "ok operation"), checker.name));
  for (const std::string& note : outcome.notes) opinion.page.item("not judged", note);
  const std::string missing = fmt::format("not written: there is none for {}", checker.object);
  if (question.options.certificate) opinion.page.item("certificate", missing);
  opinion.json = {{"consistency", checker.promise},
                  {"model", checker.name},
                  {"evaluated", outcome.evaluated},
                  {"verdict", opinion.verdict},
                  {"message", message},
                  {"anomalies", anomalies_json(question.history, outcome)},
                  {"not_judged", outcome.notes},
                  {"certificate", nullptr}};
  return opinion;
}

}  // namespace

std::optional<WorkloadOpinion> judge_workload(const History& history, const HistoryFile& file,
                                              const HistoryCheckOptions& options,
                                              const Terminal& terminal) {
  const WorkloadQuestion question{history, file, options, terminal};
  for (const WorkloadChecker& checker : workload_checkers(options)) {
    if (!checker.fits(history)) {
      if (options.model != checker.name) continue;
      throw ConfigError(
          fmt::format("--model {}: the file is no history of {}", checker.name, checker.object));
    }
    expect_options_of(checker, options);
    const WorkloadOutcome outcome = checker.check(question);
    return WorkloadOpinion{.object = checker.object,
                           .keys = outcome.keys,
                           .opinion = workload_opinion(checker, question, outcome)};
  }
  return std::nullopt;
}

}  // namespace seedbed
