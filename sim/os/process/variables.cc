#include "sim/os/process/variables.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "sim/core/strings.h"
#include "sim/os/process/host/host_view.h"

namespace seedbed {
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

}  // namespace

bool describes_session(const std::string& name) {
  return kSessionVariables.find(" " + name + " ") != std::string_view::npos;
}

Variables variables_of_process() {
  Variables variables;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string_view text = *variable;
    if (const size_t equals = text.find('='); equals != std::string_view::npos)
      variables[std::string(text.substr(0, equals))] = text.substr(equals + 1);
  }
  return variables;
}

void apply_changes(const std::vector<std::string>& changes, Variables& variables) {
  for (const std::string& change : changes) {
    const size_t equals = change.find('=');
    const std::string name = change.substr(0, equals);
    if (equals == std::string::npos) {
      variables.erase(name);
    } else if (name.ends_with('^')) {
      std::string& list = variables[name.substr(0, name.size() - 1)];
      list.insert(0, change.substr(equals + 1) + (list.empty() ? "" : ":"));
    } else if (name.ends_with('+')) {
      std::string& list = variables[name.substr(0, name.size() - 1)];
      list += (list.empty() ? "" : ":") + change.substr(equals + 1);
    } else {
      variables[name] = change.substr(equals + 1);
    }
  }
}

std::string find_on_path(const std::string& name, const std::string& directory,
                         const std::vector<std::string>& changes) {
  if (name.find('/') != std::string::npos) return name;
  const HostView& host = host_view();
  Variables variables = host.variables();
  variables.try_emplace("PATH", "/usr/bin:/bin");
  apply_changes(changes, variables);
  for (const std::string& folder : split_terminated(variables["PATH"], ':')) {
    const std::filesystem::path file = std::filesystem::path(directory) / folder / name;
    if (host.is_executable(file)) return file;
  }
  return name;
}

}  // namespace seedbed
