#include "sim/world/rates.h"

#include <algorithm>

#include "sim/core/check.h"

namespace seedbed {

void Rates::add(uint64_t site, Ratio more) {
  if (more.never()) return;
  const size_t place = place_of(site);
  if (sites_[place] == 0) {
    const auto others = kPlaces - std::count(sites_.begin(), sites_.end(), uint64_t{0});
    CHECK(others < kMost);  // a part of the world with more rates needs a larger table
    sites_[place] = site;
  }
  odds_[place] = odds_[place] + more;
}

bool Rates::never_but(std::initializer_list<Site> sites) const {
  Rates others = *this;
  for (const Site& site : sites) others.odds_[place_of(site.hash())] = {};
  return others.never();
}

bool Rates::never() const {
  return std::all_of(odds_.begin(), odds_.end(), [](Ratio odds) { return odds.never(); });
}

}  // namespace seedbed
