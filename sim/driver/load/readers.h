// The first stage of the loader: a reader for each kind of file. None of them adds a default.
// A lean program has stand-ins for those of JSON and Compose.
#pragma once

#include <string>
#include <string_view>

#include "sim/driver/load/loader.h"

namespace seedbed {

namespace compose_file {
class ScenarioText;
}

// `place` is how messages call the file.
Draft read_text(std::string_view text, const std::string& name, const std::string& place,
                const DriverContext& context);
Draft read_json_file(const ScenarioFile& file, const std::string& place,
                     const DriverContext& context);
// Blocks, if the file has secrets: a trial run decides whether the programs get made-up values.
Draft read_compose_file(const ScenarioFile& file, const LoadRequest& request,
                        const DriverContext& context);

// For the last two, whose fields have become a text.
Draft read_translation(const compose_file::ScenarioText& translation, const std::string& name,
                       const DriverContext& context);

}  // namespace seedbed
