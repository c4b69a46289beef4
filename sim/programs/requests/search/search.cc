#include "sim/programs/requests/search/search.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/programs/requests/example_scenario.h"
#include "sim/programs/requests/search/experiment.h"
#include "sim/programs/requests/search/step_search.h"
#include "sim/programs/requests/slots.h"
#include "sim/programs/requests/trial_words.h"

namespace seedbed::examples {
namespace {

Summary summary_after(SearchState& state, const std::function<void()>& work) {
  try {
    work();
  } catch (const SearchStopped&) {
    return state.finish(/*is_complete=*/false);
  }
  return state.finish(/*is_complete=*/true);
}

// A refusal is intended if the recording has it too, or if such a request succeeds elsewhere, as a
// read does before its object is deleted.
bool is_intended_refusal(const Request& example, const Request& sent, const TrialResult& once) {
  const auto is_successful_twin = [&](const Request& other) {
    return other.name() == sent.name() && is_success(other.recorded().status());
  };
  return (example.has_recorded() && example.recorded().status() == sent.recorded().status()) ||
         std::ranges::any_of(once.linked(), is_successful_twin);
}

void describe_requests(const TrialResult& once, SearchState& state) {
  for (const Unsent& unsent : state.examples().unsent()) {
    state.add_gap(
        {.kind = Gap::Kind::kUnsentRequest,
         .subject = unsent.place(),
         .cause = fmt::format("the request of {} was not sent: {}", unsent.place(), unsent.why()),
         .remedy = "Write it as a plain HTTP request to a service, or remove it"});
  }
  for (const std::string& pattern : state.examples().once()) {
    const auto is_named = [&](const Request& one) { return matches_pattern(one.name(), pattern); };
    if (once.linked().empty() || std::ranges::any_of(once.linked(), is_named)) continue;
    state.add_gap(
        {.kind = Gap::Kind::kUnsentRequest,
         .subject = pattern,
         .cause = fmt::format("`once` names {}, and no example request is called so", pattern),
         .remedy = "Write a method and a path, such as " + once.linked(0).name()});
  }
  for (int i = 0; i < once.linked_size(); ++i) {
    const Request& request = once.linked(i);
    const Reply& reply = request.recorded();
    for (const Capture& capture : request.capture())
      state.summary.add_followed(fmt::format("{} of {}", capture.selection(), request.name()));
    if (is_success(reply.status())) continue;
    if (reply.is_endless() && has_safe_method(request)) {
      state.note_limit(fmt::format("{} ({}) is an endless stream, and was left out", request.name(),
                                   request.place()));
      continue;
    }
    state.summary.add_never_succeeded(refusal_in_words(request, reply));
    if (is_intended_refusal(state.examples().request(i), request, once)) continue;
    state.add_gap(
        {.kind = Gap::Kind::kNeverOk,
         .subject = request.name(),
         .cause =
             "a request never succeeded, so it was not tested: " + refusal_in_words(request, reply),
         .remedy = is_redirect(reply.status())
                       ? "Send it to the place that the redirect names, or give curl the option -L"
                       : "Repair it, or put the requests that it needs before it"});
  }
}

// The requests of a trial, without the way in which they were tried.
Trial requests_of(const Trial& found) {
  Trial trial;
  *trial.mutable_before() = found.before();
  *trial.mutable_tested() = found.tested();
  *trial.mutable_read() = found.read();
  trial.set_wait_ms(found.wait_ms());
  return trial;
}

// Tries the requests of `found` as it did, at all points. Returns true if they fail.
bool fails_again(SearchState& state, const Trial& found) {
  if (found.way() == Trial::IN_ORDER) return !state.run(found).failed_check().empty();
  Trial requests = requests_of(found);
  if (found.days() > 0) {
    const std::optional<Trial> days = Experiment(state, requests).with_scheduled_jobs();
    if (!days) return false;
    requests = *days;
  }
  Experiment experiment(state, requests);
  if (found.way() == Trial::CROWD) return experiment.crowd();
  if (found.way() == Trial::TWICE)
    return state.promises_one_effect(found.tested(0)) && experiment.repeat();
  if (found.way() == Trial::OTHER_REPLICA) return experiment.read_other_replicas();
  if (found.way() == Trial::SCALED) return experiment.compare_with_single_workers();
  if (is_cut_of_work(found)) return experiment.cut_work();
  return is_cut(found) ? experiment.cut() : experiment.overlap();
}

// A tested request may rightly be refused when it comes second.
void note_refused_requests(SearchState& state, const Trial& found) {
  Experiment experiment(state, requests_of(found));
  for (uint32_t i = 0; i < static_cast<uint32_t>(found.tested_size()); ++i) {
    const auto works_in = [&](const Order& order) {
      const auto& answers = experiment.serial(order).outcome().answer();
      return answers.size() == std::ssize(order) && is_success(answers.rbegin()->status());
    };
    if (works_in({i}) || (found.tested_size() == 2 && works_in({1 - i, i}))) continue;
    const TrialResult& alone = experiment.serial({i});
    const bool has_answer = !alone.outcome().answer().empty();
    Reply reply;
    reply.set_status(has_answer ? alone.outcome().answer(0).status() : 0);
    reply.set_body(has_answer ? alone.outcome().answer(0).text() : alone.reason());
    state.summary.add_never_succeeded(refusal_in_words(found.tested(static_cast<int>(i)), reply));
  }
}

// False if a request would lack a variable.
bool is_whole(const Trial& trial) {
  std::set<std::string> known;
  for (const auto* list : {&trial.before(), &trial.tested()}) {
    for (const Request& request : *list) {
      if (!std::ranges::includes(known, variables_in(request))) return false;
      for (const Capture& capture : request.capture()) known.insert(capture.variable());
    }
  }
  return true;
}

class TrialShrinker {
 public:
  TrialShrinker(const Scenario& scenario, const SearchOptions& options)
      : best_(examples_of(scenario)->trial()), options_(options), state_(scenario, own_options_) {
    own_options_.seed = options.seed;
    own_options_.goes_on = options.goes_on;
    own_options_.on_finding = [this](const Scenario& found) { take(found); };
    state_.masks.labels = {best_.masked().begin(), best_.masked().end()};
    state_.work = "leaving out requests";
  }

