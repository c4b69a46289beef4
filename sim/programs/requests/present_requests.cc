#include "sim/programs/requests/present_requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples {
namespace {

using RequestList = google::protobuf::RepeatedPtrField<Request>;

// One segment of the path of a trial's request. Its name shows the segment as the example had it,
// and a variable as "{id}".
struct RouteSegment {
  std::string text;
  std::string in_name;

  bool is_own() const { return text != in_name; }
};

// The name of a request is "METHOD TARGET", and perhaps further words.
std::vector<RouteSegment> route_of(const Request& kept) {
  const std::vector<std::string> texts = split(path_of(kept), '/');
  const std::vector<std::string> words = split(kept.name(), ' ');
  std::vector<std::string> named =
      split(words.size() < 2 ? "" : words[1].substr(0, words[1].find('?')), '/');
  if (named.size() != texts.size()) named = texts;
  std::vector<RouteSegment> route;
  route.reserve(texts.size());
  for (size_t i = 0; i < texts.size(); ++i) route.push_back({texts[i], named[i]});
  return route;
}

bool has_route_of(const Request& example, const Request& kept) {
  const auto matches = [](const RouteSegment& segment, const std::string& text) {
    return segment.in_name.starts_with('{') || segment.in_name == text;
  };
  return example.method() == kept.method() && example.role() == kept.role() &&
         std::ranges::equal(route_of(kept), split(path_of(example), '/'), matches);
}

// The members of its body and the parameters of its query.
std::set<std::string> field_names_of(const Request& request) {
  std::set<std::string> names;
  for (const Slot& slot : slots_of(request)) {
    if (slot.part != Slot::Part::kPath && slot.part != Slot::Part::kHeader) names.insert(slot.name);
  }
  return names;
}

// How many fields and words of the path they share; negative if `example` cannot stand for `kept`.
ptrdiff_t likeness(const Request& example, const Request& kept) {
  const std::vector<RouteSegment> route = route_of(kept);
  const std::vector<std::string> texts = split(path_of(example), '/');
  const auto first_own = std::ranges::find_if(route, &RouteSegment::is_own);
  if (example.method() != kept.method() || route.end() - first_own >= std::ssize(texts)) return -1;
  const std::set<std::string> fields = field_names_of(example);
  const auto has_word = [&](const RouteSegment& segment) {
    return !segment.in_name.empty() && std::ranges::count(texts, segment.in_name) > 0;
  };
  return std::ranges::count_if(route, has_word) +
         std::ranges::count_if(field_names_of(kept),
                               [&](const std::string& name) { return fields.contains(name); });
}

// `others` are the examples whose route no request of the trial has. Null if none of them is
// clearly the same request. If they share nothing, only the line of the file can show that.
const Request* renamed_example_for(const Request& kept, const std::vector<const Request*>& others) {
  std::multimap<ptrdiff_t, const Request*> ranked;
  for (const Request* example : others) ranked.emplace(likeness(*example, kept), example);
  if (ranked.empty()) return nullptr;
  const auto [shared, best] = *ranked.rbegin();
  const bool is_clear =
      ranked.count(shared) == 1 && (shared > 0 || (shared == 0 && best->place() == kept.place()));
  return is_clear ? best : nullptr;
}

// Null if there is none. Of several with one route, the one in the same line counts.
const Request* example_with_route_of(const Request& kept, const RequestList& present) {
  const Request* found = nullptr;
  for (const Request& example : present) {
    if (has_route_of(example, kept) && (found == nullptr || example.place() == kept.place()))
      found = &example;
  }
  return found;
}

std::vector<const Request*> examples_of_other_routes(const Trial& trial,
                                                     const RequestList& present) {
  std::vector<const Request*> others;
  for (const Request& example : present) {
    const auto is_of_example = [&](const Request& kept) { return has_route_of(example, kept); };
    if (std::ranges::none_of(trial.before(), is_of_example) &&
        std::ranges::none_of(trial.tested(), is_of_example) &&
        std::ranges::none_of(trial.read(), is_of_example))
      others.push_back(&example);
  }
  return others;
}

// Routes mostly change at their beginning, so their segments are paired from the end.
void keep_own_segments(const Request& kept, Request& renewed) {
  const std::vector<RouteSegment> route = route_of(kept);
  const std::string query = renewed.target().substr(path_of(renewed).size());
  std::vector<std::string> texts = split(path_of(renewed), '/');
  std::vector<std::string> named = texts;
  for (size_t back = 1; back <= std::min(route.size(), texts.size()); ++back) {
    const RouteSegment& segment = route[route.size() - back];
    if (!segment.is_own()) continue;
    texts[texts.size() - back] = segment.text;
    named[texts.size() - back] = segment.in_name;
  }
  renewed.set_target(join_with(texts, "/") + query);
  std::vector<std::string> words = split(kept.name(), ' ');
  words.resize(std::max<size_t>(words.size(), 2), kept.method());
  words[1] = join_with(named, "/") + words[1].substr(std::min(words[1].find('?'), words[1].size()));
  renewed.set_name(join_with(words, " "));
}

// A value outside of the path is known by the name of its member, parameter or header.
Request with_own_values(const Request& kept, const Request& example) {
  std::multimap<std::pair<Slot::Part, std::string>, Slot> own;
  for (const Slot& slot : slots_of(kept)) {
    if (slot.part != Slot::Part::kPath) own.emplace(std::pair(slot.part, slot.name), slot);
  }
  return with_slots(example, [&](const Slot& slot, size_t) -> std::optional<SlotText> {
    const auto [found, end] = own.equal_range({slot.part, slot.name});
    if (found == end) return std::nullopt;
    const Slot taken = own.extract(found).mapped();
    return SlotText{taken.text, taken.is_variable};
  });
}

Request renewed_request(const Request& kept, const Request& example) {
  Request renewed = with_own_values(kept, example);
  keep_own_segments(kept, renewed);
  renewed.clear_recorded();
  *renewed.mutable_capture() = kept.capture();
  renewed.set_session(kept.session());
  return renewed;
}

}  // namespace

std::vector<std::string> adopt_present_requests(Trial& trial, const RequestList& present) {
  const std::vector<const Request*> others = examples_of_other_routes(trial, present);
  std::set<std::string> changes;
  for (RequestList* const list :
       {trial.mutable_before(), trial.mutable_tested(), trial.mutable_read()}) {
    RequestList renewed;
    for (const Request& kept : *list) {
      const Request* example = example_with_route_of(kept, present);
      if (example == nullptr) example = renamed_example_for(kept, others);
      if (example == nullptr && list == &trial.tested()) {
        throw ConfigError(
            fmt::format("no example request clearly stands for {}. Change its `target` and `name` "
                        "in the reproducer, or hunt again with the fix undone",
                        kept.name()));
      }
      if (example == nullptr) {
        changes.insert(fmt::format("dropped: {}, which is no example any more", kept.name()));
        continue;
      }
      const Request& now = *renewed.Add() = renewed_request(kept, *example);
      if (now.name() != kept.name()) {
        changes.insert(fmt::format("{} is now {} ({})", kept.name(), now.name(), now.place()));
      } else if (field_names_of(now) != field_names_of(kept)) {
        changes.insert(fmt::format("{} now has the fields of {}", kept.name(), now.place()));
      }
    }
    *list = std::move(renewed);
  }
  return {changes.begin(), changes.end()};
}

}  // namespace seedbed::examples
