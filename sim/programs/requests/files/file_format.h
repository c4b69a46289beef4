// The formats of files of requests, and the programs that run some of them.
//
//   if (const FileRunner* runner = runner_of(file.path(), text)) use(runner->program);
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

struct FileRunner {
  const char* program;  // which seedbed_runners.py knows
  const char* format;
  const char* installation;     // a command
  bool checks_replies = false;  // so a refusal is what the file expects
};

// The text of the file, as UTF-8 with LF. Empty for a folder. Throws ConfigError, which begins with
// `place`, where the scenario names the file.
std::string text_of_request_file(const RequestFile& file, const std::string& place);

// Null if Seedbed reads the file itself.
const FileRunner* runner_of(const std::filesystem::path& path, std::string_view text);

// Adds the requests of a file without a runner. Throws ConfigError, which names a known format that
// Seedbed cannot read.
void read_built_in_format(std::string_view text, RequestFile& file);

}  // namespace seedbed::examples::files