  Summary run() {
    return summary_after(state_, [this] {
      leave_out(&Trial::mutable_read);
      leave_out(&Trial::mutable_before);
    });
  }

 private:
  // Tries ever shorter runs of requests, from the end.
  void leave_out(google::protobuf::RepeatedPtrField<Request>* (Trial::*list)()) {
    for (int length = (best_.*list)()->size(); length > 0; length /= 2) {
      for (int end = (best_.*list)()->size(); end >= length; end -= length) {
        Trial smaller = best_;
        (smaller.*list)()->DeleteSubrange(end - length, length);
        state_.forget_results();
        state_.forget_findings();
        if (is_whole(smaller)) fails_again(state_, smaller);
      }
    }
  }

  // Another check may fail meanwhile, and that is another finding.
  void take(const Scenario& found) {
    const Trial& trial = examples_of(found)->trial();
    if (trial.allowed().empty() != best_.allowed().empty()) return;
    best_ = trial;
    options_.on_finding(found);
  }

  Trial best_;
  const SearchOptions& options_;
  SearchOptions own_options_;
  SearchState state_;
};

}  // namespace

Summary search(const Scenario& scenario, const SearchOptions& options) {
  SearchState state(scenario, options);
  state.summary.set_requests(static_cast<uint32_t>(state.examples().request_size()));
  state.work = "each request once";
  state.looks_past_rows = true;
  return summary_after(state, [&] {
    const TrialResult once = state.send_each_once();
    describe_requests(once, state);
    if (!once.reason().empty()) return options.on_finding(scenario);
    search_steps(state, Visit(once.linked()));
  });
}

Summary search_again(const Scenario& scenario, const SearchOptions& options) {
  SearchState state(scenario, options);
  const Trial& found = state.examples().trial();
  state.summary.set_requests(static_cast<uint32_t>(found.tested_size()));
  state.work = subject_of(found);
  return summary_after(state, [&] {
    if (!fails_again(state, found)) note_refused_requests(state, found);
  });
}

Summary shrink_trial(const Scenario& scenario, const SearchOptions& options) {
  return TrialShrinker(scenario, options).run();
}

}  // namespace seedbed::examples
