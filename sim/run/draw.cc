#include "sim/run/draw.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/choice.h"
#include "sim/core/join.h"
#include "sim/core/random.h"
#include "sim/run/defaults.h"
#include "sim/run/options.h"

namespace seedbed {
namespace {

using Draws = google::protobuf::RepeatedPtrField<run::Draw>;

// Scope: what is drawn; ordinal: the attempt.
constexpr Site kDrawApplies("draw.applies", ChoiceClass::kShape);
constexpr Site kDrawValue("draw.value", ChoiceClass::kShape);

// If all attempts are invalid, the run has the scenario's own values.
constexpr uint64_t kMaxDrawAttempts = 200;

// The values from which a field is drawn: a list, or else a range.
struct Domain {
  std::vector<std::string> values;
  int64_t min = 0;
  int64_t max = 0;
  bool is_bit_set = false;  // some of the bits of `max`
};

Domain domain_of(const run::Draw& draw, Scenario& scenario) {
  const std::string& path = draw.field();
  const bool has_range = draw.has_min() || draw.has_max();
  if (!draw.value().empty()) {
    if (has_range) throw ConfigError(fmt::format("{} has both values and a range", path));
    return {.values = {draw.value().begin(), draw.value().end()}};
  }
  const FieldOwner owner = owner_of_field(scenario, path);
  if (!has_range) {
    if (path == kOmittedOperationsField) return {.max = UINT32_MAX, .is_bit_set = true};
    if (owner.path == "workload.kind" && !owner.protocol.workloads.empty()) {
      return {.values = owner.protocol.workloads};
    }
    std::vector<std::string> values = values_of_type(field_at(scenario, path));
    if (!values.empty()) return {.values = std::move(values)};
  }
  Domain domain{.min = draw.min(), .max = draw.max()};
  if (!draw.has_min() || !draw.has_max()) {
    field_at(scenario, path);  // a misspelt name gets the better message
    const OptionSpec* declared =
        owner.path.starts_with(kOptionsPrefix)
            ? declared_range(owner.protocol, owner.path.substr(kOptionsPrefix.size()))
            : nullptr;
    if (declared == nullptr) {
      throw ConfigError(fmt::format("{} has no declared range: give min and max, or values", path));
    }
    if (!draw.has_min()) domain.min = declared->min;
    if (!draw.has_max()) domain.max = declared->max;
  }
  if (domain.min > domain.max) {
    throw ConfigError(fmt::format("{}: min {} is above max {}", path, domain.min, domain.max));
  }
  return domain;
}

// Each order of magnitude of the distance from `min` is equally likely, and `min` is one of them:
// limits are reached when they are small.
int64_t small_biased(uint64_t bits, const Domain& domain) {
  const uint64_t span = static_cast<uint64_t>(domain.max) - static_cast<uint64_t>(domain.min);
  const uint64_t width = below(bits, static_cast<uint64_t>(std::bit_width(span)) + 1);
  if (width == 0) return domain.min;
  const uint64_t low = uint64_t{1} << (width - 1);
  const uint64_t distance = low + below(scramble(bits), std::min(low, span - low + 1));
  return static_cast<int64_t>(static_cast<uint64_t>(domain.min) + distance);
}

std::string value_in(const Domain& domain, uint64_t bits) {
  if (domain.is_bit_set)
    return fmt::format("{:#x}", bits & (bits >> 32) & static_cast<uint64_t>(domain.max));
  if (domain.values.empty()) return fmt::to_string(small_biased(bits, domain));
  return domain.values[below(bits, domain.values.size())];
}

// Names the choices of a draw by its content, so that adding another draw does not move them.
std::string name_of_draw(const run::Draw& draw) {
  std::string name = draw.field();
  for (const run::Variant& variant : draw.variant()) {
    name += fmt::format("({}", join_with(variant.set(), " "));
    for (const run::Draw& nested : variant.draw()) name += fmt::format(" {}", name_of_draw(nested));
    name += ")";
  }
  return name;
}

// One attempt to draw a configuration into a scenario.
class DrawAttempt {
 public:
  DrawAttempt(Scenario& scenario, Choices& choices, uint64_t attempt)
      : scenario_(scenario), choices_(choices), attempt_(attempt) {}

