#include "tools/cli/maelstrom/store.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>

#include "sim/driver/files/output_file.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed::maelstrom {
namespace {

namespace fs = std::filesystem;

// Its name is the time in Jepsen's format, or a little later if that name is taken.
fs::path create_test_folder(const fs::path& parent) {
  fs::create_directories(parent);
  for (auto now = std::chrono::system_clock::now();; now += 1ms) {
    const std::time_t seconds = std::chrono::system_clock::to_time_t(now);
    std::tm date{};
    std::array<char, 32> text{};
    std::strftime(text.data(), text.size(), "%Y%m%dT%H%M%S", gmtime_r(&seconds, &date));
    fs::path path =
        parent / fmt::format("{}.{:03}Z", text.data(), now.time_since_epoch() / 1ms % 1000);
    if (fs::create_directory(path)) return path;
  }
}

}  // namespace

TestFolder::TestFolder(const std::string& workload, const std::vector<std::string>& nodes)
    : path_(create_test_folder(fs::path("store") / workload)), log_(path_ / "jepsen.log") {
  fs::create_directory(path_ / "node-logs");
  for (const std::string& node : nodes)
    node_logs_.emplace_back(path_ / "node-logs" / (node + ".log"));
}

bool TestFolder::link_as(const fs::path& link) const {
  const fs::file_status status = fs::symlink_status(link);
  if (fs::exists(status) && !fs::is_symlink(status)) return false;
  // The rename replaces an earlier link in one step, also while other tests do the same.
  const fs::path fresh = path_ / fmt::format(".link-{}", getpid());
  fs::create_directory_symlink(path_.lexically_relative(link.parent_path()), fresh);
  fs::rename(fresh, link);
  return true;
}

void TestFolder::log(std::string_view text) {
  log_ << masked_quote(std::string(text)) << std::flush;
}

void TestFolder::log_of_node(size_t node, std::string_view text) {
  node_logs_.at(node) << masked_quote(std::string(text)) << std::flush;
}

void TestFolder::finish(const harness::Report& report) {
  OutputFile edn((path_ / "history.edn").string(), OutputKind::kOwn);
  for (const harness::Op& op : report.history) edn.write(to_edn(op).line() + "\n");
  edn.commit();
  OutputFile text((path_ / "history.txt").string(), OutputKind::kOwn);
  for (const harness::Op& op : report.history) text.write(to_text(op) + "\n");
  text.commit();
  OutputFile results((path_ / "results.edn").string(), OutputKind::kOwn);
  results.write(report.results.indented() + "\n");
  results.commit();
  if (log_.fail() || std::any_of(node_logs_.begin(), node_logs_.end(),
                                 [](const std::ofstream& log) { return log.fail(); }))
    throw OutputError(fmt::format("the logs in {} could not be written", path_.string()));
}

}  // namespace seedbed::maelstrom
