// DiskService: the simulated disk of a program's own node, which it asks as "disk". Requests are
// carried out and answered in their order. A crash loses or tears what no `sync` has covered.
//
//   append {file, data}      text, as it is           read {file} -> {data}
//   append {file, record}    any JSON, checksummed    recover {file} -> {records}
//   sync {file}              the file and its name    truncate {file, size}
//
// `recover` returns the records before the first damaged one, cuts off the rest, and syncs.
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
  // Starts a fiber, which calls `answer` for each request that has a `msg_id`.
  DiskService(Env& env, std::function<void(Json reply)> answer);

  // Throws BadOutput.
  void submit(Json request);

 private:
  // All of these block. A disk that fails ends the process, as nobody knows then what it holds.
  void keep_working();
  Json carry_out(const Json& request);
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
  std::set<std::string> named_;  // durably
};

// What `bytes` that were appended say, without their checksums.
std::string records_text(std::string_view bytes);

}  // namespace seedbed::maelstrom
