// Partial programs link only some protocols, and so are built sooner. They know the others by name
// (Program::other_protocols). A command that needs one of those throws ProtocolNotLinked, before it
// has printed or written anything. The command line then starts again through tools/seedbed, which
// builds the protocol. An installed program says how to get the protocol instead.
//
//   require_linked("maelstrom", context.program);
//
// A lean program is a partial one that also lacks the optional parts: the supervisor, images,
// Compose, real sockets, the readers of histories, certificates, the checks that no built-in system
// uses, and the commands that rest on them. The stand-ins of tools/cli/lean take their place, and
// throw PartsNotLinked, with the same effect.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "sim/run/text/unknown_protocol.h"
#include "tools/cli/common/context.h"

namespace seedbed {

inline constexpr std::string_view kAllProtocols = "all";

// Not a std::exception, so that no handler of bad input catches it.
struct ProtocolNotLinked {
  std::string name;  // or kAllProtocols
};

// Thrown by a lean program. Not a std::exception either.
struct PartsNotLinked {
  bool only_play = false;  // `play` is the one part that is built alone
};

// Throws PartsNotLinked in a lean program. A command calls it if it could otherwise print or write
// something before it reaches a stand-in.
void require_optional_parts();

// True if `program` is partial, and was started by a script that builds the other protocols.
bool can_build_protocols(const Program& program);

// Throws ProtocolNotLinked if `program` lacks `protocol`, which may be kAllProtocols.
void require_linked(std::string_view protocol, const Program& program);

// Throws ProtocolNotLinked if `error` only says that `program` lacks one of its other protocols.
void require_linked(const ConfigError& error, const Program& program);

// Returns the message of `error`. For a misspelt protocol, its suggestion is chosen among the
// protocols that are not linked, too.
std::string message_with_all_protocols(const UnknownProtocol& error, const Context& context);

// Starts a command line again, with more protocols or with the optional parts.
class Relaunch {
 public:
  // `arguments` excludes the program's name. Both parameters must outlive the object.
  Relaunch(std::span<char*> arguments, const Program& program);

  // Blocks. Copies the pipes that the arguments name into files, which can be read twice. Throws
  // ProtocolNotLinked for a named pipe, which cannot be replaced.
  void keep_input();

  // These replace this process. If they cannot, they print why and return an exit code.
  int with(const ProtocolNotLinked& missing) const;
  int with(const PartsNotLinked& missing) const;

 private:
  // What tools/seedbed is asked to build.
  struct Needs {
    std::string protocol;  // empty, a name, or kAllProtocols
    std::string parts;     // empty, "play", or "all"
  };

  int start_script(const Needs& needs) const;

  std::span<char*> arguments_;
  const Program& program_;
  Needs requested_;    // by earlier starts of this command
  long input_offset_;  // of the standard input; negative unless it is a file
};

}  // namespace seedbed
