// BlockCollector: the blocks that programs execute in the runs of this process and of its later
// forks. A block counts as soon as it begins, so a worker that is killed loses nothing.
//
//   BlockCollector collector({});
//   own_inputs(options.scenarios[0]).block_watcher = &collector;
//   run_campaign(options);
//   for (const WatchedBinary& binary : collector.finish().binaries) coverage_of(binary);
#pragma once

#include <cstdio>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/os/supervisor/coverage/binary_filter.h"
#include "sim/os/supervisor/coverage/block_watcher.h"
#include "sim/os/supervisor/coverage/shared_records.h"

namespace seedbed::guest {

// Files with the same content are one binary.
struct WatchedBinary {
  std::string path;               // as the first program that loaded it knew it
  std::string host_path;          // readable while the collector exists
  std::string hash;               // of its CodeTable
  std::span<const bool> reached;  // for each site of that table
};

struct CollectedBlocks {
  std::vector<WatchedBinary> binaries;    // by path
  std::vector<std::string> loaded;        // the paths of all binaries, watched or not
  std::vector<std::string> interpreters;  // a part of `loaded`
  std::vector<std::string> unsupervised;  // commands
  bool is_incomplete = false;             // some process could not record a binary
};

class BlockCollector final : public BlockWatcher {
 public:
  // Watches the binaries that match one of `patterns`, or without any for
  // the default ones. Throws std::system_error.
  explicit BlockCollector(std::vector<BinaryPattern> patterns);

  std::span<bool> reached_sites(const std::string& path, const std::string& host_path) override;
  void note_unsupervised(const std::string& command) override;

  // Call it after the runs. Throws std::system_error.
  CollectedBlocks finish();

 private:
  bool includes(const std::string& path, bool is_interpreter) const;
  // Returns the path of a temporary file with `content`.
  std::string restore(std::span<const char> content);

  std::vector<BinaryPattern> patterns_;
  SharedRecords records_;
  char& is_incomplete_;  // in `records_`
  std::vector<std::unique_ptr<FILE, int (*)(FILE*)>> restored_;
};

}  // namespace seedbed::guest
