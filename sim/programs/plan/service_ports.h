// The ports of a Compose service. A scenario has no field for them, because all nodes reach each
// other, but a request to localhost finds its service by them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace seedbed::examples {

struct ServicePorts {
  struct Port {
    uint32_t published = 0;  // 0: it is only exposed
    uint32_t inner = 0;
  };

  std::string role;
  std::vector<Port> ports = {};
  bool is_database = false;  // or a queue or a cache, by the name of its image
};

}  // namespace seedbed::examples
