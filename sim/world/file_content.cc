#include "sim/world/file_content.h"

#include <utility>

namespace seedbed {
namespace {

void write_at(std::string& content, uint64_t offset, std::string_view bytes) {
  if (offset == content.size()) {
    content.append(bytes);
    return;
  }
  if (content.size() < offset + bytes.size()) content.resize(offset + bytes.size(), '\0');
  content.replace(offset, bytes.size(), bytes);
}

}  // namespace

std::string& FileContent::durable_copy() {
  if (!durable_) durable_ = cached_.substr(0, prefix_);
  return *durable_;
}

void FileContent::write(uint64_t offset, std::string_view bytes) {
  if (offset < prefix_) durable_copy();
  write_at(cached_, offset, bytes);
}

void FileContent::resize(uint64_t size) {
  if (size < prefix_) durable_copy();
  cached_.resize(size, '\0');
}

void FileContent::write_durable(uint64_t offset, std::string_view bytes) {
  if (!durable_ && offset == prefix_ && cached().substr(prefix_).starts_with(bytes)) {
    prefix_ += bytes.size();
  } else {
    write_at(durable_copy(), offset, bytes);
  }
}

void FileContent::resize_durable(uint64_t size) { durable_copy().resize(size, '\0'); }

void FileContent::lose_cache() {
  if (durable_) {
    cached_ = *std::exchange(durable_, std::nullopt);
    prefix_ = cached_.size();
  }
  cached_.resize(prefix_);
}

}  // namespace seedbed