  void draw_all(const Draws& draws) {
    for (const run::Draw& draw : draws) {
      const Scope scope = choices_.scope(name_of_draw(draw));
      const auto percent = static_cast<uint64_t>(VALUE_OR_DEFAULT(draw, percent));
      if (below(choices_.ambient_again(kDrawApplies, scope, attempt_), 100) >= percent) continue;
      const uint64_t bits = choices_.ambient_again(kDrawValue, scope, attempt_);
      draw.variant().empty() ? draw_field(draw, bits) : draw_variant(draw, bits);
    }
  }

 private:
  void draw_field(const run::Draw& draw, uint64_t bits) {
    const Domain domain = domain_of(draw, scenario_);
    assign_drawn(scenario_, draw.field() + "=" + value_in(domain, bits));
  }

  void draw_variant(const run::Draw& draw, uint64_t bits) {
    int64_t total = 0;
    for (const run::Variant& variant : draw.variant()) total += VALUE_OR_DEFAULT(variant, weight);
    int64_t ticket = between(bits, 0, total - 1);
    for (const run::Variant& variant : draw.variant()) {
      ticket -= VALUE_OR_DEFAULT(variant, weight);
      if (ticket >= 0) continue;
      for (const std::string& text : variant.set()) assign_drawn(scenario_, text);
      draw_all(variant.draw());
      return;
    }
  }

