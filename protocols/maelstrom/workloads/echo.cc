// echo {echo} -> {echo}
#include <fmt/format.h>

#include "protocols/maelstrom/requests.h"
#include "protocols/maelstrom/workloads/kind.h"

namespace seedbed::maelstrom {
namespace {

Operation draw_echo(Draw& draw) {
  return {.function = "echo", .argument = draw.any_text(fmt::format("Hello {}", draw.unique()))};
}

Response ask_echo(Session& session, const Operation& operation) {
  const Json echo = session.result_of(requests::echo(operation.argument));
  return Response::found(echo.is_string() ? echo.get<std::string>() : to_line(echo));
}

void echoes_back(const Observed& run, Judge& judge) {
  for (const Call* call : run.acknowledged("echo")) {
    judge.evaluated();
    if (call->reply["echo"] == call->request["echo"]) continue;
    const std::string asked = excerpt(call->request["echo"]);
    return judge.find({fmt::format("{} was sent {}, and echoed {}", call->server, asked,
                                   excerpt(call->reply["echo"])),
                       {call->answered, call->arrived},
                       asked});
  }
}

}  // namespace

Kind echo_kind() {
  return {.name = "echo",
          .meaning = "a node sends back what it is sent",
          .replies = requests::echo_replies(),
          .draw = draw_echo,
          .ask = ask_echo,
          .checks = {check("EchoesBack", "an echo is what was sent", echoes_back)},
          .serve = [](const Json& request, Json&) {
            return Json{{"echo", request["echo"]}};
          }};
}

}  // namespace seedbed::maelstrom
