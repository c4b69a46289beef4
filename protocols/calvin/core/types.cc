#include "protocols/calvin/core/types.h"

#include <fmt/format.h>

namespace seedbed::calvin {

std::string to_string(const TxnId& id) {
  return fmt::format("{}.{}.{}", id.epoch, number(id.partition), id.index);
}

}  // namespace seedbed::calvin
