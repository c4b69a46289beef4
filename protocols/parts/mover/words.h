// Moves in words, for reports.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "protocols/parts/mover/core/config.h"
#include "sim/core/event.h"

namespace seedbed::mover {

std::string key_in_words(std::string_view key);
std::string value_in_words(const std::string* value);  // null: "no value"
std::string in_words(const Ranges& ranges);            // "12.5 % of the ring"
// What a store does when it enters the stage, to be followed by "move 3".
std::string_view on_entering(movable::Stage stage);
// `after` is the state that the decision has led to.
std::string in_words(const Decision& decision, const Config& after,
                     const std::function<std::string(StoreId)>& name_of);

// For ProtocolSpec, of an event without its component. Empty unless the event is of this part.
std::string content(const TraceEvent& event);
std::string caption(const TraceEvent& event);

}  // namespace seedbed::mover
