// DiskService: the simulated disk of a program's node, which the program addresses as "disk".
// Requests are executed and answered in order. A crash may lose or tear data that is not synced.
//
//   append {file, data}      raw text                 read {file} -> {data}
//   append {file, record}    any JSON, checksummed    recover {file} -> {records}
//   sync {file}              the file and its name    truncate {file, size}
//
// `recover` returns the records before the first damaged one, truncates the rest, and syncs.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "protocols/maelstrom/body.h"
#include "sim/world/env.h"

namespace seedbed::maelstrom {

class DiskService {
 public:
  // Starts a fiber that calls `answer` with the reply to each request that has a `msg_id`.
  DiskService(Env& env, std::function<void(Json reply)> answer);

  // Queues `request`. Throws BadOutput if it is malformed.
  void submit(Json request);

 private:
  // All of these block. A disk error ends the process, because the file's contents are then
  // unknown.
  void run();
  Json execute(const Json& request);
  std::string read(const std::string& file);
  void append(const std::string& file, std::string bytes);
  void truncate(const std::string& file, uint64_t size);
  void sync(const std::string& file);
  Json recover(const std::string& file);
  uint64_t size_of(const std::string& file);
  void finish(Future<Nothing> operation);

  Env& env_;
  std::function<void(Json reply)> answer_;
  std::deque<Json> requests_;
  Signal submitted_;
  std::map<std::string, uint64_t> sizes_;
  std::set<std::string> named_;  // files whose directory entry is durable
};

// Formats appended `bytes` for a report, without the checksums of records.
std::string records_text(std::string_view bytes);

}  // namespace seedbed::maelstrom
