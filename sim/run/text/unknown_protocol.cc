#include "sim/run/text/unknown_protocol.h"

#include <fmt/format.h>

#include "sim/run/suggest.h"

namespace seedbed {

std::string unknown_protocol_message(ProtocolMention mention,
                                     const std::vector<std::string>& known) {
  if (mention.name.empty())
    return fmt::format("{}: 'protocol' is missing; name one", mention.place);
  return fmt::format("{}: {}", mention.place,
                     unknown_name("protocol", mention.name, known, "seedbed list protocols"));
}

}  // namespace seedbed
