// SearchState: what the experiments of one search share. It runs their trials, and keeps the masks,
// the findings and the summary.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/programs/requests/comparison.h"
#include "sim/programs/requests/search/search.h"
#include "sim/programs/requests/search/trial_runner.h"
#include "sim/run/gaps/gaps.h"

namespace seedbed::examples {

// Thrown when SearchOptions::goes_on says no.
struct SearchStopped {};

// Each has its own start of the services, which is made when a trial first needs it.
enum class Start : uint8_t {
  kUsual,
  kWithStalls,
  kOtherSeed,      // it shows values that a program derives from what it has drawn at its start
  kSingleWorkers,  // the services that do background work have one replica each
};

class SearchState {
 public:
  // Both arguments must outlive this object.
  SearchState(const Scenario& scenario, const SearchOptions& options);

  const Examples& examples() const { return *examples_; }
  uint32_t long_wait_ms() const;
  Masks masks_with_patterns() const;
  uint32_t replicas_of(const std::string& role) const;
  // True if the request has a key for idempotency, or the user has named it in Examples::once.
  bool promises_one_effect(const Request& request) const;

  // These block. A result stays valid until forget_results(), and until then no trial is run twice.
  TrialResult send_each_once();
  const TrialResult& run(const Trial& trial, Start start = Start::kUsual);
  void keep(const Trial& trial, int stage, Start start = Start::kUsual);
  void forget_results() { results_.clear(); }
  // Adds roles to those of Start::kSingleWorkers.
  void add_scaled_workers(const std::set<std::string>& roles);
  // Lets the same finding be reported again.
  void forget_findings();

  // True if a finding of the same check has one of these requests, and differs in the same places.
  // If only rows differ, any finding of that check with the same requests counts too.
  bool is_known(const Trial& trial, const std::vector<Difference>& differences) const;
  // True if the user has accepted all differences of these requests.
  bool is_accepted(const Trial& trial);
  // `trial` has its allowed outcomes, unless another check has failed.
  void report(Trial trial, const std::vector<Difference>& differences);
  // Names in the summary the user's patterns that excuse one of these.
  void note_use_of_patterns(const std::vector<Difference>& differences);
  // Names in the summary a limit of the method that the search has met, once.
  void note_limit(const std::string& sentence);
  // Records that a part of this test was left out, once for each kind and subject.
  void add_gap(const Gap& gap);
  Summary finish(bool is_complete);

  // A difference that shows only in rows may be harmless, so the trials of its requests go on.
  bool looks_past_rows = false;
  Masks masks;  // without the user's patterns
  Summary summary;
  std::string work;  // for the display of progress

 private:
  struct Finding {
    std::string check;
    std::set<std::string> names;  // of its requests
    std::set<std::string> subjects;
  };

  TrialRunner& runner_of(Start start);
  void count_trial();
  void add_gaps_of(const Trial& trial, const TrialResult& result);
  void note_other_checks(const Trial& trial, const TrialResult& result, Start start);

  const Scenario& scenario_;
  const Examples* examples_;
  const SearchOptions& options_;
  StackPool stacks_;
  std::map<Start, TrialRunner> runners_;
  std::map<std::pair<Start, std::string>, TrialResult> results_;
  std::set<std::string> scaled_workers_;
  std::vector<Finding> findings_;
  std::set<std::string> failed_checks_;  // other than the comparison
  std::map<std::string, uint64_t> probes_;
};

void add_once(google::protobuf::RepeatedPtrField<std::string>& list, const std::string& text);

}  // namespace seedbed::examples
