#include "sim/guest/files/process_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>

#include "sim/core/join.h"
#include "sim/guest/data/storage.h"
#include "sim/guest/files/file_system.h"
#include "sim/guest/files/virtual_entries.h"
#include "sim/guest/net/proc_net.h"

namespace seedbed::guest {
namespace {

// A thread as /proc shows it. For a process that has ended, `thread` is null.
struct ShownTask {
  const Process& process;
  const Thread* thread;
  int id;
  size_t threads;  // of the process

  std::string name() const {
    return thread == nullptr ? process.executable.substr(process.executable.rfind('/') + 1, 15)
                             : thread->name;
  }
  std::string_view state() const {
    if (thread == nullptr) return "Z (zombie)";
    return thread->state == Thread::State::kWaiting ? "S (sleeping)" : "R (running)";
  }
};

std::string host_text(const Process& process, std::string_view name) {
  if (process.status) return "";
  std::ifstream file(fmt::format("/proc/{}/{}", process.host_id, name));
  return {std::istreambuf_iterator<char>(file), {}};
}

// The real map, with the devices and inodes of files left out.
std::string memory_map(const Process& process) {
  std::istringstream lines(host_text(process, "maps"));
  std::string map;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string range, permissions, offset, device, inode, name;
    std::getline(fields >> range >> permissions >> offset >> device >> inode >> std::ws, name);
    map += fmt::format("{} {} {} 00:00 0 {}\n", range, permissions, offset, name);
  }
  return map;
}

// A JVM reads the start of its stack here.
std::string task_stat(const Call& call, const ShownTask& task) {
  constexpr int kStartOfStack = 28;
  const Process& process = task.process;
  const std::string real = host_text(process, "stat");
  std::istringstream fields(real.substr(real.rfind(')') + 1));
  std::string stack = "0";
  for (int field = 3; field <= kStartOfStack; ++field) fields >> stack;
  const int64_t start_ticks =
      std::max(process.started, call.kernel.started) / std::chrono::milliseconds(10);
  std::string line =
      fmt::format("{} ({}) {} {} {} {} 0 -1 0 0 0 0 0 0 0 0 0 20 0 {} 0 {} 67108864 4096 0 0 0 {}",
                  task.id, task.name(), task.state().front(), process.parent, process.group,
                  process.session, task.threads, start_ticks, stack);
  for (int field = kStartOfStack + 1; field <= 52; ++field) line += " 0";
  return line + "\n";
}

std::string task_status(const ShownTask& task) {
  const Process& process = task.process;
  const auto ids = [](const Credentials::Ids& of) {
    return fmt::format("{0}\t{1}\t{2}\t{1}", of.real, of.effective, of.saved);
  };
  return fmt::format(
      "Name:\t{}\nUmask:\t{:04o}\nState:\t{}\nTgid:\t{}\nPid:\t{}\nPPid:\t{}\nTracerPid:\t0\n"
      "Uid:\t{}\nGid:\t{}\nGroups:\t{} \nVmSize:\t65536 kB\nVmHWM:\t16384 kB\nVmRSS:\t16384 kB\n"
      "Threads:\t{}\nCapPrm:\t{:016x}\nCapEff:\t{:016x}\nCapBnd:\t{:016x}\nCapAmb:\t{:016x}\n",
      task.name(), process.umask, task.state(), process.id, task.id, process.parent,
      ids(process.credentials.user), ids(process.credentials.group),
      join_with(process.credentials.groups, " "), task.threads, process.capabilities.permitted,
      process.capabilities.effective, Capabilities::kAll, 0);
}

std::string limits_text(const Process& process) {
  const auto shown = [](rlim_t limit) {
    return limit == RLIM_INFINITY ? "unlimited" : std::to_string(limit);
  };
  std::string text = fmt::format("{:26}{:21}{:21}Units\n", "Limit", "Soft Limit", "Hard Limit");
  const auto add = [&](int resource, std::string_view name, std::string_view unit) {
    const rlimit& limit = process.limits[resource];
    text += fmt::format("Max {:22}{:21}{:21}{}\n", name, shown(limit.rlim_cur),
                        shown(limit.rlim_max), unit);
  };
  add(RLIMIT_FSIZE, "file size", "bytes");
  add(RLIMIT_STACK, "stack size", "bytes");
  add(RLIMIT_NPROC, "processes", "processes");
  add(RLIMIT_NOFILE, "open files", "files");
  add(RLIMIT_AS, "address space", "bytes");
  return text;
}

std::string mounts_text(const Call& call, bool has_details) {
  std::string text;
  const auto add = [&](int device, std::string_view source, std::string_view path,
                       std::string_view type) {
    text += has_details
                ? fmt::format("{0} 1 0:{0} / {1} rw - {2} {3} rw\n", device, path, type, source)
                : fmt::format("{} {} {} rw 0 0\n", source, path, type);
  };
  add(1, "/dev/root", "/", "ext4");
  if (call.kernel.options.data != nullptr)
    add(2, "/dev/data", kDataDirectory,
        disk_files().status(call).type == FileSystemStatus().type ? "ext4" : "xfs");
  add(4, "proc", "/proc", "proc");
  return text;
}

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

Location descriptor_file(const Call& call, const Process& process, std::string_view name) {
  std::vector<std::string> names;
  for (const auto& [number, descriptor] : process.descriptors.entries()) {
    if ("/fd/" + names.emplace_back(std::to_string(number)) != name) continue;
    Location link = link_to(name_of_description(call, *descriptor.description));
    link.description = descriptor.description;
    return link;
  }
  return name == "/fd" ? directory_with(std::move(names)) : Location();
}

Location network_file(const Kernel& kernel, std::string_view name) {
  if (kernel.options.network == nullptr) return {};
  if (name.empty()) return directory_with({net::kProcNetFiles.begin(), net::kProcNetFiles.end()});
  const std::optional<std::string> text = net::proc_net_file(kernel, name.substr(1));
  return text ? text_file(*text) : Location();
}

Location task_file(const Call& call, const ShownTask& task, std::string_view name) {
  const Process& process = task.process;
  if (name.empty())
    return directory_with({"cmdline", "comm", "cwd", "exe", "fd", "stat", "status"});
  if (name == "/exe") return link_to(process.executable);
  if (name == "/cwd") return link_to(process.directory);
  if (name == "/root") return link_to("/");
  if (name == "/auxv") return text_file(process.auxiliary_vector);
  if (name == "/maps") return text_file(memory_map(process));
  if (name == "/stat") return text_file(task_stat(call, task));
  if (name == "/status") return text_file(task_status(task));
  if (name == "/statm") return text_file("16384 4096 0 0 0 0 0\n");
  if (name == "/limits") return text_file(limits_text(process));
  if (name == "/mounts" || name == "/mountinfo")
    return text_file(mounts_text(call, name != "/mounts"));
  if (name == "/cmdline" || name == "/environ")
    return text_file(host_text(process, name.substr(1)));
  if (name == "/fd" || name.starts_with("/fd/")) return descriptor_file(call, process, name);
  if (name == "/net" || name.starts_with("/net/")) return network_file(call.kernel, name.substr(4));
  // No process is killed for lack of memory, so the adjustment has no effect.
  if (name == "/oom_score_adj")
    return {.mode = S_IFREG | 0644, .text = "0\n", .on_write = [](std::string_view) {}};
  if (name != "/comm") return {};
  const auto rename = [&kernel = call.kernel, id = task.id](std::string_view bytes) {
    if (Thread* const thread = kernel.find_thread(id)) thread->name = bytes.substr(0, 15);
  };
  return {.mode = S_IFREG | 0644, .text = task.name() + "\n", .on_write = rename};
}

}  // namespace

Location process_file(const Call& call, const Process& process, std::string_view name) {
  const std::vector<Thread*> threads = call.kernel.threads_of(process);
  if (!name.starts_with("/task"))
    return task_file(
        call, {process, threads.empty() ? nullptr : threads.front(), process.id, threads.size()},
        name);
  std::vector<std::string> ids;
  for (const Thread* thread : threads) {
    const std::string folder = "/task/" + ids.emplace_back(std::to_string(thread->id));
    if (is_within(std::string(name), folder))
      return task_file(call, {process, thread, thread->id, threads.size()},
                       name.substr(folder.size()));
  }
  return name == "/task" ? directory_with(std::move(ids)) : Location();
}

}  // namespace seedbed::guest
