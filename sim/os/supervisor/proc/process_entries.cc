// The directories /proc/PID and /proc/PID/task/TID.
#include <fmt/format.h>

#include <map>
#include <sstream>

#include "sim/os/supervisor/data/storage.h"
#include "sim/os/supervisor/files/file_system.h"
#include "sim/os/supervisor/proc/task.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::guest::proc {
namespace {

std::string name_of_description(const Call& call, const Description& description) {
  if (description.location() != nullptr) {
    const Location file = call.files().current(*description.location());
    return file.path + (file.is_unlinked() ? " (deleted)" : "");
  }
  const char* const kind = description.type() == S_IFIFO    ? "pipe"
                           : description.type() == S_IFSOCK ? "socket"
                                                            : "anon_inode";
  return fmt::format("{}:[{}]", kind, description.id.number);
}

// Keeps other users from reading `entry`.
Location for_owner_only(Location entry) {
  entry.mode &= ~(S_IRWXG | S_IRWXO);
  return entry;
}

Location descriptor_entry(const Task& task, const std::string& name) {
  std::vector<std::string> names;
  for (const auto& [number, descriptor] : task.process.descriptors.entries()) {
    if (names.emplace_back(std::to_string(number)) != name) continue;
    Location link = link_to(name_of_description(task.call, *descriptor.description));
    link.description = descriptor.description;
    return link;
  }
  return name.empty() ? for_owner_only(directory_with(std::move(names))) : Location();
}

Location thread_directory(const Task& task) {
  std::vector<std::string> names{std::to_string(task.process.id)};
  for (const Thread* thread : task.call.kernel.threads_of(task.process))
    names.push_back(std::to_string(thread->id));
  return directory_with(std::move(names));
}

Location children_file(const Task& task) {
  std::string text;
  for (const auto& child : task.call.kernel.processes) {
    if (child->parent == task.process.id &&
        (child->parent_thread == task.id || task.id == kInitProcess))
      text += fmt::format("{} ", child->id);
  }
  return text_file(text);
}

Location name_file(const Task& task) {
  const auto rename = [&kernel = task.call.kernel, id = task.id](std::string_view bytes) {
    Thread* const thread = kernel.find_thread(id);
    if (thread == nullptr) throw CallError{ESRCH};
    thread->name = bytes.substr(0, std::min(bytes.find('\0'), kMaxThreadNameBytes));
  };
  return {.mode = S_IFREG | 0644, .text = task.name() + "\n", .on_write = rename};
}

Location oom_adjustment_file(const Task& task) {
  const auto adjust = [&kernel = task.call.kernel, id = task.process.id](std::string_view bytes) {
    Process* const process = kernel.find_process(id);
    if (process == nullptr) throw CallError{ESRCH};
    std::istringstream text{std::string(bytes)};
    int value = 0;
    if (!(text >> value) || value < -1000 || value > 1000) throw CallError{EINVAL};
    process->oom_score_adjustment = value;
  };
  return {.mode = S_IFREG | 0644,
          .text = fmt::format("{}\n", task.process.oom_score_adjustment),
          .on_write = adjust};
}

// `line` formats a number, a source, a directory, a type, a device as in stat(2), and the access.
Location mount_table(const Call& call, std::string_view line) {
  constexpr int64_t kTypeOfXfs = 0x58465342;
  const FileTree& files = call.files();
  std::string text;
  const auto add = [&](int number, const char* source, const std::string& path, const char* type,
                       int device) {
    std::string escaped;
    for (const char c : path)
      escaped += c == ' ' || c == '\\' ? fmt::format("\\{:03o}", int{c}) : std::string(1, c);
    std::string access = files.is_read_only(path) ? "ro" : "rw";
    if (files.is_noexec(path)) access += ",noexec";
    text += fmt::format(fmt::runtime(line), number, source, escaped, type, device, access);
  };
  const auto add_disk = [&](int number, const std::string& path) {
    add(number, "/dev/data", path, disk_files().status(call).type == kTypeOfXfs ? "xfs" : "ext4",
        2);
  };
  const bool lists_mounts = files.root_files() != nullptr;
  add(1, "/dev/root", "/", "ext4", 1);
  if (files.disk_folders().contains(kDataDirectory) &&
      !(lists_mounts && files.root_files()->mounts().contains(kDataDirectory)))
    add_disk(2, kDataDirectory);
  add(4, "proc", "/proc", "proc", 4);
  add(5, "sysfs", "/sys", "sysfs", 5);
  if (!lists_mounts) return text_file(text);
  int number = 5;
  for (const auto& [target, mount] : files.root_files()->mounts()) {
    if (mount.kind == Mount::Kind::kTmpfs) {
      add(++number, "tmpfs", target, "tmpfs", 1);
    } else if (files.is_on_disk(target)) {
      add_disk(++number, target);
    } else {
      add(++number, "/dev/root", target, "ext4", 1);
    }
  }
  return text_file(text);
}

Location link_while_alive(const Task& task, const std::string& target) {
  return task.has_memory() ? link_to(target) : Location();
}

std::optional<Location> task_entry(const Task& task, const std::string& name) {
  static const std::map<std::string, Location (*)(const Task&)> entries{
      {"auxv", [](const Task& t) { return for_owner_only(text_file(t.process.auxiliary_vector)); }},
      {"children", children_file},
      {"cmdline", [](const Task& t) { return text_file(t.host_text("cmdline")); }},
      {"comm", name_file},
      {"cwd", [](const Task& t) { return link_while_alive(t, t.process.directory); }},
      {"environ", [](const Task& t) { return for_owner_only(text_file(t.host_text("environ"))); }},
      {"exe", [](const Task& t) { return link_while_alive(t, t.process.executable); }},
      {"fd", [](const Task& t) { return descriptor_entry(t, ""); }},
      {"limits", [](const Task& t) { return text_file(t.limits()); }},
      {"maps", [](const Task& t) { return text_file(t.maps()); }},
      {"mountinfo",
       [](const Task& t) {
         return mount_table(t.call, "{0} 1 0:{4} / {2} {5},nosuid - {3} {1} rw\n");
       }},
      {"mounts", [](const Task& t) { return mount_table(t.call, "{1} {2} {3} {5},nosuid 0 0\n"); }},
      {"net", [](const Task& t) { return *network_entry(t.call, ""); }},
      {"oom_score", [](const Task&) { return text_file("0\n"); }},
      {"oom_score_adj", oom_adjustment_file},
      {"root", [](const Task&) { return link_to("/"); }},
      {"stat", [](const Task& t) { return text_file(t.stat()); }},
      {"statm", [](const Task& t) { return text_file(t.statm()); }},
      {"status", [](const Task& t) { return text_file(t.status()); }},
      {"task", thread_directory}};
  if (const auto found = entries.find(name); found != entries.end()) return found->second(task);
  if (name.starts_with("fd/")) return descriptor_entry(task, name.substr(3));
  if (name.starts_with("net/")) return network_entry(task.call, name.substr(4));
  if (!name.empty()) return std::nullopt;
  std::vector<std::string> names;
  for (const auto& entry : entries) names.push_back(entry.first);
  return directory_with(std::move(names));
}

std::optional<Task> find_task(const Call& call, int id) {
  static const Process init{.id = kInitProcess,
                            .parent = 0,
                            .group = kInitProcess,
                            .session = kInitProcess,
                            .credentials = {.user = {0, 0, 0}, .group = {0, 0, 0}},
                            .name = "init"};
  if (id == kInitProcess && !call.kernel.has_own_init()) return Task{call, init, id};
  if (const Thread* thread = call.kernel.find_thread(id))
    return Task{call, thread->process, id, thread};
  if (const Process* process = call.kernel.find_process(id)) return Task{call, *process, id};
  return std::nullopt;
}

// `path` is relative to the directory task/ of `owner`. A thread has no such directory itself.
std::optional<Location> thread_entry(const Task& owner, const std::string& path) {
  const std::optional<NumberedPath> parts = split_number(path);
  if (!parts || parts->rest == "task") return Location();
  const std::optional<Task> task = find_task(owner.call, parts->number);
  if (!task || &task->process != &owner.process) return Location();
  std::optional<Location> entry = task_entry(*task, parts->rest);
  if (parts->rest.empty()) std::erase(entry->names, "task");
  return entry;
}

}  // namespace

std::optional<Location> process_entry(const Call& call, int id, const std::string& name) {
  const Process* const main = call.kernel.process_behind_init();
  if (id == kInitProcess && main != nullptr && is_within(name, "fd")) id = main->id;
  const std::optional<Task> task = find_task(call, id);
  if (!task) return Location();
  std::optional<Location> entry =
      name.starts_with("task/") ? thread_entry(*task, name.substr(5)) : task_entry(*task, name);
  if (entry) {
    entry->user = task->process.credentials.user.effective;
    entry->group = task->process.credentials.group.effective;
  }
  return entry;
}

}  // namespace seedbed::guest::proc
