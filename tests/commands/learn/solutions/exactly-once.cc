#include "journal.h"

using namespace seedbed;
using namespace seedbed::maelstrom;

extern "C" void seedbed_node(Endpoint& node) {
  std::map<std::string, int64_t> balance;
  std::map<std::string, int64_t> last_seq;
  const auto book = [&](const Json& record) {
    balance[record["client"]] += record["amount"].get<int64_t>();
    last_seq[record["client"]] = record["seq"];
  };
  Journal journal(node.env(), book);

  node.on("deposit", [&](const Request& request) {
    if (request.body["seq"] > last_seq[request.src]) {
      const Json record{{"client", request.src},
                        {"seq", request.body["seq"]},
                        {"amount", request.body["amount"]}};
      book(record);
      journal.append(record);
    }
    // A duplicate waits, too: the original may not be durable yet.
    journal.sync();
    return Json::object();
  });
  node.on("read", [&](const Request& request) { return Json{{"balance", balance[request.src]}}; });
  node.run();
}
