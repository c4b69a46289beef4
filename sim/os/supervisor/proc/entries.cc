#include "sim/os/supervisor/proc/entries.h"

#include <algorithm>
#include <charconv>

#include "sim/os/supervisor/net/proc_net.h"

namespace seedbed::guest::proc {

std::optional<NumberedPath> split_number(const std::string& path) {
  const std::string first = path.substr(0, path.find('/'));
  int number = 0;
  std::from_chars(first.data(), first.data() + first.size(), number);
  if (std::to_string(number) != first) return std::nullopt;
  return NumberedPath{number, path.substr(std::min(first.size() + 1, path.size()))};
}

std::optional<Location> network_entry(const Call& call, const std::string& name) {
  if (call.kernel.options.network == nullptr) return name.empty() ? directory_with({}) : Location();
  if (name.empty()) return directory_with({net::kProcNetFiles.begin(), net::kProcNetFiles.end()});
  const std::optional<std::string> text = net::proc_net_file(call.kernel, name);
  return text ? std::optional(text_file(*text)) : std::nullopt;
}

}  // namespace seedbed::guest::proc
