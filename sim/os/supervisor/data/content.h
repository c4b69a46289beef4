// Content: the bytes of a sparse file, in sectors. A sector of zeros takes no memory, and copies
// share their sectors, so a copy of a large file is cheap.
//
//   Content log;
//   log.resize(64 << 20);
//   log.write(0, "abc");     // one sector is stored
//   Content before = log;    // nothing is copied
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

namespace seedbed::guest {

inline constexpr uint64_t kSectorBytes = 512;
using SectorBytes = std::array<char, kSectorBytes>;
using Sector = std::shared_ptr<const SectorBytes>;  // null: zeros

// The number of sectors that `bytes` bytes occupy.
constexpr uint64_t sectors_for(uint64_t bytes) { return (bytes + kSectorBytes - 1) / kSectorBytes; }

class Content {
 public:
  // By index. None is null or lies past size(), and the bytes of the last one past size() are zero.
  using Sectors = std::map<uint64_t, Sector>;

  uint64_t size() const { return size_; }
  const Sectors& sectors() const { return *sectors_; }
  Sector sector(uint64_t index) const;
  // Returns fewer than `max_bytes` only at the end of the file.
  std::string read(uint64_t offset, uint64_t max_bytes) const;

  // Extends the file if necessary.
  void write(uint64_t offset, std::string_view bytes);
  // Cuts the file off, or extends it with zeros.
  void resize(uint64_t size);
  // These leave size() as it is, and ignore what lies past it.
  void zero(uint64_t begin, uint64_t end);
  void replace(uint64_t index, Sector sector);

 private:
  Sectors& own_sectors();
  // `bytes` lie within one sector.
  void write_in_sector(uint64_t offset, std::string_view bytes);

  uint64_t size_ = 0;
  std::shared_ptr<Sectors> sectors_ = std::make_shared<Sectors>();  // copied before a change
};

}  // namespace seedbed::guest
