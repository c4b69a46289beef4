// Rates: the probability of each fault per message, disk operation or request. Rates are keyed by
// the choice site that decides the fault, so this class needs no list of faults.
//
//   rates.add("disk.slow_sync", Ratio::permille(5));
//   choices.fault(sites::kSlowSync, scope, operation, rates.of(sites::kSlowSync)) != 0
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "sim/core/choice.h"

namespace seedbed {

class Rates {
 public:
  // The maximum number of sites. One Rates object serves one subsystem, such as a network or disk.
  static constexpr size_t kMost = 12;

  // The probability at `site`; zero if it was not set.
  Ratio of(const Site& site) const { return odds_[place_of(site.hash())]; }
  // Adds to the odds of a site.
  void add(const Site& site, Ratio more) { add(site.hash(), more); }
  void add(std::string_view site, Ratio more) { add(hash_bytes(site), more); }
  // Resets all rates to zero.
  void end() { *this = {}; }
  // Whether all rates are zero.
  bool never() const { return taken_ == 0; }
  // Whether all rates are zero except those of `sites`.
  bool never_but(std::initializer_list<Site> sites) const;
  // Whether the message or operation is fault-free at every site. Requires unwatched choices.
  bool spare(const Choices& choices, Scope scope, uint64_t ordinal) const {
    for (uint32_t left = taken_; left != 0; left &= left - 1) {
      const auto place = static_cast<size_t>(std::countr_zero(left));
      if (choices.strikes(sites_[place], scope, ordinal, odds_[place])) [[unlikely]]
        return false;
    }
    return true;
  }

 private:
  static constexpr size_t kPlaces = 16;  // a power of two above kMost, so that probing terminates

  void add(uint64_t site, Ratio more);
  // The slot that holds `site`, or the free slot for it, by linear probing.
  size_t place_of(uint64_t site) const {
    size_t place = site % kPlaces;
    while (sites_[place] != site && sites_[place] != 0) place = (place + 1) % kPlaces;
    return place;
  }

  std::array<uint64_t, kPlaces> sites_{};  // site hashes; 0 marks a free slot
  std::array<Ratio, kPlaces> odds_{};
  uint32_t taken_ = 0;  // one bit per occupied slot
};

}  // namespace seedbed
