#include "sim/guest/files/virtual_files.h"

#include <fmt/format.h>

#include <fstream>
#include <iterator>
#include <sstream>
#include <utility>

#include "sim/guest/files/record_file.h"
#include "sim/guest/net/names.h"

namespace seedbed::guest {
namespace {

Location text_file(std::string text) { return {.mode = S_IFREG | 0444, .text = std::move(text)}; }
Location link_to(std::string target) {
  return {.mode = S_IFLNK | 0777, .target = std::move(target)};
}
Location directory_with(std::vector<std::string> names = {}) {
  return {.mode = S_IFDIR | 0555, .names = std::move(names)};
}

std::string host_text(const Process& process, std::string_view name) {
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

// All numbers are constant, except the start of the stack, which a JVM reads.
std::string process_status_line(const Call& call) {
  constexpr int kStartOfStack = 28;
  const std::string real = host_text(call.process, "stat");
  std::istringstream fields(real.substr(real.rfind(')') + 1));
  std::string stack;
  for (int field = 3; field <= kStartOfStack; ++field) fields >> stack;
  const Process& process = call.process;
  std::string line =
      fmt::format("{} ({}) R {} {} {} 0 -1 0 0 0 0 0 0 0 0 0 20 0 {} 0 0 67108864 4096 0 0 0 {}",
                  process.id, call.thread.name, process.parent, process.group, process.session,
                  call.kernel.threads_of(process).size(), stack);
  for (int field = kStartOfStack + 1; field <= 52; ++field) line += " 0";
  return line + "\n";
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

Location descriptor_link(const Call& call, std::string_view name) {
  for (const auto& [number, descriptor] : call.process.descriptors.entries()) {
    if (std::to_string(number) != name) continue;
    Location link = link_to(name_of_description(call, *descriptor.description));
    link.description = descriptor.description;
    return link;
  }
  return {};
}

// `name` is relative to /proc/self, and begins with a slash unless it is empty.
Location own_process_file(const Call& call, std::string_view name) {
  const Process& process = call.process;
  if (name.empty()) return directory_with();
  if (name == "/exe") return link_to(process.executable);
  if (name == "/cwd") return link_to(process.directory);
  if (name == "/auxv") return text_file(process.auxiliary_vector);
  if (name == "/maps") return text_file(memory_map(process));
  if (name == "/stat") return text_file(process_status_line(call));
  if (name == "/statm") return text_file("16384 4096 0 0 0 0 0\n");
  if (name == "/cmdline" || name == "/environ")
    return text_file(host_text(process, name.substr(1)));
  if (name.starts_with("/fd/")) return descriptor_link(call, name.substr(4));
  if (name != "/fd") return {};
  std::vector<std::string> names;
  for (const auto& entry : process.descriptors.entries())
    names.push_back(std::to_string(entry.first));
  return directory_with(std::move(names));
}

std::string for_each_processor(const Kernel& kernel, std::string_view before,
                               std::string_view after) {
  std::string text;
  for (int i = 0; i < kernel.options.processors; ++i)
    text += fmt::format("{}{}{}", before, i, after);
  return text;
}

std::string random_uuid(Kernel& kernel) {
  const uint64_t high = kernel.random_bits();
  const uint64_t low = kernel.random_bits();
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
  if (is_within("/proc/sys/kernel/random", path) || is_within("/sys/devices/system/cpu", path))
    return directory_with();
  if (path == "/sys/devices/system/cpu/online" || path == "/sys/devices/system/cpu/possible")
    return text_file(fmt::format("0-{}\n", kernel.options.processors - 1));
  if (path == "/proc/sys/kernel/random/uuid") return text_file(random_uuid(kernel));
  if (path == "/proc/sys/kernel/hostname") return text_file(kernel.options.name + "\n");
  if (is_within(path, kRecordFolder)) return seedbed_file(kernel, path);
  if (path == "/proc/loadavg") return text_file("0.00 0.00 0.00 1/1 1\n");
  if (path == "/proc/uptime")
    return text_file(fmt::format("{}.00 0.00\n", to_timespec(kernel.now()).tv_sec));
  if (path == "/proc/cpuinfo")
    return text_file(for_each_processor(kernel, "processor\t: ", "\nmodel name\t: virtual\n\n"));
  if (path == "/proc/stat") {
    return text_file("cpu  0 0 0 0 0 0 0 0 0 0\n" +
                     for_each_processor(kernel, "cpu", " 0 0 0 0 0 0 0 0 0 0\n"));
  }
  if (path == "/proc/meminfo") {
    return text_file(fmt::format("MemTotal: {0} kB\nMemFree: {1} kB\nMemAvailable: {1} kB\n",
                                 kMachineMemoryBytes >> 10, kMachineMemoryBytes >> 11));
  }
  return {};
}

}  // namespace

std::optional<Location> virtual_file(const Call& call, const std::string& path) {
  if (const auto& network = call.kernel.options.network) {
    if (std::optional<std::string> content = net::resolver_file(*network, path))
      return Location{.path = path, .mode = S_IFREG | 0444, .is_virtual = true, .text = *content};
  }
  if (!is_within(path, "/proc") && !is_within(path, "/sys")) return std::nullopt;
  const std::string own = fmt::format("/proc/{}", call.process.id);
  Location location = path == "/proc/self"   ? link_to(own)
                      : is_within(path, own) ? own_process_file(call, path.substr(own.size()))
                                             : machine_file(call.kernel, path);
  location.path = path;
  location.is_virtual = true;
  return location;
}

}  // namespace seedbed::guest
