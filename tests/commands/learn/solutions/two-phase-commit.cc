#include "journal.h"

using namespace seedbed;
using namespace seedbed::maelstrom;

extern "C" void seedbed_node(Endpoint& node) {
  const std::vector<std::string> participants{"p1", "p2", "p3"};
  std::map<std::string, std::string> states;
  Journal journal(node.env(), [&](const Json& record) { states[record["txn"]] = record["state"]; });
  const auto log = [&](const std::string& txn, const char* state) {
    journal.append({{"txn", txn}, {"state", state}});
    journal.sync();
  };
  const auto announce = [&](const std::string& txn, bool commit) {
    node.env().spawn("announce", [&, txn, commit] {
      const Json decision{{"type", commit ? "commit" : "abort"}, {"txn", txn}};
      for (const std::string& participant : participants) {
        while (is_error(node.call(participant, decision, 100ms))) {
        }
      }
      log(txn, "end");
    });
  };
  for (const auto& [txn, state] : states) {
    if (state != "end") announce(txn, state == "commit");
  }

  node.on("run", [&](const Request& request) {
    const std::string txn = request.body["txn"];
    log(txn, "begin");
    const bool commit = std::all_of(participants.begin(), participants.end(), [&](const auto& one) {
      return node.call(one, {{"type", "prepare"}, {"txn", txn}}, 100ms).value("vote", false);
    });
    if (commit) log(txn, "commit");
    announce(txn, commit);
    return Json{{"committed", commit}};
  });
  node.run();
}
