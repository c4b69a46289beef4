#include "tools/cli/hunt/examples.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/files/shell_words.h"

namespace seedbed {
namespace {

using ExampleSentences = google::protobuf::RepeatedPtrField<std::string>;

std::vector<std::string> sentences_in(const ExampleSentences& sentences) {
  return {sentences.begin(), sentences.end()};
}

// The lines about one search.
class ExampleSummary {
 public:
  ExampleSummary(Page& page, const explore::ExampleSearch& search, ExampleDetail detail)
      : page_(page), search_(search), detail_(detail) {}

  // `lead` names the scenario in a hunt of several.
  void add(const std::string& lead) {
    if (!search_.finding().empty() && search_.finding(0).trial() == 0) {
      return page_.item("not tried", plain(lead) +
                                         "overlaps and cuts, since the run that sends "
                                         "each request once has not passed");
    }
    const std::string cuts = search_.cuts() == 0
                                 ? "no cut"
                                 : fmt::format("{} of {}", count_text(search_.cuts(), "cut"),
                                               count_text(search_.cut_requests(), "request"));
    page_.item("tried", fmt::format("{}{} of {}, and {}", plain(lead),
                                    count_text(search_.overlaps(), "overlap"),
                                    count_text(search_.pairs(), "pair"), cuts));
    if (!search_.finding().empty())
      page_.item("", "each only up to its first failure, so hunt again after a fix");
    if (const std::string rest = untried_examples(search_); !rest.empty())
      page_.item("not tried", plain(rest));
    add_each("refused", search_.never_succeeded());
    add_each("left out", search_.left_out());
    if (detail_ == ExampleDetail::kBrief) return add_each("unconfirmed", search_.unrepeated());
    add_services();
    add_repetitions();
    if (search_.replica_trials() > 0)
      page_.item("replicas", "compared with a single replica in " +
                                 count_text(search_.replica_trials(), "trial"));
    add_control();
    add_list("accepted", search_.accepted());
    add_each("notes", search_.note());
    if (detail_ != ExampleDetail::kAll) return;
    add_list("followed", search_.followed());
    add_list("masked", search_.masked());
  }

 private:
  std::string listed(const ExampleSentences& entries) const {
    if (detail_ == ExampleDetail::kAll) return plain(join_with(entries, ", "));
    return plain(list_text(sentences_in(entries), report_width() - 14));
  }

  void add_list(std::string_view label, const ExampleSentences& entries) {
    if (!entries.empty()) page_.item(label, listed(entries));
  }

  void add_each(std::string_view label, const ExampleSentences& sentences) {
    const int limit = detail_ == ExampleDetail::kBrief ? 1 : 3;
    const bool shows_all = detail_ == ExampleDetail::kAll || sentences.size() <= limit + 1;
    for (int i = 0; i < (shows_all ? sentences.size() : limit); ++i) {
      const std::string text = plain(sentences[i]);
      page_.item(i == 0 ? label : "",
                 detail_ == ExampleDetail::kAll ? text : cut(text, 2 * (report_width() - 20)));
    }
    if (!shows_all)
      page_.item("", fmt::format("and {} more, which --details lists", sentences.size() - limit));
  }

  void add_services() {
    std::vector<std::string> services;
    for (const explore::ExampleService& service : search_.service())
      services.push_back(fmt::format("{} ({})", service.role(), service.cuts()));
    if (!services.empty()) page_.item("cuts", plain(join_with(services, ", ")));
  }

  void add_repetitions() {
    std::vector<std::string> parts;
    if (search_.repetitions() > 0)
      parts.push_back(count_text(search_.repetitions(), "request") +
                      " with the promise of one effect");
    if (!search_.counts_twice().empty())
      parts.push_back("a repetition has a further effect in " + listed(search_.counts_twice()));
    if (!parts.empty()) page_.item("repeated", join_with(parts, "; "));
  }

