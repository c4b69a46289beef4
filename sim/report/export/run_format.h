// The formats in which other tools show a run. docs/reference/commands/export.md describes
// them. To add one: a file with its writer, and a row in run_format.cc.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "sim/report/export/exported_run.h"

namespace seedbed {

struct RunFormat {
  std::string_view name;
  // The number of events that its viewer shows well; 0: any number. With a limit, minor events are
  // left out.
  size_t max_events = 0;
  bool is_binary = false;
  std::string (*write)(const ExportedRun& run) = nullptr;
};

std::span<const RunFormat> run_formats();
// Null if there is none of that name.
const RunFormat* find_run_format(std::string_view name);

std::string write_perfetto(const ExportedRun& run);
std::string write_shiviz(const ExportedRun& run);
std::string write_mermaid(const ExportedRun& run);
// Throws ConfigError if the run has no packets.
std::string write_pcapng(const ExportedRun& run);

}  // namespace seedbed
