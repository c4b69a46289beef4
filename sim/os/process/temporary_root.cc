#include "sim/os/process/temporary_root.h"

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <system_error>

#include "sim/core/arena/arena.h"
#include "sim/core/guard.h"
#include "sim/core/host/shortage.h"

namespace seedbed {
namespace {

constexpr std::array kEndingSignals{SIGINT, SIGTERM, SIGHUP, SIGPIPE};

// A signal handler can only reach what is static.
constinit std::array<char, PATH_MAX> root_of_command{};
constinit pid_t owner_of_root = 0;

std::filesystem::path& root_of_worker() {
  static std::filesystem::path folder;
  return folder;
}

// Makes only system calls, so that a signal handler may call it. Follows no symbolic link.
void remove_tree_at(int parent, const char* name) {
  if (unlinkat(parent, name, 0) == 0 || errno != EISDIR) return;
  fchmodat(parent, name, S_IRWXU, 0);
  const int folder = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  if (folder < 0) return;
  alignas(dirent64) std::array<char, 1024> entries{};
  for (int64_t bytes = 0;
       (bytes = syscall(SYS_getdents64, folder, entries.data(), entries.size())) > 0;) {
    for (int64_t at = 0; at < bytes;) {
      const auto* const entry = reinterpret_cast<const dirent64*>(entries.data() + at);
      if (std::strcmp(entry->d_name, ".") != 0 && std::strcmp(entry->d_name, "..") != 0)
        remove_tree_at(folder, entry->d_name);
      at += entry->d_reclen;
    }
  }
  close(folder);
  unlinkat(parent, name, AT_REMOVEDIR);
}

void remove_root_and_end(int number) {
  const RunArena::Outside outside;  // the signal may come in a run
  const ChildDoor door;
  TemporaryRoot::remove();
  std::signal(number, SIG_DFL);
  raise(number);
}

// Replaces the handler `before` of each ending signal. A signal that is ignored stays so.
void replace_handlers(sighandler_t before, sighandler_t after) {
  for (const int number : kEndingSignals) {
    struct sigaction action {};
    if (sigaction(number, nullptr, &action) == 0 && action.sa_handler == before)
      std::signal(number, after);
  }
}

std::filesystem::path make_folder_in(const std::filesystem::path& parent) {
  if (std::filesystem::path path = make_unique_folder(parent, "seedbed-exec"); !path.empty())
    return path;
  const int error = errno;
  if (shortage_behind(error) == Shortage::kSpace)
    throw HostExhausted(describe_shortage(Shortage::kSpace), Shortage::kSpace);
  throw std::system_error(error, std::generic_category(),
                          "cannot create a folder in " + parent.string());
}

}  // namespace

std::filesystem::path make_unique_folder(const std::filesystem::path& parent, const char* name) {
  std::string path = absolute(parent / name).string() + "-XXXXXX";
  return mkdtemp(path.data()) == nullptr ? "" : path;
}

std::filesystem::path make_exec_folder() {
  return make_folder_in(std::filesystem::temp_directory_path());
}

std::filesystem::path make_scratch_folder() {
  std::error_code error;
  const std::filesystem::path root = TemporaryRoot::path(error);
  if (error) throw std::system_error(error, "cannot use TMPDIR");
  return make_folder_in(root);
}

void remove_tree(const std::filesystem::path& path) { remove_tree_at(AT_FDCWD, path.c_str()); }

TemporaryRoot::TemporaryRoot() {
  std::error_code error;
  const std::filesystem::path parent = absolute(std::filesystem::temp_directory_path(error), error);
  uint64_t bits = 0;
  if (error || getrandom(&bits, sizeof(bits), 0) != sizeof(bits)) return;
  const std::string root = parent / fmt::format("seedbed-{:016x}", bits);
  if (root.size() >= root_of_command.size()) return;
  root.copy(root_of_command.data(), root.size());
  root_of_command.at(root.size()) = '\0';
  owner_of_root = getpid();
  replace_handlers(SIG_DFL, remove_root_and_end);
}

TemporaryRoot::~TemporaryRoot() {
  remove();
  replace_handlers(remove_root_and_end, SIG_DFL);
  owner_of_root = 0;
}

std::filesystem::path TemporaryRoot::path(std::error_code& error) {
  if (!root_of_worker().empty()) return root_of_worker();
  if (owner_of_root == 0) return std::filesystem::temp_directory_path(error);
  // If that fails, the caller learns the reason from its own attempt in the folder above.
  std::filesystem::path root = root_of_command.data();
  return mkdir(root.c_str(), S_IRWXU) == 0 || errno == EEXIST ? root : root.parent_path();
}

void TemporaryRoot::move_to(const std::filesystem::path& folder) { root_of_worker() = folder; }

// Workers that are about to end may still add files.
void TemporaryRoot::remove() noexcept {
  constexpr int kAttempts = 50;
  constexpr int kPauseMs = 10;
  for (int attempt = 0; attempt < kAttempts && getpid() == owner_of_root; ++attempt) {
    remove_tree_at(AT_FDCWD, root_of_command.data());
    if (access(root_of_command.data(), F_OK) != 0) return;
    poll(nullptr, 0, kPauseMs);
  }
}

}  // namespace seedbed
