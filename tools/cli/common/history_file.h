// Histories as the verbs use them: read from a file or a directory, whatever wrote them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/formats/format.h"

namespace seedbed {

inline constexpr std::string_view kStandardInput = "-";

// What stands in a file, or in the files of a directory that belong together: Cobra's T*.log,
// etcd's client-N/operations.json, or the one history that it holds. The path "-" is standard
// input. Files that are packed with gzip are unpacked.
class HistoryFile {
 public:
  // Throws ConfigError if it cannot be read.
  explicit HistoryFile(const std::string& path);

  // Valid as long as the file.
  Input input() const;
  const std::string& path() const { return path_; }
  // How reports call it: the path, or "standard input".
  std::string name() const { return path_ == kStandardInput ? "standard input" : path_; }
  // Recorded by run --trace.
  bool is_trace() const;
  // The content of a single file.
  const std::string& bytes() const { return contents_.front(); }

 private:
  void add(const std::string& path);
  void add_directory();

  std::string path_;
  bool directory_ = false;
  std::vector<std::string> names_;
  std::vector<std::string> contents_;
};

// The named format, or the one that the content is of. Throws ConfigError, with what there is, if
// there is none.
const Format& format_of(const HistoryFile& file, const std::optional<std::string>& name);

// The history of a recorded run. Throws ConfigError if the trace is no whole one.
History history_of_trace(const HistoryFile& file);

// Of a trace or a history. What is wrong with it is printed in the name of `program`; nullopt: it
// cannot be read.
std::optional<History> load_history(const std::string& path,
                                    const std::optional<std::string>& format,
                                    std::string_view program);

}  // namespace seedbed
