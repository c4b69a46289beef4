#include "sim/programs/compose/containers/outside_hosts.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/strings.h"
#include "sim/programs/compose/command_words.h"
#include "sim/programs/compose/merge.h"
#include "sim/programs/compose/service_role.h"

namespace seedbed::compose_file {
namespace {

// Its arguments are the port, a certificate and its key or two empty words, and then a pattern of
// requests, a status and a body for each reply.
constexpr const char* kFixedReplies = R"python(import fnmatch, http.server, ssl, sys
port, certificate, key, *table = sys.argv[1:]
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    def __getattr__(self, name):
        if not name.startswith("do_"):
            raise AttributeError(name)
        return self.answer
    def answer(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        while "chunked" in self.headers.get("Transfer-Encoding", ""):
            if len(self.rfile.read(int(self.rfile.readline().split(b";")[0], 16) + 2)) <= 2:
                break
        request = self.command + " " + self.path.split("?")[0]
        rows = zip(table[::3], table[1::3], table[2::3])
        fitting = [row for row in rows if fnmatch.fnmatchcase(request, row[0])]
        _, status, body = fitting[0] if fitting else ("", 404, "")
        print(request, status if fitting else "404: the stand-in has no such reply")
        self.send_response(int(status))
        is_json = body.lstrip().startswith(("[", "{"))
        self.send_header("Content-Type", "application/json" if is_json else "text/plain")
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else body.encode())
    def log_message(self, *_):
        pass
class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128
    def handle_error(self, *_):
        pass
server = Server(("", int(port)), Handler)
if certificate:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key or None)
    server.socket = context.wrap_socket(server.socket, True, do_handshake_on_connect=False)
server.serve_forever())python";

constexpr const char* kConnectsToPort =
    "import socket, sys; socket.create_connection(('127.0.0.1', int(sys.argv[1])))";

Words server_of_replies(const Tree& host, const std::string& port) {
  constexpr int kOk = 200;
  constexpr int kLastStatus = 599;
  Words words{"python3",         "-S", "-c", kFixedReplies, port, host["certificate"].text(),
              host["key"].text()};
  for (const Tree& reply : host["replies"].entries()) {
    if (reply.is_mapping()) reply.require_keys("status body");
    const int status = reply.is_mapping() ? reply["status"].count(kOk) : kOk;
    if (status < kOk || status > kLastStatus) reply.refuse("a status lies between 200 and 599");
    const bool has_method = reply.key.find(' ') != std::string::npos;
    words.insert(words.end(), {has_method ? reply.key : "* " + reply.key, std::to_string(status),
                               (reply.is_mapping() ? reply["body"] : reply).text()});
  }
  return words;
}

Tree role_of_host(const Tree& host, const std::string& name) {
  constexpr int kLastPort = 65535;
  Tree role(Tree::Kind::kMapping, host.place);
  role.set("name", name);
  if (host.is_scalar()) {
    role.set("command", host.text());
    return role;
  }
  if (host["command"].is_null() == host["replies"].is_null())
    host.refuse("give the stand-in either a `command` or `replies`");
  const bool has_replies = host["command"].is_null();
  if (has_replies) host.require_keys("replies port certificate key");
  const int port = host["port"].count(!has_replies ? 0 : host["certificate"].is_null() ? 80 : 443);
  if (port > kLastPort || (has_replies && port == 0)) host["port"].refuse("expected 1 to 65535");
  if (port != 0)
    role.set("ready", command_line({"python3", "-S", "-c", kConnectsToPort, std::to_string(port)}));
  if (has_replies) {
    role.set("command", command_line(server_of_replies(host, std::to_string(port))));
    role.set("package", "python3");
    return role;
  }
  Tree own = host;
  own.erase_if([](const Tree& entry) { return entry.key == "port"; });
  if (!own["name"].is_null()) own["name"].refuse("a stand-in has the name of its host");
  merge(role, std::move(own));
  return role;
}

}  // namespace

std::vector<std::string> add_outside_hosts(const Tree& hosts, Tree& scenario) {
  std::vector<std::string> names;
  Tree& services = scenario.entry("options").entry("service");
  const size_t own_services = services.children().size();
  for (const Tree& host : hosts.entries()) {
    const std::string name = names.emplace_back(role_name(host.key));
    const Tree& role = scenario.entry("role").append(role_of_host(host, name));
    for (size_t i = 0; i < own_services; ++i) {
      Tree& dependency =
          services.children()[i].entry("depends_on").append({Tree::Kind::kMapping, host.place});
      dependency.set("role", name);
      if (!role["ready"].is_null()) dependency.set("condition", "ready");
    }
    Tree& service = services.append({Tree::Kind::kMapping, host.place});
    service.set("role", name);
    service.set("alias", ascii_lower(host.key));
    service.set("restart", "always");
    service.set("stands_in_for", host.key);
    service.entry("container").set("is_stand_in", "true");
  }
  return names;
}

}  // namespace seedbed::compose_file
