// Invariants:
// 1. Each record begins on a page of a file in memory: a header, the key, then the value.
// 2. The header is written last. The next writer overwrites a record that has none.
#include "sim/os/supervisor/coverage/shared_records.h"

#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>
#include <system_error>

namespace seedbed::guest {
namespace {

struct SharedRecordHeader {
  size_t key_bytes = 0;
  size_t value_bytes = 0;
};

void require_shared_memory(bool has_succeeded) {
  if (!has_succeeded) throw std::system_error(errno, std::generic_category(), "shared memory");
}

// Forks do not share this kind of lock, and the kernel releases it when its process dies.
class SharedRecordsLock {
 public:
  explicit SharedRecordsLock(int file) : file_(file) {
    while (lockf(file_, F_LOCK, 0) != 0) require_shared_memory(errno == EINTR);
  }
  ~SharedRecordsLock() { [[maybe_unused]] const int ignored = lockf(file_, F_ULOCK, 0); }
  SharedRecordsLock(const SharedRecordsLock&) = delete;
  SharedRecordsLock& operator=(const SharedRecordsLock&) = delete;

 private:
  int file_;
};

// Returns the offset after `bytes`.
off_t write_shared_bytes(int file, std::string_view bytes, off_t offset) {
  while (!bytes.empty()) {
    const ssize_t written = pwrite(file, bytes.data(), bytes.size(), offset);
    if (written < 0 && errno == EINTR) continue;
    require_shared_memory(written > 0);
    bytes.remove_prefix(static_cast<size_t>(written));
    offset += written;
  }
  return offset;
}

}  // namespace

SharedRecords::SharedRecords() : file_(memfd_create("coverage", MFD_CLOEXEC)) {
  require_shared_memory(file_ >= 0);
}

SharedRecords::~SharedRecords() { close(file_); }

std::span<char> SharedRecords::find_or_add(const std::string& key,
                                           const std::function<std::string()>& initial_value) {
  if (const auto known = records_.find(key); known != records_.end()) return known->second;
  const SharedRecordsLock lock(file_);
  map_new_records();
  if (!records_.contains(key)) {
    append(key, initial_value());
    map_new_records();
  }
  return records_.at(key);
}

const SharedRecords::Records& SharedRecords::all() {
  const SharedRecordsLock lock(file_);
  map_new_records();
  return records_;
}

void SharedRecords::map_new_records() {
  const auto page = static_cast<size_t>(getpagesize());
  for (;;) {
    SharedRecordHeader header;
    require_shared_memory(pread(file_, &header, sizeof header, mapped_bytes_) >= 0);
    if (header.key_bytes == 0) return;
    const size_t size = sizeof header + header.key_bytes + header.value_bytes;
    void* const record =
        mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file_, mapped_bytes_);
    require_shared_memory(record != MAP_FAILED);
    char* const key = static_cast<char*>(record) + sizeof header;
    records_[std::string(key, header.key_bytes)] = {key + header.key_bytes, header.value_bytes};
    mapped_bytes_ += static_cast<off_t>((size + page - 1) / page * page);
  }
}

void SharedRecords::append(const std::string& key, const std::string& value) const {
  const SharedRecordHeader header{.key_bytes = key.size(), .value_bytes = value.size()};
  require_shared_memory(ftruncate(file_, mapped_bytes_) == 0);
  const off_t after_key = write_shared_bytes(file_, key, mapped_bytes_ + off_t{sizeof header});
  write_shared_bytes(file_, value, after_key);
  write_shared_bytes(file_, {reinterpret_cast<const char*>(&header), sizeof header}, mapped_bytes_);
}

}  // namespace seedbed::guest
