// Journal: JSON objects on the disk of Env, a line with a checksum for each.
#pragma once

#include <fmt/format.h>

#include <algorithm>

#include "protocols/maelstrom/endpoint.h"
#include "sim/core/hash.h"

namespace seedbed::maelstrom {

class Journal {
 public:
  // Blocks. Replays the records before the first torn one, and makes just those durable.
  Journal(Env& env, const std::function<void(const Json& record)>& replay) : env_(env) {
    must(env_.disk().write("log", 0, ""));
    must(env_.disk().sync_directory(""));
    const Result<std::string> bytes = env_.disk().read("log", 0, 1 << 30).await();
    if (!bytes) env_.fail_stop("the disk failed");
    for (size_t end = 0; (end = bytes->find('\n', size_)) != std::string::npos; size_ = end + 1) {
      const std::string line = bytes->substr(size_, end + 1 - size_);
      const Json record = parse_object(line.substr(0, line.rfind(' ')));
      if (line != line_of(record)) break;
      replay(record);
    }
    must(env_.disk().truncate("log", size_));
    must(env_.disk().sync("log"));
    durable_ = size_;
  }

  void append(const Json& record) {
    const std::string line = line_of(record);
    env_.disk().write("log", size_, line).then([this](const Result<Nothing>& written) {
      failed_ |= !written;
    });
    size_ += line.size();
  }

  // Blocks until all that was appended is durable.
  void sync() {
    const size_t size = size_;
    if (durable_ < size) must(env_.disk().sync("log"));
    durable_ = std::max(durable_, size);
  }

 private:
  static std::string line_of(const Json& record) {
    const std::string text = to_line(record);
    return fmt::format("{} {:08x}\n", text, hash_bytes(text) >> 32);
  }
  void must(Future<Nothing> operation) {
    if (!operation.await() || failed_) env_.fail_stop("the disk failed");
  }

  Env& env_;
  size_t size_ = 0;
  size_t durable_ = 0;
  bool failed_ = false;
};

}  // namespace seedbed::maelstrom
