// seedbed play: serves the live page of a run until the user interrupts it.
#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>
#include <utility>

#include "sim/os/process/native/start.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/play/routes.h"
#include "tools/cli/play/source.h"
#include "tools/cli/play/verb.h"

namespace seedbed {
namespace {

bool has_desktop() {
  return std::getenv("DISPLAY") != nullptr || std::getenv("WAYLAND_DISPLAY") != nullptr;
}

// The browser gets a session of its own, so that Ctrl-C ends only the server.
void start_browser(const std::string& address) {
  const char* const line = R"(setsid -f xdg-open "$0" >/dev/null 2>&1)";
  if (!run_natively({"sh", "-c", line, address}).has_succeeded)
    fmt::print(stderr, "warning: no browser could be started\n");
}

}  // namespace

int serve_play(const PlayArguments& arguments, const Context& context) {
  const auto port = static_cast<uint16_t>(parse_count("--port", arguments.port, 0, UINT16_MAX));
  Runner runner;
  play::Opening opening = play::opening_for(arguments, runner, context);
  for (const std::string& line : opening.left_out)
    fmt::print(stderr, "warning: this line does not fire, and is left out: {}\n", line);
  const auto open_puzzle = [&](const std::string& name) {
    return play::puzzle_named(name, runner, context);
  };
  play::Session session(runner, std::move(opening),
                        {.revision = context.program.revision,
                         .program = context.called,
                         .mask_secrets = mask_secrets_in,
                         .open_puzzle = open_puzzle});
  play::HttpServer server(port);
  play::Routes routes(session, server.port());
  const InterruptGuard guard;
  if (!arguments.no_open && has_desktop()) start_browser(routes.one_time_address());
  fmt::print("Playing {}. Open this address, and press Ctrl-C here to end.\n\n  {}\n",
             session.title(), routes.address());
  std::fflush(stdout);
  server.serve([&](const play::HttpRequest& request) { return routes.answer(request); },
               interrupted);
  return kExitExpected;
}

}  // namespace seedbed
