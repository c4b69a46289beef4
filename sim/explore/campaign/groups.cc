#include "sim/explore/campaign/groups.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <tuple>

#include "sim/core/strings.h"
#include "sim/explore/campaign/campaign.h"
#include "sim/explore/reproducer/replay/failure_identity.h"

namespace seedbed {
namespace {

// Union-find over findings.
class Sets {
 public:
  explicit Sets(size_t size) : parent_(size) { std::iota(parent_.begin(), parent_.end(), 0); }

  size_t find(size_t one) {
    while (parent_[one] != one) one = parent_[one] = parent_[parent_[one]];
    return one;
  }
  void join(size_t a, size_t b) { parent_[find(a)] = find(b); }

 private:
  std::vector<size_t> parent_;
};

// The keys by which a finding is grouped: its failed checks, or how the run ended.
std::vector<std::string> marks_of(const CampaignFinding& finding, bool one_bug) {
  if (one_bug && tells_of_a_bug(finding)) return {"the planted bug"};
  // An inconclusive or nondeterministic run is grouped apart from violations of the same check.
  if (!tells_of_a_bug(finding) || finding.check.empty()) {
    return {finding.verdict + ' ' + finding.check};
  }
  // Two crashes of a program may break the same further checks, and are still two bugs.
  const FailureIdentity identity = identity_of(finding.check, finding.diagnosis);
  if (identity != FailureIdentity{.check = finding.check}) return {to_string(identity)};
  std::vector<std::string> marks = finding.broken;
  marks.push_back(finding.check);
  return marks;
}

void add(Group& group, const CampaignFinding& finding) {
  std::vector<std::string> faults = faults_of(finding);
  if (group.first != nullptr) {
    std::vector<std::string> both;
    std::set_intersection(group.faults.begin(), group.faults.end(), faults.begin(), faults.end(),
                          std::back_inserter(both));
    faults = std::move(both);
  }
  group.faults = std::move(faults);
  if (group.first == nullptr || finding.seed < group.first->seed) group.first = &finding;
  ++group.count;
  if (!finding.check.empty()) add_to(group.checks, finding.check, 1);
}

}  // namespace

std::vector<std::string> faults_of(const CampaignFinding& finding) {
  return split_terminated(finding.shape, ',');
}

std::vector<Group> group_findings(const std::vector<CampaignFinding>& findings,
                                  const Kinship& kinship) {
  Sets sets(findings.size());
  std::map<std::tuple<bool, size_t, std::string>, size_t> marked;  // first finding per key
  for (size_t i = 0; i < findings.size(); ++i) {
    const size_t scenario = findings[i].scenario;
    const bool akin = scenario < kinship.code.size();
    const bool one_bug = scenario < kinship.one_bug.size() && kinship.one_bug[scenario];
    for (std::string& mark : marks_of(findings[i], one_bug)) {
      const size_t code = akin ? kinship.code[scenario] : scenario;
      sets.join(i, marked.try_emplace({akin, code, std::move(mark)}, i).first->second);
    }
  }
  std::map<size_t, Group> groups;
  for (size_t i = 0; i < findings.size(); ++i) add(groups[sets.find(i)], findings[i]);
  std::vector<Group> result;
  for (auto& [set, group] : groups) {
    std::stable_sort(group.checks.begin(), group.checks.end(),
                     [](const auto& a, const auto& b) { return a.second > b.second; });
    result.push_back(std::move(group));
  }
  std::stable_sort(result.begin(), result.end(), [](const Group& a, const Group& b) {
    return std::tuple(a.first->is_only_in_rows, b.count, a.first->seed) <
           std::tuple(b.first->is_only_in_rows, a.count, b.first->seed);
  });
  return result;
}

}  // namespace seedbed
