// Renders isolation anomalies as HTML: each cycle is drawn, with a reason for each edge.
#pragma once

#include <string>
#include <string_view>

#include "sim/check/isolation/isolation.h"
#include "sim/history/history.h"

namespace seedbed {

// `title` is usually the history's file name.
std::string to_html(const History& history, const IsolationVerdict& verdict,
                    std::string_view title);

}  // namespace seedbed
