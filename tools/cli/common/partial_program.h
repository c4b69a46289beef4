// Partial programs link only some protocols, and so are built sooner. They know the others by name
// (Program::other_protocols). A command that needs one of those throws ProtocolNotLinked, before it
// has printed or written anything. The command line then starts again through tools/seedbed, which
// builds the protocol. An installed program says how to get the protocol instead.
//
//   require_linked("maelstrom", context.program);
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

// True if `program` is partial, and was started by a script that builds the other protocols.
bool can_build_protocols(const Program& program);

// Throws ProtocolNotLinked if `program` lacks `protocol`, which may be kAllProtocols.
void require_linked(std::string_view protocol, const Program& program);

// Throws ProtocolNotLinked if `error` only says that `program` lacks one of its other protocols.
void require_linked(const ConfigError& error, const Program& program);

// Returns the message of `error`. For a misspelt protocol, its suggestion is chosen among the
// protocols that are not linked, too.
std::string message_with_all_protocols(const UnknownProtocol& error, const Context& context);

// Starts a command line again, with more protocols.
class Relaunch {
 public:
  // `arguments` excludes the program's name. Both parameters must outlive the object.
  Relaunch(std::span<char*> arguments, const Program& program);

  // Blocks. Copies the pipes that the arguments name into files, which can be read twice. Throws
  // ProtocolNotLinked for a named pipe, which cannot be replaced.
  void keep_input();

  // Replaces this process. If it cannot, prints why and returns an exit code.
  int with(const ProtocolNotLinked& missing) const;

 private:
  std::span<char*> arguments_;
  const Program& program_;
  std::string requested_;  // what an earlier start of this command asked for
  long input_offset_;      // of the standard input; negative unless it is a file
};

}  // namespace seedbed
