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

// Null if there is none.
const Request* example_for(const Request& kept, const RequestList& present) {
  const Request* with_route = nullptr;
  const Request* at_place = nullptr;
  for (const Request& example : present) {
    const bool is_at_place = example.place() == kept.place() && example.method() == kept.method();
    if (is_at_place) at_place = &example;
    if (has_route_of(example, kept) && (with_route == nullptr || is_at_place))
      with_route = &example;
  }
  return with_route != nullptr ? with_route : at_place;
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
  std::set<std::string> changes;
  for (RequestList* const list :
       {trial.mutable_before(), trial.mutable_tested(), trial.mutable_read()}) {
    RequestList renewed;
    for (const Request& kept : *list) {
      const Request* const example = example_for(kept, present);
      if (example == nullptr && list == &trial.tested()) {
        throw ConfigError(fmt::format("no example request stands for {} ({}) any more", kept.name(),
                                      kept.place()));
      }
      if (example == nullptr) {
        changes.insert(fmt::format("dropped: {}, which is no example any more", kept.name()));
        continue;
      }
      const Request& now = *renewed.Add() = renewed_request(kept, *example);
      if (now.name() != kept.name())
        changes.insert(fmt::format("{} is now {} ({})", kept.name(), now.name(), now.place()));
    }
    *list = std::move(renewed);
  }
  return {changes.begin(), changes.end()};
}

}  // namespace seedbed::examples
