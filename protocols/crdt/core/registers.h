// Register CRDTs. They differ in what a read returns after two concurrent writes:
//
//   MultiValueRegister   both values; a later write replaces the values that it has observed
//   LastWriterRegister   the value with the later time stamp; the other write is lost
//
// A write replaces the values in its causal context, a version vector from the writer's read.
// Without a context it replaces all values that the replica has.
//
// A new time stamp exceeds all stamps in the replica's register, whatever the wall clock shows
// (Kulkarni et al.: "Logical Physical Clocks", 2014). But of two concurrent writes, the one from
// the faster clock can win even if it was made much earlier (CRDT-W5).
//
// Shapiro et al.: INRIA RR-7506, 2011, section 3.2.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/crdt/core/store.h"

namespace seedbed::crdt {

class MultiValueRegister {
 public:
  MultiValueRegister(const Store& store, std::string_view path)
      : path_(path), entries_(store.at(path)), rules_(store.rules()) {}

  // Returns the distinct values, sorted. Empty before the first write.
  std::vector<std::string> values() const;
  Change write(std::string value, const std::optional<VersionVector>& read = {}) const;

 private:
  std::string path_;
  const Entries& entries_;
  Rules rules_;
};

class LastWriterRegister {
 public:
  LastWriterRegister(const Store& store, std::string_view path)
      : path_(path), entries_(store.at(path)), rules_(store.rules()) {}

  std::optional<std::string> value() const;
  // `now` is the writer's wall clock, in microseconds.
  Change write(std::string_view value, int64_t now,
               const std::optional<VersionVector>& read = {}) const;

 private:
  std::string path_;
  const Entries& entries_;  // each value is "STAMP VALUE"
  Rules rules_;
};

}  // namespace seedbed::crdt
