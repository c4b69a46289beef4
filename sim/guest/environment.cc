#include "sim/guest/environment.h"

#include <unistd.h>

#include <filesystem>
#include <string_view>

#include "sim/child/record_file.h"
#include "sim/child/runtimes.h"
#include "sim/child/variables.h"
#include "sim/guest/files/record_file.h"

namespace seedbed::guest {
namespace {

// Shells, terminals, desktops and logins set these, so they differ between two shells of one user.
// A shell sets COLUMNS and LINES too, but only its user exports them.
constexpr std::string_view kSessionVariables =
    " _ OLDPWD SHLVL LS_COLORS GPG_TTY STY TMUX TMUX_PANE TERM TERMCAP TERMINFO TERMINFO_DIRS"
    " COLORTERM TERM_PROGRAM TERM_PROGRAM_VERSION TERM_SESSION_ID TERMINAL_EMULATOR TERMINATOR_UUID"
    " TERMINATOR_DBUS_NAME TERMINATOR_DBUS_PATH DISPLAY WAYLAND_DISPLAY WINDOWID SSH_AGENT_LAUNCHER"
    " SSH_AGENT_PID SSH_ASKPASS SSH_AUTH_SOCK SSH_CLIENT SSH_CONNECTION SSH_ORIGINAL_COMMAND"
    " SSH_TTY SSH_USER_AUTH SUDO_COMMAND SUDO_GID SUDO_HOME SUDO_TTY SUDO_UID SUDO_USER"
    " XDG_SESSION_CLASS XDG_SESSION_DESKTOP XDG_SESSION_ID XDG_SESSION_PATH XDG_SESSION_TYPE"
    " DBUS_SESSION_BUS_ADDRESS DBUS_SESSION_BUS_PID DBUS_STARTER_ADDRESS DBUS_STARTER_BUS_TYPE"
    " GNOME_DESKTOP_SESSION_ID GNOME_KEYRING_CONTROL GNOME_SETUP_DISPLAY GNOME_SHELL_SESSION_MODE"
    " GNOME_TERMINAL_SCREEN GNOME_TERMINAL_SERVICE VSCODE_GIT_ASKPASS_EXTRA_ARGS"
    " VSCODE_GIT_ASKPASS_MAIN VSCODE_GIT_ASKPASS_NODE VSCODE_GIT_IPC_HANDLE VSCODE_INJECTION"
    " VSCODE_IPC_HOOK_CLI VSCODE_NONCE ";

bool describes_session(const std::string& name) {
  return kSessionVariables.find(" " + name + " ") != std::string_view::npos;
}

}  // namespace

std::string start_directory(const ChildCommand& command) {
  return std::filesystem::canonical(command.directory.empty() ? "." : command.directory);
}

std::vector<std::string> program_environment(const std::string& directory, uint64_t random_bits,
                                             const std::vector<std::string>& changes,
                                             int processors, const std::vector<std::string>* base) {
  Variables variables = default_variables(ProgramLevel::kSupervised, processors);
  if (base != nullptr) apply_changes(*base, variables);
  for (char** variable = environ; base == nullptr && *variable != nullptr; ++variable) {
    const std::string_view text = *variable;
    const std::string name(text.substr(0, text.find('=')));
    if (name.size() < text.size() && !describes_session(name))
      variables[name] = text.substr(name.size() + 1);
  }
  variables["PWD"] = directory;
  variables[kRecordFileVariable] = kRecordFile;
  variables["ANTITHESIS_OUTPUT_DIR"] = kRecordFolder;
  apply_changes(changes, variables);
  std::vector<std::string> environment;
  size_t stack_bytes = 0;
  for (const auto& [name, value] : variables) {
    stack_bytes += environment.emplace_back(name + "=" + value).size() + 1 + sizeof(char*);
  }
  constexpr size_t kBlock = 8 << 10;
  const size_t padding = kBlock - stack_bytes % kBlock + 16 * (random_bits % 256);
  environment.push_back("SEEDBED_PADDING=" + std::string(padding, '.'));
  return environment;
}

}  // namespace seedbed::guest