  Scenario& scenario_;
  Choices& choices_;
  uint64_t attempt_;
};

Scenario without_draws(const Scenario& scenario) {
  Scenario fixed = scenario;
  fixed.data.clear_draw();
  return fixed;
}

// Nothing if no attempt is valid; `complaint` then says what was wrong with the last one.
std::optional<Scenario> try_drawing(const Scenario& scenario, uint64_t seed,
                                    std::string& complaint) {
  const Scenario fixed = without_draws(scenario);
  Choices choices(seed);
  for (uint64_t attempt = 0; attempt < kMaxDrawAttempts; ++attempt) {
    Scenario drawn = deep_copy(fixed);
    try {
      DrawAttempt(drawn, choices, attempt).draw_all(scenario.data.draw());
      validate(drawn, "for example");
      return drawn;
    } catch (const ConfigError& error) {
      complaint = error.what();
    }
  }
  return std::nullopt;
}

void require_legal(const Scenario& scenario) {
  validate_fields(scenario, [](std::string_view) { return "it can give an illegal value"; });
}

// `base` has the settings of the variants that contain the draw.
void check_draw(const run::Draw& draw, const Scenario& base) {
  if (draw.field().empty() == draw.variant().empty()) {
    throw ConfigError("it needs either a field or variants");
  }
  if (draw.field() == "workload.vary") throw ConfigError("workload.vary cannot be drawn: set it");
  if (draw.percent() < 0 || draw.percent() > 100) {
    throw ConfigError(fmt::format("percent = {} is outside 0..100", draw.percent()));
  }
  for (const run::Variant& variant : draw.variant()) {
    if (VALUE_OR_DEFAULT(variant, weight) < 1) throw ConfigError("a weight must be at least 1");
    Scenario changed = deep_copy(base);
    for (const std::string& text : variant.set()) assign(changed, split_assignment(text));
    require_legal(changed);
    for (const run::Draw& nested : variant.draw()) check_draw(nested, changed);
  }
  if (draw.field().empty()) return;
  Scenario changed = deep_copy(base);
  Domain domain = domain_of(draw, changed);
  if (domain.values.empty()) {
    domain.values = {fmt::to_string(domain.min), fmt::to_string(domain.max)};
  }
  for (const std::string& value : domain.values) {
    assign(changed, {.path = draw.field(), .value = value});
    require_legal(changed);
  }
}

// True if one path is the other, or a part of it: "disk.sync_mean_us" and "disk.sync_mean_us.max".
bool paths_overlap(std::string_view a, std::string_view b) {
  if (a.size() > b.size()) std::swap(a, b);
  return b.starts_with(a) && (a.size() == b.size() || b[a.size()] == '.');
}

bool contradicts(const run::Variant& variant, const Assignment& fixed) {
  return std::any_of(variant.set().begin(), variant.set().end(), [&](const std::string& text) {
    const Assignment own = split_assignment(text);
    return paths_overlap(own.path, fixed.path) && own.value != fixed.value;
  });
}

void remove_draws(Draws& draws, const Assignment& fixed) {
  for (run::Draw& draw : draws) {
    auto& variants = *draw.mutable_variant();
    variants.erase(std::remove_if(variants.begin(), variants.end(),
                                  [&](const run::Variant& one) { return contradicts(one, fixed); }),
                   variants.end());
    for (run::Variant& variant : variants) remove_draws(*variant.mutable_draw(), fixed);
  }
  const auto is_obsolete = [&](const run::Draw& draw) {
    return draw.field().empty() ? draw.variant().empty() : paths_overlap(draw.field(), fixed.path);
  };
  draws.erase(std::remove_if(draws.begin(), draws.end(), is_obsolete), draws.end());
}

}  // namespace

Scenario draw_configuration(const Scenario& scenario, uint64_t seed) {
  if (scenario.data.draw().empty()) return scenario;
  std::string complaint;
  std::optional<Scenario> drawn = try_drawing(scenario, seed, complaint);
  return drawn ? std::move(*drawn) : without_draws(scenario);
}

void add_first_draw(run::Scenario& data, run::Draw draw) {
  Draws& draws = *data.mutable_draw();
  *draws.Add() = std::move(draw);
  for (int i = draws.size() - 1; i > 0; --i) draws.SwapElements(i, i - 1);
}

std::optional<std::string> drawn_value(const Scenario& scenario, std::string_view field) {
  const std::string prefix = fmt::format("{}=", field);
  for (const std::string& text : scenario.data.drawn()) {
    if (text.starts_with(prefix)) return text.substr(prefix.size());
  }
  return std::nullopt;
}

void assign_drawn(Scenario& scenario, const std::string& text) {
  const Assignment assignment = split_assignment(text);
  assign(scenario, assignment);
  auto& drawn = *scenario.data.mutable_drawn();
  for (std::string& earlier : drawn) {
    if (earlier.starts_with(fmt::format("{}=", assignment.path))) {
      earlier = text;
      return;
    }
  }
  *drawn.Add() = text;
}

void validate_draws(const Scenario& scenario, const PlaceOfField& place_of) {
  if (scenario.data.draw().empty()) return;
  const Scenario base = without_draws(scenario);
  for (int i = 0; i < scenario.data.draw_size(); ++i) {
    try {
      check_draw(scenario.data.draw(i), base);
    } catch (const ConfigError& error) {
      const std::string field = fmt::format("draw[{}]", i);
      throw ConfigError(fmt::format("{}: {}: {}", place_of(field), field, error.what()));
    }
  }
  std::string complaint;
  if (!try_drawing(scenario, 0, complaint)) {
    throw ConfigError(fmt::format("{}: none of {} drawn configurations is valid; {}",
                                  place_of("draw[0]"), kMaxDrawAttempts, complaint));
  }
}

void stop_drawing(run::Scenario& data, const Assignment& fixed) {
  remove_draws(*data.mutable_draw(), fixed);
  // The draws of a varied workload name a role, for which the assignment may give a position.
  for (int i = 0; i < data.role_size(); ++i) {
    if (fixed.path != fmt::format("role[{}].count", i)) continue;
    const std::string by_name = fmt::format("role[{}].count", data.role(i).name());
    remove_draws(*data.mutable_draw(), {.path = by_name, .value = fixed.value});
  }
}

void forget_drawn(Scenario& scenario, std::string_view field) {
  const std::string prefix = fmt::format("{}=", field);
  auto& drawn = *scenario.data.mutable_drawn();
  drawn.erase(std::remove_if(drawn.begin(), drawn.end(),
                             [&](const std::string& one) { return one.starts_with(prefix); }),
              drawn.end());
}

}  // namespace seedbed
