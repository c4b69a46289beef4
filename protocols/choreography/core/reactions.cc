#include "protocols/choreography/core/reactions.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "sim/core/check.h"

namespace seedbed::choreography {
namespace {

using saga::Definition;
using saga::Step;
using saga::StepKind;

bool all_done(const Definition& definition, const Known& known, const Step& step) {
  return std::all_of(step.after.begin(), step.after.end(), [&](uint32_t earlier) {
    return known.has(definition.steps()[earlier].name, What::kDone);
  });
}

// True if `step` has started, or still may.
bool may_begin(const Definition& definition, const Known& known, uint32_t step) {
  const std::vector<uint32_t>& after = definition.steps()[step].after;
  return std::all_of(after.begin(), after.end(),
                     [&](uint32_t earlier) { return may_stand(definition, known, earlier); });
}

// True if no step that depends on `step` is in effect, or still may be.
bool is_free(const Definition& definition, const Known& known, uint32_t step) {
  for (uint32_t later = step + 1; later < definition.steps().size(); ++later) {
    if (definition.waits_for(later, step) && may_stand(definition, known, later)) return false;
  }
  return true;
}

// True if `news` can trigger the compensation of `step`. A compensation triggers only those of
// earlier steps, so events cannot circulate forever.
bool may_free(const Definition& definition, const NewsView& news, uint32_t step) {
  if (definition.steps()[step].kind != StepKind::kCompensatable) return false;
  const uint32_t told = find_step(definition, news.step);
  return news.what == What::kRefused ||
         (told < definition.steps().size() && definition.waits_for(told, step));
}

// True if `news` triggers the step `number`, or its compensation. The step's own state is not
// consulted, because the request handler deduplicates.
bool is_due(const Definition& definition, const Known& known, const NewsView& news,
            uint32_t number) {
  const Step& step = definition.steps()[number];
  switch (news.what) {
    case What::kPlaced: return step.after.empty();
    case What::kDone: {
      const uint32_t earlier = find_step(definition, news.step);
      return std::count(step.after.begin(), step.after.end(), earlier) > 0 &&
             all_done(definition, known, step);
    }
    case What::kRefused:
    case What::kUndone:
      return may_free(definition, news, number) && may_begin(definition, known, number) &&
             is_free(definition, known, number);
    case What::kUnwanted: return step.kind == StepKind::kPivot;
  }
  return false;
}

}  // namespace

bool Known::has(const std::string& step, What what) const {
  if (const auto* all = std::get_if<const services::Events*>(&heard_)) {
    return (*all)->contains(key_of(order_, step, what));
  }
  const std::string_view verb = to_string(what);
  const auto& events = std::get<OfOrder>(heard_);
  for (auto event = events.begin(); event != events.end(); ++event) {
    std::string_view rest = event.key();
    rest.remove_prefix(order_.size() + 1);
    if (rest.size() != step.size() + 1 + verb.size() || rest[step.size()] != '/') continue;
    if (rest.starts_with(step) && rest.ends_with(verb)) return true;
  }
  return false;
}

std::optional<NewsView> Known::find(bool (*says_so)(const NewsView& news)) const {
  const auto search = [&](auto event, const auto& end) -> std::optional<NewsView> {
    for (; event != end; ++event) {
      const std::optional<NewsView> news = news_in((*event).second);
      if (news && says_so(*news)) return news;
    }
    return std::nullopt;
  };
  if (const auto* events = std::get_if<OfOrder>(&heard_))
    return search(events->begin(), events->end());
  const services::Events& all = *std::get<const services::Events*>(heard_);
  // '0' follows '/', so these are the keys that start with the order and a slash.
  return search(all.lower_bound(order_ + "/"), all.lower_bound(order_ + "0"));
}

std::optional<std::string> Known::refusal() const {
  const auto news = find([](const NewsView& one) { return one.what == What::kRefused; });
  if (!news) return std::nullopt;
  return std::string(news->why);
}

std::string Known::input() const {
  const auto news = find([](const NewsView& one) { return !one.input.empty(); });
  return news ? std::string(news->input) : std::string();
}

std::vector<Deed> react(const Definition& definition, std::string_view service, const Known& known,
                        const News& news) {
  return deeds_for(definition, service, known, news);
}

std::vector<Deed> deeds_for(const Definition& definition, std::string_view service,
                            const Known& known, const NewsView& news) {
  const bool undo = news.what != What::kPlaced && news.what != What::kDone;
  std::vector<Deed> deeds;
  for (uint32_t step = 0; step < definition.steps().size(); ++step) {
    if (definition.steps()[step].service != service) continue;
    if (!is_due(definition, known, news, step)) continue;
    deeds.push_back({.step = step, .undo = undo, .why = std::string(undo ? news.why : "")});
  }
  return deeds;
}

std::vector<std::string> listeners(const Definition& definition, const News& news) {
  const std::vector<std::string_view> names = listeners_of(definition, news);
  return {names.begin(), names.end()};
}

std::vector<std::string_view> listeners_of(const Definition& definition, const NewsView& news) {
  const uint32_t told = find_step(definition, news.step);
  const bool decides =
      told < definition.steps().size() && definition.steps()[told].kind == StepKind::kPivot;
  std::vector<std::string_view> services;
  services.reserve(definition.steps().size());
  for (uint32_t number = 0; number < definition.steps().size(); ++number) {
    const Step& step = definition.steps()[number];
    bool listens = false;
    switch (news.what) {
      case What::kPlaced: listens = step.after.empty(); break;
      case What::kDone:
        listens = std::count(step.after.begin(), step.after.end(), told) > 0 ||
                  (decides && step.kind == StepKind::kCompensatable);
        break;
      case What::kRefused:
      case What::kUndone: listens = may_free(definition, news, number); break;
      case What::kUnwanted: listens = step.kind == StepKind::kPivot; break;
    }
    if (!listens || std::count(services.begin(), services.end(), step.service) > 0) continue;
    services.push_back(step.service);
  }
  return services;
}

bool may_stand(const Definition& definition, const Known& known, uint32_t step) {
  CHECK(step < definition.steps().size());
  const std::string& name = definition.steps()[step].name;
  return !known.has(name, What::kRefused) && !known.has(name, What::kUndone) &&
         may_begin(definition, known, step);
}

bool is_certain(const Definition& definition, const Known& known) {
  return std::any_of(definition.steps().begin(), definition.steps().end(), [&](const Step& step) {
    return step.kind == StepKind::kPivot && known.has(step.name, What::kDone);
  });
}

bool is_over(const Definition& definition, const Known& known) {
  const std::vector<Step>& steps = definition.steps();
  // From the last step, which is the least likely to be done.
  const bool completed = std::all_of(steps.rbegin(), steps.rend(), [&](const Step& step) {
    return known.has(step.name, What::kDone);
  });
  if (completed) return true;
  for (uint32_t step = 0; step < steps.size(); ++step) {
    if (may_stand(definition, known, step)) return false;
  }
  return true;
}

uint32_t find_step(const Definition& definition, std::string_view name) {
  const auto& steps = definition.steps();
  const auto place =
      std::find_if(steps.begin(), steps.end(), [&](const Step& step) { return step.name == name; });
  return static_cast<uint32_t>(place - steps.begin());
}

}  // namespace seedbed::choreography
