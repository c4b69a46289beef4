#include "tools/cli/common/partial_program.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>
#include <system_error>
#include <vector>

#include "tools/cli/common/exit_code.h"

namespace seedbed {
namespace {

// These tell tools/seedbed which protocol to build, and that a lean program will not do.
constexpr const char* kNeedsVariable = "SEEDBED_NEEDS";
constexpr const char* kNeedsPartsVariable = "SEEDBED_NEEDS_PARTS";

// The descriptor that an argument names: "-", or what a shell makes of <(command).
std::optional<int> descriptor_named_by(std::string_view argument) {
  if (argument == "-" || argument == "/dev/stdin") return STDIN_FILENO;
  for (const std::string_view folder : {"/dev/fd/", "/proc/self/fd/"}) {
    if (!argument.starts_with(folder)) continue;
    int descriptor = 0;
    const auto [end, error] =
        std::from_chars(argument.begin() + folder.size(), argument.end(), descriptor);
    if (error == std::errc() && end == argument.end()) return descriptor;
  }
  return std::nullopt;
}

bool is_unseekable_input(int descriptor) {
  const bool is_input =
      descriptor == STDIN_FILENO || (fcntl(descriptor, F_GETFL) & O_ACCMODE) == O_RDONLY;
  return is_input && lseek(descriptor, 0, SEEK_CUR) < 0 && errno == ESPIPE;
}

// Blocks. Reads `descriptor` to its end, and makes it a temporary file with the same bytes.
void replace_by_file(int descriptor) {
  const auto require = [](bool ok) {
    if (!ok) throw std::system_error(errno, std::generic_category(), "cannot save the piped input");
  };
  std::FILE* const file = std::tmpfile();
  require(file != nullptr);
  std::array<char, 65536> buffer{};
  while (const ssize_t size = ::read(descriptor, buffer.data(), buffer.size())) {
    if (size < 0 && errno == EINTR) continue;
    require(size > 0 && std::fwrite(buffer.data(), static_cast<size_t>(size), 1, file) == 1);
  }
  require(dup2(fileno(file), descriptor) >= 0 && std::fclose(file) == 0);
  require(lseek(descriptor, 0, SEEK_SET) == 0);
}

std::string not_linked_message(const std::string& protocol, const Program& program) {
  const std::string what =
      protocol == kAllProtocols ? "the built-in systems" : "the protocol " + protocol;
  return fmt::format(
      "this command needs {}, which this build leaves out{}", what,
      program.name == Program().name
          ? ": in a clone, run `pip install .` without SEEDBED_SYSTEMS, or use tools/seedbed"
          : "");
}

}  // namespace

bool can_build_protocols(const Program& program) {
  return !program.other_protocols.empty() && !program.command.empty();
}

void require_linked(std::string_view protocol, const Program& program) {
  for (const ProtocolSummary& other : program.other_protocols) {
    if (protocol == other.name || protocol == kAllProtocols)
      throw ProtocolNotLinked{std::string(protocol)};
  }
}

void require_linked(const ConfigError& error, const Program& program) {
  const auto* unknown = dynamic_cast<const UnknownProtocol*>(&error);
  if (unknown == nullptr) return;
  const std::string_view name = unknown->mention().name;
  require_linked(name.empty() ? "maelstrom" : name, program);
}

std::string message_with_all_protocols(const UnknownProtocol& error, const Context& context) {
  std::vector<std::string> names;
  for (const ProtocolSpec& linked : context.protocols) names.push_back(linked.name);
  for (const ProtocolSummary& other : context.program.other_protocols) names.push_back(other.name);
  return unknown_protocol_message(error.mention(), names);
}

Relaunch::Relaunch(std::span<char*> arguments, const Program& program)
    : arguments_(arguments), program_(program), input_offset_(lseek(STDIN_FILENO, 0, SEEK_CUR)) {
  if (const char* protocol = std::getenv(kNeedsVariable)) requested_.protocol = protocol;
  if (const char* parts = std::getenv(kNeedsPartsVariable)) requested_.parts = parts;
  // A child that calls tools/seedbed has needs of its own.
  unsetenv(kNeedsVariable);
  unsetenv(kNeedsPartsVariable);
}

void Relaunch::keep_input() {
  if (!can_build_protocols(program_)) return;
  for (std::string_view argument : arguments_) {
    if (argument.starts_with("--")) argument.remove_prefix(argument.find('=') + 1);
    if (const std::optional<int> descriptor = descriptor_named_by(argument)) {
      if (is_unseekable_input(*descriptor)) replace_by_file(*descriptor);
    } else if (std::error_code ignored;
               !argument.starts_with("/dev/") && std::filesystem::is_fifo(argument, ignored)) {
      require_linked(kAllProtocols, program_);
    }
  }
  input_offset_ = lseek(STDIN_FILENO, 0, SEEK_CUR);
}

int Relaunch::with(const ProtocolNotLinked& missing) const {
  if (!can_build_protocols(program_) || requested_.protocol == kAllProtocols) {
    fmt::print(stderr, "{}: error: {}\n", program_.name,
               not_linked_message(missing.name, program_));
    return kExitUsage;
  }
  // A command that needs a second protocol gets all of them.
  return start_script(
      {requested_.protocol.empty() ? missing.name : std::string(kAllProtocols), requested_.parts});
}

int Relaunch::with(const PartsNotLinked& missing) const {
  const std::string parts = missing.only_play ? "play" : "all";
  if (!can_build_protocols(program_) || requested_.parts == parts || requested_.parts == "all") {
    fmt::print(stderr,
               "{}: error: this command needs parts that a lean build leaves out: use "
               "tools/seedbed\n",
               program_.name);
    return kExitUsage;
  }
  return start_script({requested_.protocol, parts});
}

int Relaunch::start_script(const Needs& needs) const {
  if (!needs.protocol.empty()) setenv(kNeedsVariable, needs.protocol.c_str(), 1);
  if (!needs.parts.empty()) setenv(kNeedsPartsVariable, needs.parts.c_str(), 1);
  if (input_offset_ >= 0) lseek(STDIN_FILENO, input_offset_, SEEK_SET);
  std::string command = program_.command;
  std::vector<char*> words{command.data()};
  words.insert(words.end(), arguments_.begin(), arguments_.end());
  words.push_back(nullptr);
  execv(command.c_str(), words.data());
  fmt::print(stderr, "{}: error: {}: {}\n", program_.name, command, std::strerror(errno));
  return kExitInternal;
}

}  // namespace seedbed
