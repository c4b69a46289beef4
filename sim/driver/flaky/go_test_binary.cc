#include "sim/driver/flaky/go_test_binary.h"

#include <algorithm>
#include <iomanip>
#include <span>
#include <sstream>
#include <system_error>

#include "sim/core/strings.h"
#include "sim/driver/files/shell_words.h"
#include "sim/os/process/variables.h"
#include "sim/os/supervisor/code/elf_file.h"
#include "sim/os/supervisor/code/runtime_files.h"

namespace seedbed {
namespace {

// `go test` passes it to every binary that it runs.
constexpr std::string_view kFlagFromGoTest = "-test.paniconexit0";

// The test binary and its arguments; empty if there is none. A wrapper such as env may come first.
std::span<const std::string> go_test_words(const std::vector<std::string>& command) {
  const auto is_test = [](const std::string& word) {
    const std::string path = find_on_path(word, "", {});
    std::error_code ignored;
    return std::filesystem::is_regular_file(path, ignored) && guest::is_go_test_binary(path);
  };
  return {std::ranges::find_if(command, is_test), command.end()};
}

// The settings of the build that are flags of `go test`. See BuildInfo in the
// package runtime/debug: each is a line "build\t-NAME=VALUE", whose value may be quoted.
std::vector<std::string> go_build_flags_of(const std::string& binary) {
  constexpr std::string_view kStart = "build\t-";
  const guest::code::ElfFile file(binary);
  const guest::code::AddressRange section = file.section(".go.buildinfo");
  std::vector<std::string> flags;
  for (const std::string& line :
       split(file.bytes_at(section.begin).substr(0, section.size()), '\n')) {
    const size_t equals = line.find('=');
    if (!line.starts_with(kStart) || equals == std::string::npos) continue;
    const std::string name = line.substr(kStart.size(), equals - kStart.size());
    std::string value = line.substr(equals + 1);
    if (value.starts_with('"')) std::istringstream(value) >> std::quoted(value);
    if (name != "buildmode" && name != "compiler") flags.push_back("-" + name + "=" + value);
  }
  return flags;
}

}  // namespace

std::vector<std::filesystem::path> results_of_go_test(const std::vector<std::string>& command) {
  std::filesystem::path folder;
  std::vector<std::filesystem::path> paths;
  for (const std::string& word : go_test_words(command)) {
    const size_t equals = word.find('=');
    if (!word.starts_with("-test.") || equals >= word.size() - 1) continue;
    const std::string flag = word.substr(0, equals);
    if (flag == "-test.outputdir") folder = word.substr(equals + 1);
    if (flag.ends_with("profile") || flag == "-test.testlogfile" || flag == "-test.gocoverdir" ||
        flag == "-test.trace")
      paths.emplace_back(word.substr(equals + 1));
  }
  for (std::filesystem::path& path : paths) path = folder / path;
  return paths;
}

std::optional<std::string> go_test_line(const std::vector<std::string>& command,
                                        std::string runner) {
  const std::span<const std::string> test = go_test_words(command);
  if (std::ranges::count(test, kFlagFromGoTest) == 0) return std::nullopt;
  for (size_t i = 0; i < command.size() - test.size(); ++i) runner += " " + shell_word(command[i]);
  std::string line = "go test";
  for (const std::string& flag : go_build_flags_of(test.front())) line += " " + shell_word(flag);
  line += " -exec " + shell_word(runner);
  // `go test` adds the flags that name files in the binary's temporary folder.
  const std::filesystem::path folder = std::filesystem::path(test.front()).parent_path();
  for (const std::string& word : test.subspan(1)) {
    const std::filesystem::path value = word.substr(word.find('=') + 1);
    if (word != kFlagFromGoTest && !(value.is_absolute() && value.parent_path() == folder))
      line += " " + shell_word(word);
  }
  return line;
}

}  // namespace seedbed
