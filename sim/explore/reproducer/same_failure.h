// Tells whether a new reproducer may take the place of a stored one.
#pragma once

#include <string_view>

namespace seedbed {

struct ReproducerTexts {
  std::string_view stored;
  std::string_view fresh;
};

// True if the stored one shows the same failure of the same scenario, or a run that passes. It
// needs neither the protocol nor the programs. False if the stored text cannot be read.
bool is_superseded(const ReproducerTexts& texts);

}  // namespace seedbed
