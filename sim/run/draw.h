// The `draw` blocks of a scenario: each seed gets its own workload, modes, topology and limits.
// Private to sim/run: other code calls resolve().
//
//   draw { field: "options.checkpoint_every" max: 100 }
//   draw { variant { set: "servers=3" } variant { set: "servers=6" set: "options.replicas=2" } }
#pragma once

#include <cstdint>
#include <optional>

#include "sim/run/assignment.h"
#include "sim/run/scenario.h"

namespace seedbed {

// Without values or a range, a draw of this field sets each bit with odds of one in four.
inline constexpr std::string_view kOmittedOperationsField = "workload.omitted_operations";

// The scenario with what the seed draws assigned and listed in `drawn`, and with nothing left to
// draw. A combination that is not valid is drawn again.
Scenario draw_configuration(const Scenario& scenario, uint64_t seed);

// Adds a draw before the others, which therefore overwrite what it assigns.
void add_first_draw(run::Scenario& data, run::Draw draw);

// The value that a resolved scenario lists for `field` in `drawn`.
std::optional<std::string> drawn_value(const Scenario& scenario, std::string_view field);
// Assigns "PATH=VALUE", and lists it in `drawn`. It does not validate the scenario.
void assign_drawn(Scenario& scenario, const std::string& text);

// Where a field is written, for error messages.
using PlaceOfField = std::function<std::string(std::string_view field)>;

// Checks each field against its own range, without the protocol's rules about combinations.
void validate_fields(const Scenario& scenario, const PlaceOfField& place_of);

// Throws ConfigError if a draw names no field, has no values, or has one outside the field's range.
void validate_draws(const Scenario& scenario, const PlaceOfField& place_of);

// Keeps a user's assignment from being overwritten: removes the draws of its field, and the
// variants that give the field another value.
void stop_drawing(run::Scenario& data, const Assignment& fixed);

// Call it after changing a field of a resolved scenario, so that reports do not show its drawn
// value.
void forget_drawn(Scenario& scenario, std::string_view field);

}  // namespace seedbed
