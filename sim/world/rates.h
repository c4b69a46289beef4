// Rates: how often each thing befalls a single message, disk operation or request. A rate is known
// by the site at which it is decided, so nobody needs a list of them: whoever sets one names its
// site, and the code of an effect asks for its own.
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
  // So many sites at most: those of one part of the world, of its network or of a disk.
  static constexpr size_t kMost = 12;

  // Never, if nobody has set it.
  Ratio of(const Site& site) const { return odds_[place_of(site.hash())]; }
  // Adds to the odds of a site.
  void add(const Site& site, Ratio more) { add(site.hash(), more); }
  void add(std::string_view site, Ratio more) { add(hash_bytes(site), more); }
  // From now on nothing happens any more.
  void end() { *this = {}; }
  // Does nothing ever happen?
  bool never() const { return taken_ == 0; }
  // Does nothing happen but at these sites?
  bool never_but(std::initializer_list<Site> sites) const;
  // Is that message or operation benign at every site? Only while choices are not watched.
  bool spare(const Choices& choices, Scope scope, uint64_t ordinal) const {
    for (uint32_t left = taken_; left != 0; left &= left - 1) {
      const auto place = static_cast<size_t>(std::countr_zero(left));
      if (choices.strikes(sites_[place], scope, ordinal, odds_[place])) [[unlikely]]
        return false;
    }
    return true;
  }

 private:
  static constexpr size_t kPlaces = 16;  // a power of two, and more than kMost: a search ends

  void add(uint64_t site, Ratio more);
  // Where it is, or would be: behind those that were there first.
  size_t place_of(uint64_t site) const {
    size_t place = site % kPlaces;
    while (sites_[place] != site && sites_[place] != 0) place = (place + 1) % kPlaces;
    return place;
  }

  std::array<uint64_t, kPlaces> sites_{};  // by their hashes; 0: none
  std::array<Ratio, kPlaces> odds_{};
  uint32_t taken_ = 0;  // a bit for each place that has a site
};

}  // namespace seedbed
