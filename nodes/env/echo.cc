#include "protocols/maelstrom/endpoint.h"

using namespace seedbed::maelstrom;

extern "C" void seedbed_node(Endpoint& node) {
  node.on("echo", [](const Request& request) { return Json{{"echo", request.body["echo"]}}; });
  node.run();
}
