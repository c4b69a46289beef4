#include "sim/os/supervisor/proc/task.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>

#include "sim/os/supervisor/signals.h"
#include "sim/os/supervisor/trace/host_file.h"
#include "sim/os/supervisor/trace/memory_map.h"

namespace seedbed::guest::proc {
namespace {

constexpr uint64_t kShownPages = 16384;
constexpr uint64_t kShownResidentPages = 4096;

// The name and the unit of each resource, in the order of their numbers.
constexpr std::pair<const char*, const char*> kLimitLabels[] = {
    {"cpu time", "seconds"},    {"file size", "bytes"},      {"data size", "bytes"},
    {"stack size", "bytes"},    {"core file size", "bytes"}, {"resident set", "bytes"},
    {"processes", "processes"}, {"open files", "files"},     {"locked memory", "bytes"},
    {"address space", "bytes"}, {"file locks", "locks"},     {"pending signals", "signals"},
    {"msgqueue size", "bytes"}, {"nice priority", ""},       {"realtime priority", ""},
    {"realtime timeout", "us"}};

std::string_view task_state(const Task& task) {
  if (task.id == kInitProcess && !task.call.kernel.has_own_init()) return "S (sleeping)";
  if (task.thread == nullptr) return "Z (zombie)";
  if (task.process.is_stopped) return "T (stopped)";
  return task.thread->state == Thread::State::kWaiting ? "S (sleeping)" : "R (running)";
}

size_t thread_count(const Task& task) {
  return std::max<size_t>(task.call.kernel.threads_of(task.process).size(), 1);
}

// A JVM reads this field.
std::string start_of_stack(const Task& task) {
  constexpr int kField = 28;
  const std::string real = task.host_text("stat");
  std::istringstream fields(real.substr(real.rfind(')') + 1));
  std::string value = "0";
  for (int field = 3; field <= kField; ++field) fields >> value;
  return value;
}

std::string signal_lines(const Task& task) {
  uint64_t own = 0, shared = 0, blocked = 0, ignored = 0, caught = 0;
  if (task.thread != nullptr) {
    for (const siginfo_t& info : task.thread->signals) own |= signal_bit(info.si_signo);
    blocked = blocked_signals(*task.thread);
  }
  for (const siginfo_t& info : task.process.signals) shared |= signal_bit(info.si_signo);
  for (int number = 1; number < NSIG; ++number) {
    if (is_ignored_explicitly(task.process.actions[number])) ignored |= signal_bit(number);
    if (has_handler(task.process.actions[number])) caught |= signal_bit(number);
  }
  return fmt::format(
      "SigPnd:\t{:016x}\nShdPnd:\t{:016x}\nSigBlk:\t{:016x}\nSigIgn:\t{:016x}\nSigCgt:\t{:016x}\n",
      own, shared, blocked, ignored, caught);
}

// Replaces the temporary path that a private file has on the host.
std::string mapping_name(const Kernel& kernel, const std::string& on_host) {
  if (on_host.find("/seedbed-node-") == std::string::npos) return kernel.known_path(on_host);
  const std::string path = on_host.substr(0, on_host.rfind(" (deleted)"));
  const auto known = kernel.mapped_names.find(path);
  return known == kernel.mapped_names.end() ? "" : known->second + on_host.substr(path.size());
}

}  // namespace

std::string Task::host_text(std::string_view file) const {
  if (!has_memory()) return "";
  std::ifstream stream = read_from_host(fmt::format("/proc/{}/{}", process.host_id, file));
  return {std::istreambuf_iterator<char>(stream), {}};
}

std::string Task::limits() const {
  const auto shown = [](rlim_t limit) {
    return limit == RLIM_INFINITY ? "unlimited" : std::to_string(limit);
  };
  std::string text =
      fmt::format("{:<26}{:<21}{:<21}{:<10}\n", "Limit", "Soft Limit", "Hard Limit", "Units");
  for (size_t i = 0; i < std::size(kLimitLabels); ++i) {
    text += fmt::format("Max {:<22}{:<21}{:<21}{:<10}\n", kLimitLabels[i].first,
                        shown(process.limits[i].rlim_cur), shown(process.limits[i].rlim_max),
                        kLimitLabels[i].second);
  }
  return text;
}

// The real map, with the devices and inodes of files left out.
std::string Task::maps() const {
  if (!has_memory()) return "";
  std::string map;
  for (const MemoryRegion& region : memory_map_of(process.host_id)) {
    map += fmt::format("{:08x}-{:08x} {} {:08x} 00:00 0 {}\n", region.begin, region.end,
                       region.permissions, region.offset, mapping_name(call.kernel, region.name));
  }
  return map;
}

std::string Task::stat() const {
  const SchedulingSettings settings = thread == nullptr ? SchedulingSettings() : thread->scheduling;
  const int priority = settings.priority > 0 ? -1 - settings.priority : 20 + settings.nice;
  // The lines begin with the fields 1, 18, 23 and 38 of proc_pid_stat(5).
  std::string line =
      fmt::format("{} ({}) {} {} {} {} 0 -1 0 0 0 0 0 0 0 0 0 ", id, name(),
                  task_state(*this).front(), process.parent, process.group, process.session);
  line += fmt::format("{} {} {} 0 {} ", priority, settings.nice, thread_count(*this),
                      process.started / std::chrono::milliseconds(10));
  line +=
      fmt::format("{} {} 0 0 0 {} 0 0 0 0 0 0 0 0 0 ", has_memory() ? kShownPages * kPageBytes : 0,
                  has_memory() ? kShownResidentPages : 0, start_of_stack(*this));
  return line + fmt::format("{} 0 {} {} 0 0 0 0 0 0 0 0 0 0 {}\n", process.exit_signal,
                            settings.priority, settings.policy, process.status.value_or(0));
}

std::string Task::statm() const {
  if (!has_memory()) return "0 0 0 0 0 0 0\n";
  return fmt::format("{} {} 0 0 0 0 0\n", kShownPages, kShownResidentPages);
}

std::string Task::status() const {
  const auto ids = [](const Credentials::Ids& of) {
    return fmt::format("{0}\t{1}\t{2}\t{1}", of.real, of.effective, of.saved);
  };
  std::string text =
      fmt::format("Name:\t{}\nUmask:\t{:04o}\nState:\t{}\nTgid:\t{}\nPid:\t{}\nPPid:\t{}\n", name(),
                  process.umask, task_state(*this), process.id, id, process.parent);
  text += fmt::format("TracerPid:\t0\nUid:\t{}\nGid:\t{}\nGroups:\t", ids(process.credentials.user),
                      ids(process.credentials.group));
  for (const uint32_t group : process.credentials.groups) text += fmt::format("{} ", group);
  text += "\n";
  if (has_memory()) {
    text +=
        fmt::format("VmPeak:\t{0:8} kB\nVmSize:\t{0:8} kB\nVmHWM:\t{1:8} kB\nVmRSS:\t{1:8} kB\n",
                    kShownPages * kPageBytes >> 10, kShownResidentPages * kPageBytes >> 10);
  }
  text += fmt::format("Threads:\t{}\n{}", thread_count(*this), signal_lines(*this));
  const Capabilities& sets = process.capabilities;
  text += fmt::format(
      "CapInh:\t{:016x}\nCapPrm:\t{:016x}\nCapEff:\t{:016x}\nCapBnd:\t{:016x}\nCapAmb:\t{:016x}\n",
      sets.inheritable, sets.permitted, sets.effective, sets.bounding, sets.ambient);
  text += fmt::format("NoNewPrivs:\t{:d}\nSeccomp:\t0\n", process.has_no_new_privileges);
  if (thread != nullptr)
    text += fmt::format("Cpus_allowed:\t{:x}\n", call.kernel.affinity_of(*thread));
  return text + "voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n";
}

}  // namespace seedbed::guest::proc