  // A control that has noticed nothing is a gap, and is reported as one.
  void add_control() {
    if (search_.noticed().empty()) return;
    const auto noticed = static_cast<uint64_t>(search_.noticed_size());
    const auto all = noticed + static_cast<uint64_t>(search_.unnoticed_size());
    page_.item("control",
               fmt::format("the comparison noticed the dropped effect of {} of {}{}", noticed,
                           count_text(all, "writing request"),
                           noticed == all ? "" : "; not of " + listed(search_.unnoticed())));
  }

  Page& page_;
  const explore::ExampleSearch& search_;
  ExampleDetail detail_;
};

}  // namespace

bool has_only_examples(const Hunt& hunt) {
  return std::ranges::all_of(hunt.selections, [](const Selection& selection) {
    return has_only_examples(selection.scenario);
  });
}

bool is_idle_shard(const Hunt& hunt) {
  return hunt.shard && hunt.shard->number > 1 && has_only_examples(hunt);
}

bool has_run_seeds(const Hunt& hunt) {
  return hunt.searches.empty() ? !has_only_examples(hunt) : runs_of_seeds(hunt) > 0;
}

uint64_t runs_of_seeds(const Hunt& hunt) {
  uint64_t runs = hunt.result.runs;
  for (const auto& [scenario, search] : hunt.searches) runs -= search.counted_runs();
  return runs;
}

bool is_example_reproducer(const Hunt& hunt, const std::string& word) {
  for (const auto& [scenario, search] : hunt.searches) {
    for (const explore::ExampleFinding& finding : search.finding()) {
      if (shell_word(finding.file()) == word) return true;
    }
  }
  return false;
}

void refuse_with_only_examples(std::string_view option, const Scenario& scenario) {
  if (!has_only_examples(scenario)) return;
  throw ConfigError(
      fmt::format("{} needs a workload, and {} has only example requests, which a hunt overlaps "
                  "and cuts short. Leave out {}, or add `http`, `tests` or a client",
                  option, scenario.name, option));
}

std::string trials_text(const Hunt& hunt) {
  if (hunt.searches.empty()) return "";
  uint64_t trials = 0;
  uint64_t requests = 0;
  for (const auto& [scenario, search] : hunt.searches) {
    trials += search.trials();
    requests += search.requests();
  }
  return fmt::format("{} of {}", count_text(trials, "trial"), count_text(requests, "request"));
}

void add_example_summaries(Page& page, const Hunt& hunt, ExampleDetail detail) {
  for (const auto& [scenario, search] : hunt.searches) {
    ExampleSummary(page, search, detail)
        .add(hunt.selections.size() == 1 ? "" : hunt.selections[scenario].scenario.name + ": ");
  }
}

Json examples_json(const Hunt& hunt) {
  Json searches = Json::array();
  for (const auto& [scenario, search] : hunt.searches) {
    Json services = Json::array();
    for (const explore::ExampleService& service : search.service())
      services.push_back({{"role", service.role()}, {"cuts", service.cuts()}});
    searches.push_back({{"scenario", hunt.selections[scenario].scenario.name},
                        {"seed", search.seed()},
                        {"requests", search.requests()},
                        {"trials", search.trials()},
                        {"counted_runs", search.counted_runs()},
                        {"pairs", search.pairs()},
                        {"overlaps", search.overlaps()},
                        {"cut_requests", search.cut_requests()},
                        {"cuts", search.cuts()},
                        {"services", services},
                        {"repetitions", search.repetitions()},
                        {"replica_trials", search.replica_trials()},
                        {"counts_twice", sentences_in(search.counts_twice())},
                        {"findings", search.finding_size()},
                        {"complete", search.is_complete()},
                        {"not_tried", untried_examples(search)},
                        {"never_succeeded", sentences_in(search.never_succeeded())},
                        {"left_out", sentences_in(search.left_out())},
                        {"unrepeated", sentences_in(search.unrepeated())},
                        {"noticed", sentences_in(search.noticed())},
                        {"unnoticed", sentences_in(search.unnoticed())},
                        {"accepted", sentences_in(search.accepted())},
                        {"notes", sentences_in(search.note())},
                        {"followed", sentences_in(search.followed())},
                        {"masked", sentences_in(search.masked())},
                        {"core_ns", search.core_ns()}});
  }
  return searches;
}

}  // namespace seedbed
