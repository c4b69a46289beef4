// The files of /proc and /sys that describe the machine. They are the same on every host.
#include <fmt/format.h>

#include <map>

#include "sim/core/hash.h"
#include "sim/os/supervisor/proc/entries.h"

namespace seedbed::guest::proc {
namespace {

constexpr std::pair<const char*, const char*> kFixedTexts[] = {
    {"/proc/cmdline", "root=/dev/root"},
    {"/proc/filesystems", "nodev\tsysfs\nnodev\tproc\n\text4\n\txfs"},
    {"/proc/swaps", "Filename\tType\tSize\tUsed\tPriority"},
    {"/proc/version", "Linux version 6.1.0 #1 SMP"},
    {"/proc/vmstat", "pgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0"},
    {"/proc/sys/fs/file-max", "9223372036854775807"},
    {"/proc/sys/fs/pipe-max-size", "1048576"},
    {"/proc/sys/kernel/core_pattern", "core"},
    {"/proc/sys/kernel/core_uses_pid", "0"},
    {"/proc/sys/kernel/ngroups_max", "65536"},
    {"/proc/sys/kernel/osrelease", "6.1.0"},
    {"/proc/sys/kernel/ostype", "Linux"},
    {"/proc/sys/kernel/overflowgid", "65534"},
    {"/proc/sys/kernel/overflowuid", "65534"},
    {"/proc/sys/kernel/pid_max", "4194304"},
    {"/proc/sys/kernel/random/entropy_avail", "256"},
    {"/proc/sys/kernel/version", "#1 SMP"},
    {"/proc/sys/net/core/somaxconn", "4096"},
    {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999"},
    {"/proc/sys/net/ipv4/tcp_fastopen", "0"},
    {"/proc/sys/net/ipv6/bindv6only", "0"},
    {"/proc/sys/vm/max_map_count", "262144"},
    {"/proc/sys/vm/min_free_kbytes", "0"},
    {"/proc/sys/vm/mmap_min_addr", "65536"},
    {"/proc/sys/vm/overcommit_memory", "1"},
    {"/proc/sys/vm/overcommit_ratio", "50"},
    {"/proc/sys/vm/swappiness", "0"},
    {"/sys/devices/system/cpu/kernel_max", "63"},
};

std::string for_each_processor(const Kernel& kernel, std::string_view before,
                               std::string_view after) {
  std::string text;
  for (int i = 0; i < kernel.options.processors; ++i)
    text += fmt::format("{}{}{}", before, i, after);
  return text;
}

Location uuid_file(uint64_t high, uint64_t low) {
  return text_file(fmt::format("{:08x}-{:04x}-4{:03x}-{:04x}-{:012x}\n", high >> 32,
                               high >> 16 & 0xffff, high & 0xfff, 0x8000 | low >> 50,
                               low & 0xffffffffffff));
}

Location random_uuid(const Call& call) {
  const uint64_t high = call.kernel.random_bits();
  return uuid_file(high, call.kernel.random_bits());
}

// The id changes when the machine boots, but not when only its programs restart.
Location boot_id(const Call& call) {
  const GuestOptions& options = call.kernel.options;
  const uint64_t boot = mix(hash_bytes(options.name), options.uptime_offset.count());
  return uuid_file(scramble(boot), scramble(~boot));
}

Location memory_information(const Call& /*call*/) {
  std::string text;
  const auto add = [&](const char* label, uint64_t bytes) {
    text += fmt::format("{:<16}{:>8} kB\n", label, bytes >> 10);
  };
  add("MemTotal:", kMachineMemoryBytes);
  for (const char* label : {"MemFree:", "MemAvailable:"}) add(label, kMachineMemoryBytes / 2);
  for (const char* label :
       {"Buffers:", "Cached:", "SwapCached:", "Active:", "Inactive:", "SwapTotal:", "SwapFree:",
        "Dirty:", "Shmem:", "Slab:", "SReclaimable:"})
    add(label, 0);
  return text_file(text);
}

Location machine_statistics(const Call& call) {
  const Kernel& kernel = call.kernel;
  constexpr const char* kNoTimes = " 0 0 0 0 0 0 0 0 0 0\n";
  return text_file(fmt::format(
      "cpu {}{}intr 0\nctxt 0\nbtime {}\nprocesses {}\nprocs_running 1\nprocs_blocked 0\n",
      kNoTimes, for_each_processor(kernel, "cpu", kNoTimes),
      to_timespec(kernel.now(ClockKind::kWall) - kernel.now()).tv_sec, kernel.processes.size()));
}

Location uptime_file(const Call& call) {
  const timespec time = to_timespec(call.kernel.now());
  return text_file(fmt::format("{}.{:02} 0.00\n", time.tv_sec, time.tv_nsec / 10'000'000));
}

Location processor_information(const Call& call) {
  return text_file(for_each_processor(call.kernel, "processor\t: ", "\nmodel name\t: virtual\n\n"));
}

Location processor_range(const Call& call) {
  return text_file(fmt::format("0-{}\n", call.kernel.options.processors - 1));
}

Location link_to_thread(const Call& call) {
  return link_to(fmt::format("{}/task/{}", call.process.id, call.thread.id));
}

// By path. The directories above the entries are implied.
using MachineEntries = std::map<std::string, std::function<Location(const Call& call)>>;

MachineEntries make_machine_entries() {
  MachineEntries entries{
      {"/proc/cpuinfo", processor_information},
      {"/proc/meminfo", memory_information},
      {"/proc/self", [](const Call& call) { return link_to(std::to_string(call.process.id)); }},
      {"/proc/stat", machine_statistics},
      {"/proc/thread-self", link_to_thread},
      {"/proc/uptime", uptime_file},
      {"/proc/sys/kernel/hostname",
       [](const Call& call) { return text_file(call.kernel.options.shown_name() + "\n"); }},
      {"/proc/sys/kernel/random/boot_id", boot_id},
      {"/proc/sys/kernel/random/uuid", random_uuid},
      {"/sys/devices/system/cpu/online", processor_range},
      {"/sys/devices/system/cpu/possible", processor_range},
      {"/sys/devices/system/cpu/present", processor_range}};
  const auto add = [&](const char* path, const Location& entry) {
    entries[path] = [entry](const Call&) { return entry; };
  };
  const auto add_line = [&](const char* path, const auto& value) {
    add(path, text_file(fmt::format("{}\n", value)));
  };
  for (const auto& [path, text] : kFixedTexts) add_line(path, text);
  add_line("/proc/loadavg", "0.00 0.00 0.00 1/1 1");
  add_line("/proc/sys/fs/nr_open", kMaxOpenFiles);
  add_line("/proc/sys/kernel/cap_last_cap", Capabilities::kLast);
  add_line("/proc/sys/kernel/threads-max", kMaxThreads);
  add("/proc/mounts", link_to("self/mounts"));
  add("/proc/net", link_to("self/net"));
  for (const char* path : {"/proc/diskstats", "/proc/tty/drivers"}) add(path, text_file(""));
  for (const char* path :
       {"/sys/block", "/sys/class", "/sys/devices/virtual", "/sys/fs", "/sys/kernel"})
    add(path, directory_with({}));
  return entries;
}

}  // namespace

std::optional<Location> machine_entry(const Call& call, const std::string& path) {
  static const MachineEntries entries = make_machine_entries();
  if (const auto found = entries.find(path); found != entries.end()) return found->second(call);
  std::vector<std::string> names;
  const std::string prefix = path + "/";
  for (auto entry = entries.lower_bound(prefix);
       entry != entries.end() && entry->first.starts_with(prefix); ++entry) {
    const std::string rest = entry->first.substr(prefix.size());
    names.push_back(rest.substr(0, rest.find('/')));
  }
  if (path == "/proc") {
    if (!call.kernel.has_own_init()) names.push_back(std::to_string(kInitProcess));
    for (const auto& process : call.kernel.processes) names.push_back(std::to_string(process->id));
  }
  if (names.empty()) return std::nullopt;
  return directory_with(std::move(names));
}

}  // namespace seedbed::guest::proc
