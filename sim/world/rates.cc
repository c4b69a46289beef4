#include "sim/world/rates.h"

#include "sim/core/check.h"

namespace seedbed {

void Rates::add(uint64_t site, Ratio more) {
  if (more.never()) return;
  const size_t place = place_of(site);
  if (sites_[place] == 0) {
    const auto others = static_cast<size_t>(std::popcount(taken_));
    CHECK(others < kMost);  // a part of the world with more rates needs a larger table
    sites_[place] = site;
    taken_ |= 1u << place;
  }
  odds_[place] = odds_[place] + more;
}

bool Rates::never_but(std::initializer_list<Site> sites) const {
  uint32_t others = taken_;
  for (const Site& site : sites) others &= ~(1u << place_of(site.hash()));
  return others == 0;
}

}  // namespace seedbed
