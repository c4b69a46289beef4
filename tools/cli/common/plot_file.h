// The file that --plot names.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "sim/core/check.h"
#include "sim/driver/files/output_file.h"

namespace seedbed {

// Null without a path. Throws ConfigError if the file cannot be written, or if its name does not
// end in .svg.
inline std::unique_ptr<OutputFile> open_plot(const std::optional<std::string>& path) {
  if (!path) return nullptr;
  if (!path->ends_with(".svg") && !path->ends_with(".SVG")) {
    throw ConfigError("--plot " + *path + ": plots are SVG files; name one that ends in .svg");
  }
  return std::make_unique<OutputFile>(*path, OutputKind::kPlot);
}

}  // namespace seedbed
