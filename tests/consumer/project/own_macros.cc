// A program whose own macros have the names of Seedbed's: one is defined before
// Seedbed's headers, and one after them.
#define SEEDBED_NO_SHORT_MACROS
#define CHECK(left, right) ((left) == (right))

#include "sim/check/linear/linearizability.h"
#include "sim/core/result.h"
#include "sim/run/protocol.h"

#define INVARIANT(value) ((value) > 0)

int main() {
  const seedbed::Result<int> seven(7);
  SEEDBED_CHECK(seven.ok());
  try {
    SEEDBED_INVARIANT(*seven == 8, "it is {}", *seven);
  } catch (const seedbed::InvariantFailure& failure) {
    const bool quoted = failure.message().find("it is 7") != std::string::npos;
    return CHECK(*seven, 7) && INVARIANT(*seven) && quoted ? 0 : 1;
  }
  return 1;
}
