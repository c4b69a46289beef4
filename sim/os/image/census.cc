#include "sim/os/image/census.h"

#include <filesystem>
#include <fstream>

#include "sim/core/strings.h"
#include "sim/os/image/layer.h"
#include "sim/os/process/host/project.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/root/loader.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::container {
namespace {

class CensusTaker {
 public:
  explicit CensusTaker(Census& census) : census_(census) { look_at("/"); }

  void add(const std::string& path, HostUse use) {
    const std::string found = walk(path, /*follows=*/use != HostUse::kName);
    if (found.empty()) return;
    Census::Entry& entry = census_.files.at(found);
    if (use == HostUse::kEntries) list(found, entry);
    if (use != HostUse::kContent && use != HostUse::kProgram) return;
    // A file that this user cannot read has given its program an error.
    if (!S_ISREG(entry.status.st_mode) || !std::ifstream(found)) return;
    if (!std::exchange(entry.is_read, true)) {
      allowance_.take_content(static_cast<uint64_t>(entry.status.st_size));
      // For tracebacks, and for a replay in which the compiled module is out of date.
      add(source_of_module(found), HostUse::kContent);
    }
    if (use == HostUse::kProgram && !std::exchange(entry.is_program, true)) add_interpreter(found);
  }

  void include(const std::string& path) {
    const std::string found = walk(path, /*follows=*/true);
    if (found.empty() || !included_.insert(found).second) return;
    const Census::Entry& entry = census_.files.at(found);
    if (S_ISREG(entry.status.st_mode))
      add(found, (entry.status.st_mode & S_IXUSR) != 0 ? HostUse::kProgram : HostUse::kContent);
    if (!S_ISDIR(entry.status.st_mode)) return;
    add(found, HostUse::kEntries);
    for (const std::string& name : names_in(found)) {
      const std::string inner = guest::path_in(found, name);
      // A link may lead to a large folder elsewhere.
      if (name != ".git" && !S_ISLNK(look_at(inner).status.st_mode)) include(inner);
    }
  }

 private:
  const Census::Entry& look_at(const std::string& path) {
    const auto [place, is_new] = census_.files.try_emplace(path);
    Census::Entry& entry = place->second;
    if (!is_new) return entry;
    if (lstat(path.c_str(), &entry.status) != 0) entry.status = {};
    std::error_code ignored;
    if (S_ISLNK(entry.status.st_mode)) entry.target = std::filesystem::read_symlink(path, ignored);
    allowance_.take_entry(path.size() + entry.target.size());
    return entry;
  }

  // Looks at each entry on the way to the absolute `path`. Returns the last, or nothing if it is
  // absent or among the files that every machine has of its own.
  std::string walk(std::string rest, bool follows) {
    constexpr int kMaxLinks = 40;
    std::string walked = "/";
    for (int links = 0; links <= kMaxLinks && !rest.empty();) {
      const std::string name = rest.substr(0, rest.find('/'));
      rest.erase(0, name.size() + 1);
      if (name == "..") walked = guest::directory_of(walked);
      if (name.empty() || name == "." || name == "..") continue;
      const std::string next = guest::path_in(walked, name);
      const Census::Entry& entry = look_at(next);
      if (entry.status.st_mode == 0 || next == "/dev" || next == "/proc" || next == "/sys")
        return "";
      if (S_ISLNK(entry.status.st_mode) && (follows || !rest.empty())) {
        rest.insert(0, entry.target + "/");
        if (entry.target.starts_with('/')) walked = "/";
        ++links;
      } else {
        walked = next;
      }
    }
    return rest.empty() ? walked : "";
  }

  static std::vector<std::string> names_in(const std::string& folder) {
    constexpr size_t kMoreThanAllowed = 1'000'000;
    std::error_code ignored;
    return HostView().names_in(folder, kMoreThanAllowed, ignored);
  }

  void list(const std::string& folder, Census::Entry& entry) {
    if (!S_ISDIR(entry.status.st_mode) || std::exchange(entry.is_listed, true)) return;
    for (const std::string& name : names_in(folder)) look_at(guest::path_in(folder, name));
  }

  // Linux itself opens the interpreter of a first script, and every loader.
  void add_interpreter(const std::string& program) {
    std::string head(256, '\0');
    std::ifstream(program, std::ios::binary).read(head.data(), std::ssize(head));
    std::string interpreter;
    if (head.starts_with("#!")) {
      const auto words = split_words(head.substr(2), std::string_view(" \t\n\0", 4));
      if (!words.empty()) interpreter = words.front();
    } else {
      try {
        interpreter = guest::loader_named_by({.path = program});
      } catch (const guest::CallError&) {
        // No run can have executed it.
      }
    }
    if (interpreter.starts_with('/')) add(interpreter, HostUse::kProgram);
  }

  Census& census_;
  Allowance allowance_;
  std::set<std::string> included_;
};

}  // namespace

Census take_census(const HostUses& uses, const std::vector<std::string>& included,
                   PackedImages images) {
  Census census{.images = std::move(images)};
  std::set<std::string> contents_of_images;
  for (const auto& [name, image] : census.images) {
    for (const auto& [path, file] : *image->files) {
      if (S_ISREG(file.mode)) contents_of_images.insert(file.content);
    }
    // Seedbed itself looks for the image's user there.
    for (const char* const accounts : {"/etc/passwd", "/etc/group"}) {
      const auto file = image->files->find(canonical_in(*image->files, accounts).value_or(""));
      if (file != image->files->end()) census.read_in_images.insert(file->second.content);
    }
  }
  CensusTaker taker(census);
  for (const auto& [path, use] : uses) {
    if (contents_of_images.contains(path)) {
      census.read_in_images.insert(path);
    } else {
      taker.add(path, use);
    }
  }
  for (const std::string& path : included) taker.include(path);
  return census;
}

}  // namespace seedbed::container
