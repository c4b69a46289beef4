#include "sim/check/isolation/append_assignments.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

namespace seedbed {
namespace {

// What it costs to judge one step of the history again, in steps of the search.
constexpr uint64_t kCostOfStep = 1000;

}  // namespace

AppendAssignments::AppendAssignments(const History& history, const Versions& versions,
                                     uint64_t max_steps)
    : versions_(versions), assignment_(versions.writes().size()) {
  std::iota(assignment_.begin(), assignment_.end(), 0);
  uint64_t affordable = max_steps / (kCostOfStep * (history.parts().steps.size() + 1));
  for (const Versions::RepeatedElement& element : versions.repeated_elements()) {
    const auto first = assignment_.begin() + element.appends.first;
    std::stable_sort(first, first + element.appends.count,
                     [&](uint32_t a, uint32_t b) { return is_likelier(a, b); });
    if (affordable == 0) continue;
    const std::vector<uint32_t> likeliest(first, first + element.appends.count);
    uint64_t ways = 1;
    while (ways <= affordable && advance(element)) ++ways;
    affordable /= ways;
    std::copy(likeliest.begin(), likeliest.end(), first);
  }
  is_complete_ = affordable > 0;
}

// Appends of one transaction are equivalent.
bool AppendAssignments::is_likelier(uint32_t one, uint32_t other) const {
  const uint32_t a = versions_.writes()[one].writer;
  const uint32_t b = versions_.writes()[other].writer;
  return std::pair(versions_.ended(a), a) < std::pair(versions_.ended(b), b);
}

// Moves on to the next order of the writers of one element. Returns false, and starts over, after
// the last. Orders that differ only in appends that nobody found are skipped.
bool AppendAssignments::advance(const Versions::RepeatedElement& element) {
  const auto first = assignment_.begin() + element.appends.first;
  const auto end = first + element.appends.count;
  std::reverse(first + element.found, end);
  const bool more =
      std::next_permutation(first, end, [&](uint32_t a, uint32_t b) { return is_likelier(a, b); });
  // The appends of one transaction stay in program order, which is that of their places.
  std::map<uint32_t, uint32_t> next_append;
  for (uint32_t i = 0; i < element.appends.count; ++i) {
    const uint32_t place = element.appends.first + i;
    next_append.try_emplace(versions_.writes()[place].writer, place);
  }
  for (auto at = first; at != end; ++at) *at = next_append[versions_.writes()[*at].writer]++;
  return more;
}

// An odometer with a wheel for each element.
bool AppendAssignments::next() {
  const auto elements = versions_.repeated_elements();
  return is_complete_ &&
         std::any_of(elements.begin(), elements.end(),
                     [&](const Versions::RepeatedElement& element) { return advance(element); });
}

}  // namespace seedbed
