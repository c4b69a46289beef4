// generate -> {id}
#include <fmt/format.h>

#include "protocols/maelstrom/requests.h"
#include "protocols/maelstrom/workloads/kind.h"

namespace seedbed::maelstrom {
namespace {

Response ask_for_id(Session& session, const Operation&) {
  return Response::found(to_line(session.result_of(requests::generate_id())));
}

Json serve_id(const Json&, Json& state) {
  state["last"] = state.value("last", 0) + 1;
  return {{"id", state["last"]}};
}

void ids_are_unique(const Observed& run, Judge& judge) {
  std::map<Json, const Call*> given;
  for (const Call* call : run.acknowledged("generate")) {
    judge.evaluated();
    const Call* first = given.emplace(call->reply["id"], call).first->second;
    if (first == call) continue;
    return judge.find({fmt::format("{} gave out the id {}, which {} had given out before",
                                   call->server, excerpt(call->reply["id"]),
                                   first->server == call->server ? "it" : first->server),
                       {call->answered, first->answered},
                       "an id that no node has ever given out"});
  }
}

}  // namespace

Kind unique_ids_kind() {
  return {.name = "unique-ids",
          .meaning = "nodes generate globally unique ids",
          .replies = requests::id_replies(),
          .draw = [](Draw&) { return Operation{.function = "generate"}; },
          .ask = ask_for_id,
          .checks = {check("UniqueIds", "no id is given out twice", ids_are_unique)},
          .serve = serve_id};
}

}  // namespace seedbed::maelstrom
