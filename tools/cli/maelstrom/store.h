// TestFolder: store/WORKLOAD/TIMESTAMP in the current directory, where one test leaves its files.
// Each test gets a new folder. Nothing is ever deleted, and only links are replaced.
#pragma once

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/maelstrom/harness/harness.h"

namespace seedbed::maelstrom {

// The constructor, link_as() and finish() throw OutputError or std::filesystem::filesystem_error.
class TestFolder {
 public:
  TestFolder(const std::string& workload, const std::vector<std::string>& nodes);

  const std::filesystem::path& path() const { return path_; }
  // Makes `link` a symbolic link to this folder. Returns false, and changes nothing, if something
  // other than a link has that path.
  bool link_as(const std::filesystem::path& link) const;

  // These append at once, so that an interrupted test leaves its logs.
  void log(std::string_view text);
  void log_of_node(size_t node, std::string_view text);
  // Writes results.edn and the history, and verifies that the logs were written.
  void finish(const harness::Report& report);

 private:
  std::filesystem::path path_;
  std::ofstream log_;
  std::vector<std::ofstream> node_logs_;
};

}  // namespace seedbed::maelstrom
