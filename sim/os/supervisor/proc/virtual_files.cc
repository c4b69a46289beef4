#include "sim/os/supervisor/proc/virtual_files.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/strings.h"
#include "sim/os/supervisor/files/record_file.h"
#include "sim/os/supervisor/net/names.h"
#include "sim/os/supervisor/proc/entries.h"
#include "sim/os/supervisor/root/root_files.h"
#include "sim/os/supervisor/stalls/test_gate.h"

namespace seedbed::guest {
namespace proc {
namespace {

// The beginnings of paths that some real machines lack too, so that programs do without them.
constexpr std::string_view kOptionalPaths[] = {
    // Control groups and namespaces.
    "/proc/cgroups", "/proc/PID/cgroup", "/proc/PID/cpuset", "/proc/PID/autogroup",
    "/proc/pressure", "/sys/fs/cgroup", "/proc/PID/ns", "/proc/PID/uid_map", "/proc/PID/gid_map",
    "/proc/PID/setgroups",
    // Huge pages and NUMA.
    "/sys/kernel/mm", "/proc/sys/vm/nr_hugepages", "/sys/devices/system/node",
    "/proc/PID/numa_maps", "/proc/sys/kernel/numa_balancing", "/proc/sys/vm/zone_reclaim_mode",
    // Security modules, auditing and FIPS.
    "/sys/fs/selinux", "/sys/fs/smackfs", "/sys/kernel/security", "/proc/PID/attr",
    "/proc/PID/loginuid", "/proc/PID/sessionid", "/proc/sys/kernel/yama", "/proc/sys/crypto",
    // Optional accounting and debugging.
    "/proc/PID/smaps", "/proc/PID/pagemap", "/proc/PID/io", "/proc/PID/sched", "/proc/PID/wchan",
    "/proc/PID/coredump_filter", "/proc/config.gz", "/sys/kernel/debug", "/sys/kernel/tracing",
    // Hardware, hypervisors and other kernels.
    "/sys/devices/system/cpu/cpu", "/sys/devices/system/clocksource", "/sys/devices/virtual/dmi",
    "/sys/class/dmi", "/sys/firmware", "/sys/hypervisor", "/sys/module", "/proc/device-tree",
    "/proc/xen", "/proc/vz", "/proc/version_signature", "/proc/PID/ctty",
    // Optional protocols.
    "/proc/net/if_inet6", "/proc/net/ipv6_route", "/proc/sys/net/mptcp"};

// The entries of /proc that proc(5) lists, apart from processes. Programs that search each folder
// above /proc/seedbed for their settings ask for other names.
constexpr std::string_view kNamesInProc =
    " acpi asound buddyinfo bus cgroups cmdline config.gz consoles cpuinfo crypto devices diskstats"
    " dma driver execdomains fb filesystems fs interrupts iomem ioports irq kallsyms kcore"
    " key-users keys kmsg kpagecgroup kpagecount kpageflags loadavg locks mdstat meminfo misc"
    " modules mounts mtrr net pagetypeinfo partitions pressure schedstat scsi self slabinfo"
    " softirqs stat swaps sys sysrq-trigger sysvipc thread-self timer_list tty uptime version"
    " vmallocinfo vmstat zoneinfo ";

bool is_unknown_to_linux(const std::string& path) {
  const std::vector<std::string> parts = split_words(path, "/");
  return parts.size() > 1 && parts[0] == "proc" &&
         kNamesInProc.find(" " + parts[1] + " ") == std::string_view::npos;
}

// `path` without the ids of processes and threads, which differ between nodes and seeds.
std::string general_path(const std::string& path, const std::optional<NumberedPath>& process) {
  if (!process) return path;
  const auto thread =
      process->rest.starts_with("task/") ? split_number(process->rest.substr(5)) : std::nullopt;
  const std::string& name = thread ? thread->rest : process->rest;
  return (is_within(name, "net") ? "/proc/" : "/proc/PID/") + name;
}

Location seedbed_file(const Kernel& kernel, const std::string& path) {
  if (path == kRecordFile) {
    return {.mode = S_IFREG | 0666, .on_write = [records = kernel.records](std::string_view bytes) {
              records->append(bytes);
            }};
  }
  std::vector<std::string> names;
  for (const auto& [name, text] : kernel.options.published) {
    if (path == fmt::format("{}/{}", kRecordFolder, name)) return text_file(text);
    names.push_back(name);
  }
  return path == kRecordFolder ? directory_with(std::move(names)) : Location{};
}

Location entry_at(const Call& call, const std::string& path) {
  if (TestGate* const gate = call.kernel.test_gate) {
    if (std::optional<Location> file = gate->file_at(call, path)) return std::move(*file);
  }
  if (is_within(path, kRecordFolder)) return seedbed_file(call.kernel, path);
  const auto process = path.starts_with("/proc/") ? split_number(path.substr(6)) : std::nullopt;
  if (auto found =
          process ? process_entry(call, process->number, process->rest) : machine_entry(call, path))
    return std::move(*found);
  if (!process && is_unknown_to_linux(path)) return {};
  const std::string general = general_path(path, process);
  if (std::none_of(std::begin(kOptionalPaths), std::end(kOptionalPaths),
                   [&](std::string_view optional) { return general.starts_with(optional); }))
    call.unsupported(general);
  return {};
}

}  // namespace
}  // namespace proc

std::optional<Location> virtual_file(const Call& call, const std::string& path) {
  const RootFiles* const root = call.files().root_files();
  if (path == net::kHostsFile && root != nullptr && root->mounts().contains(path))
    return std::nullopt;
  if (const auto& network = call.kernel.options.network) {
    if (std::optional<std::string> content = net::resolver_file(*network, path))
      return Location{.path = path, .mode = S_IFREG | 0444, .is_virtual = true, .text = *content};
  }
  if (!is_within(path, "/proc") && !is_within(path, "/sys")) return std::nullopt;
  Location location = proc::entry_at(call, path);
  location.path = path;
  location.is_virtual = true;
  location.refresh = virtual_file;
  return location;
}

}  // namespace seedbed::guest
