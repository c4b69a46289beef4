// Routes: decides who may use the server of `play`, and passes their requests to the session.
// web/src/play/requests.ts describes the requests.
//
//   Routes routes(session, server.port());
//   HttpResponse response = routes.answer(request);
#pragma once

#include <cstdint>
#include <string>

#include "sim/play/session.h"
#include "tools/cli/play/http_server.h"

namespace seedbed::play {

class Routes {
 public:
  // `session` must outlive this object.
  Routes(Session& session, uint16_t port);

  // The address of the page. It holds a random token, without which every request is refused.
  std::string address() const;
  // An address that redirects to the page once, and only until the page has been loaded. It is for
  // the command line of a browser, which the other users of a machine can read.
  std::string one_time_address();

  // Blocks while an action repeats the run.
  HttpResponse answer(const HttpRequest& request);

 private:
  bool is_local(const HttpRequest& request) const;

  Session& session_;
  uint16_t port_;
  std::string root_;           // "/TOKEN/"
  std::string one_time_path_;  // empty if there is none
};

}  // namespace seedbed::play
