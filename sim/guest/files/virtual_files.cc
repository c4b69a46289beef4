#include "sim/guest/files/virtual_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "sim/core/hash.h"
#include "sim/guest/files/process_files.h"
#include "sim/guest/files/record_file.h"
#include "sim/guest/files/virtual_entries.h"
#include "sim/guest/net/names.h"

namespace seedbed::guest {
namespace {

constexpr std::pair<const char*, const char*> kConstantFiles[] = {
    {"/proc/cmdline", "\n"},
    {"/proc/filesystems", "nodev\tproc\n\text4\n\txfs\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/sys/fs/file-max", "1048576\n"},
    {"/proc/sys/fs/nr_open", "1048576\n"},
    {"/proc/sys/fs/pipe-max-size", "1048576\n"},
    {"/proc/sys/kernel/cap_last_cap", "40\n"},
    {"/proc/sys/kernel/ngroups_max", "65536\n"},
    {"/proc/sys/kernel/osrelease", "6.1.0\n"},
    {"/proc/sys/kernel/pid_max", "4194304\n"},
    {"/proc/sys/kernel/random/entropy_avail", "256\n"},
    {"/proc/sys/kernel/threads-max", "10000\n"},
    {"/proc/sys/net/core/somaxconn", "4096\n"},
    {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"},
    {"/proc/sys/vm/max_map_count", "65530\n"},
    {"/proc/sys/vm/overcommit_memory", "1\n"},
    {"/proc/sys/vm/swappiness", "60\n"},
    {"/proc/version", "Linux version 6.1.0 #1 SMP\n"}};

// Linux lacks these too, unless it was configured for them, so they are not reported. PID stands
// for any number.
constexpr const char* kOptionalFiles[] = {"/proc/cgroups",
                                          "/proc/PID/attr",
                                          "/proc/PID/cgroup",
                                          "/proc/PID/coredump_filter",
                                          "/proc/PID/cpuset",
                                          "/proc/PID/ctty",
                                          "/proc/PID/fd/PID",
                                          "/proc/PID/io",
                                          "/proc/PID/loginuid",
                                          "/proc/PID/net",
                                          "/proc/PID/ns",
                                          "/proc/PID/smaps",
                                          "/proc/PID/smaps_rollup",
                                          "/proc/PID/task/PID",
                                          "/proc/PID",
                                          "/proc/sys/crypto",
                                          "/proc/tty",
                                          "/proc/version_signature",
                                          "/proc/vz",
                                          "/proc/xen"};

void report_if_unknown(const Call& call, const std::string& absent) {
  if (is_within(absent, "/sys") || is_within(absent, kRecordFolder)) return;
  std::string pattern;
  for (const char letter : absent) {
    if (std::isdigit(static_cast<unsigned char>(letter)) == 0 ||
        !(pattern.ends_with('/') || pattern.ends_with("PID"))) {
      pattern += letter;
    } else if (pattern.ends_with('/')) {
      pattern += "PID";
    }
  }
  if (std::find(std::begin(kOptionalFiles), std::end(kOptionalFiles), pattern) ==
      std::end(kOptionalFiles))
    call.unsupported(pattern);
}

std::string for_each_processor(const Kernel& kernel, std::string_view before,
                               std::string_view after) {
  std::string text;
  for (int i = 0; i < kernel.options.processors; ++i)
    text += fmt::format("{}{}{}", before, i, after);
  return text;
}

std::string uuid_of(uint64_t high) {
  const uint64_t low = scramble(high);
  return fmt::format("{:08x}-{:04x}-4{:03x}-{:04x}-{:012x}\n", high >> 32, high >> 16 & 0xffff,
                     high & 0xfff, 0x8000 | low >> 50, low & 0xffffffffffff);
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

Location machine_file(Kernel& kernel, const std::string& path) {
  for (const auto& [name, text] : kConstantFiles) {
    if (is_within(name, path)) return name == path ? text_file(text) : directory_with();
  }
  if (is_within("/sys/devices/system/cpu", path)) return directory_with();
  if (path == "/proc/sys/kernel/random/boot_id") {
    const uint64_t boot =
        mix(hash_bytes(kernel.options.name), kernel.options.uptime_offset.count());
    return text_file(uuid_of(boot));
  }
  if (path == "/sys/devices/system/cpu/online" || path == "/sys/devices/system/cpu/possible")
    return text_file(fmt::format("0-{}\n", kernel.options.processors - 1));
  if (path == "/proc/sys/kernel/random/uuid") return text_file(uuid_of(kernel.random_bits()));
  if (path == "/proc/sys/kernel/hostname") return text_file(kernel.options.name + "\n");
  if (is_within(path, kRecordFolder)) return seedbed_file(kernel, path);
  if (path == "/proc/uptime")
    return text_file(fmt::format("{}.00 0.00\n", to_timespec(kernel.now()).tv_sec));
  if (path == "/proc/cpuinfo")
    return text_file(for_each_processor(kernel, "processor\t: ", "\nmodel name\t: virtual\n\n"));
  if (path == "/proc/stat") {
    return text_file(
        "cpu  0 0 0 0 0 0 0 0 0 0\n" + for_each_processor(kernel, "cpu", " 0 0 0 0 0 0 0 0 0 0\n") +
        fmt::format("btime {}\n", to_timespec(kernel.vdso.clock().wall_offset).tv_sec));
  }
  if (path == "/proc/meminfo") {
    return text_file(fmt::format("MemTotal: {0} kB\nMemFree: {1} kB\nMemAvailable: {1} kB\n",
                                 kMachineMemoryBytes >> 10, kMachineMemoryBytes >> 11));
  }
  return {};
}

Location kernel_file(const Call& call, const std::string& path) {
  if (path == "/proc/self") return link_to(fmt::format("/proc/{}", call.process.id));
  if (path == "/proc/thread-self") return link_to(fmt::format("self/task/{}", call.thread.id));
  if (path == "/proc/net") return link_to("self/net");
  if (path == "/proc/mounts") return link_to("self/mounts");
  std::vector<std::string> names{"cpuinfo", "meminfo", "self", "stat", "sys", "uptime"};
  for (const auto& process : call.kernel.processes) {
    const std::string folder = "/proc/" + names.emplace_back(std::to_string(process->id));
    if (!is_within(path, folder)) continue;
    Location file = process_file(call, *process, path.substr(folder.size()));
    file.user = process->credentials.user.effective;
    file.group = process->credentials.group.effective;
    return file;
  }
  return path == "/proc" ? directory_with(std::move(names)) : machine_file(call.kernel, path);
}

}  // namespace

std::optional<Location> virtual_file(const Call& call, const std::string& path) {
  if (const auto& network = call.kernel.options.network) {
    if (std::optional<std::string> content = net::resolver_file(*network, path))
      return Location{.path = path, .mode = S_IFREG | 0444, .is_virtual = true, .text = *content};
  }
  if (!is_within(path, "/proc") && !is_within(path, "/sys")) return std::nullopt;
  Location location = kernel_file(call, path);
  if (!location.exists()) report_if_unknown(call, path);
  location.path = path;
  location.is_virtual = true;
  return location;
}

}  // namespace seedbed::guest
