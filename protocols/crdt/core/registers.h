// Registers whose replicas never wait. They differ in what a read finds if two have written at the
// same time:
//
//   MultiValueRegister   both values: whoever writes next replaces those that it has seen
//   LastWriterRegister   that with the later time stamp; the other write is lost
//
// A write replaces what its writer had read, which he says by a version vector; without one, all
// that the replica has.
//
// A time stamp is later than all that its replica holds, however its clock goes (Kulkarni et al.:
// "Logical Physical Clocks", 2014). But of two writers who had not heard of each other, the one
// whose clock is fast wins, even if it wrote long before (CRDT-W5).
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

  // Sorted; none if nobody has written.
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
  // `now`: microseconds by the writer's clock.
  Change write(std::string_view value, int64_t now,
               const std::optional<VersionVector>& read = {}) const;

 private:
  std::string path_;
  const Entries& entries_;  // the time stamp, a space, and the value
  Rules rules_;
};

}  // namespace seedbed::crdt
