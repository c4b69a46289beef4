#include "tools/cli/real/local_cluster.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "sim/core/check.h"
#include "sim/os/process/temporary_root.h"
#include "sim/real/address.h"
#include "sim/run/plan/nodes.h"

namespace seedbed {

DataDirectory::DataDirectory(const std::optional<std::string>& named) : is_temporary_(!named) {
  if (named) {
    if (named->empty()) throw ConfigError("--data is empty: name a directory");
    path_ = *named;
    return;
  }
  const std::filesystem::path parent = std::filesystem::temp_directory_path();
  path_ = make_unique_folder(parent, "seedbed-servers");
  if (path_.empty()) {
    throw ConfigError(
        fmt::format("{}: {}; name a directory with --data", parent.string(), std::strerror(errno)));
  }
}

DataDirectory::~DataDirectory() {
  std::error_code ignored;
  if (is_temporary_) std::filesystem::remove_all(path_, ignored);
}

std::vector<Address> addresses_of_servers(std::string_view text, const Scenario& resolved) {
  std::vector<Address> addresses = real::parse_addresses("--addresses", text);
  if (std::ssize(addresses) != servers_of(resolved.data)) {
    throw ConfigError(fmt::format("--addresses lists {}, but {} has {} servers", addresses.size(),
                                  resolved.name, servers_of(resolved.data)));
  }
  return addresses;
}

real::ServerCommand server_command(const Context& context, const Selection& selection,
                                   const LocalCluster& cluster) {
  std::vector<std::string> common{context.executable,
                                  "serve",
                                  selection.file,
                                  "--addresses=" + real::addresses_text(cluster.addresses),
                                  "--data=" + cluster.data.string(),
                                  "--seed=" + seed_text(cluster.seed)};
  if (cluster.verbose) common.emplace_back("--verbose");
  if (!selection.scenario.mutant.empty()) common.push_back("--mutant=" + selection.scenario.mutant);
  for (const std::string& setting : selection.request.settings)
    common.push_back("--set=" + setting);
  return [common](NodeId server) {
    std::vector<std::string> words = common;
    words.push_back(fmt::format("--node={}", number(server)));
    return words;
  };
}

void print_log_line(std::string_view line) { fmt::print(stderr, "{}\n", line); }

}  // namespace seedbed
