// The container images that a scenario with real servers names.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/scenario.h"

namespace seedbed {

std::set<std::string> roles_with_images(const Scenario& scenario);

// The first image or mount that cannot be used. Blocks while images are fetched and unpacked.
std::optional<Objection> missing_image(const Scenario& scenario);

// By role. An image that cannot be read is left out.
std::map<std::string, std::string> image_digests(const Scenario& scenario);

}  // namespace seedbed
