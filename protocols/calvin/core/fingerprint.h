// Fingerprint: accumulates a digest of core state. Equal states have equal fingerprints.
#pragma once

#include <string_view>

#include "protocols/calvin/core/encoding.h"
#include "protocols/calvin/core/types.h"
#include "sim/core/hash.h"

namespace seedbed::calvin {

class Fingerprint {
 public:
  void add(uint64_t word) { value_ = mix(value_, word); }
  void add(std::string_view bytes) { value_ = hash_bytes(bytes, value_); }
  void add(const TxnId& id) {
    add(id.epoch);
    add((uint64_t{number(id.partition)} << 32) + id.index);
  }
  void add(const Sequenced& one) {
    add(one.id);
    add(std::string_view(encode(one.request)));
  }
  void add(const Values& values) {
    ByteWriter out;
    put(values, out);
    add(out.bytes());
  }

  uint64_t value() const { return value_; }

 private:
  uint64_t value_ = 0;
};

}  // namespace seedbed::calvin
