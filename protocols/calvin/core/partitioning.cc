#include "protocols/calvin/core/partitioning.h"

#include <fmt/format.h>

#include <algorithm>

namespace seedbed::calvin {
namespace {

constexpr char kPin = '@';
constexpr char kRow = '.';

bool is_digit(char byte) { return byte >= '0' && byte <= '9'; }

bool any_in(const KeySet& keys, Partition partition, uint32_t count) {
  return std::any_of(keys.begin(), keys.end(),
                     [&](const std::string& key) { return partition_of(key, count) == partition; });
}

}  // namespace

Partition partition_of(std::string_view key, uint32_t count) {
  size_t digits = key.size();  // start of the trailing digits
  while (digits > 0 && is_digit(key[digits - 1])) --digits;
  uint32_t sum = 0;
  if (digits > 0 && digits < key.size() && key[digits - 1] == kPin) {
    for (const char digit : key.substr(digits)) sum = sum * 10 + static_cast<uint32_t>(digit - '0');
  } else {
    for (const char byte : key) {
      if (byte == kRow) break;
      sum += static_cast<unsigned char>(byte);
    }
  }
  return Partition{sum % count};
}

std::string pinned(std::string_view key, Partition partition) {
  const fmt::format_int digits(number(partition));
  std::string name(key);
  name += kPin;
  name.append(digits.data(), digits.size());
  return name;
}

KeySet keys_in(const KeySet& keys, Partition partition, uint32_t count) {
  KeySet found;
  for (const std::string& key : keys) {
    if (partition_of(key, count) == partition) found.insert(key);
  }
  return found;
}

bool is_active(const Request& request, Partition partition, uint32_t count) {
  const KeySet& writes = request.footprint.writes;
  return writes.empty() ? request.home == partition : any_in(writes, partition, count);
}

bool takes_part(const Request& request, Partition partition, uint32_t count) {
  return any_in(request.footprint.reads, partition, count) || is_active(request, partition, count);
}

Participants participants_of(const Request& request, uint32_t count) {
  Participants participants;
  for (const std::string& key : request.footprint.reads) {
    participants.readers.insert(partition_of(key, count));
  }
  for (const std::string& key : request.footprint.writes) {
    participants.active.insert(partition_of(key, count));
  }
  if (participants.active.empty()) participants.active.insert(request.home);
  return participants;
}

}  // namespace seedbed::calvin
