// A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
//
//   Node node;
//   node.on("echo", [&](const Message& request) {
//     node.reply(request, {{"echo", request.body["echo"]}});
//   });
//   node.run();
//
// One callback runs at a time. Use no threads and no clocks. Print to stderr: stdout carries the
// messages. It needs C++20 and nlohmann/json (Debian: nlohmann-json3-dev).
#pragma once

#include <cstdint>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <nlohmann/json.hpp>
#include <random>
#include <string>
#include <utility>
#include <vector>

using Json = nlohmann::json;

inline constexpr int kTimeout = 0;  // the request may have taken effect, or not
inline constexpr int kNotSupported = 10;
inline constexpr int kUnavailable = 11;  // it had no effect; the client tries another node
inline constexpr int kKeyDoesNotExist = 20;
inline constexpr int kPreconditionFailed = 22;

// The body of a reply that says what went wrong.
inline Json error(int code, const std::string& text) {
  return {{"type", "error"}, {"code", code}, {"text", text}};
}

struct Message {
  std::string src;
  Json body;
};

class Node {
 public:
  using Handler = std::function<void(const Message& message)>;

  // Waits until Seedbed has told the node its name.
  Node() {
    init_ = receive();
    id = init_.body["node_id"];
    peers = ids = init_.body["node_ids"];
    std::erase(peers, id);
    next_id_ = init_.body["sim"]["first_msg_id"];
    random.seed(init_.body["sim"]["seed"].get<uint64_t>());
    send("sim", {{"type", "hello"}, {"sim", {{"v", 1}}}});
  }

  void on(const std::string& type, Handler handler) { handlers_[type] = std::move(handler); }

  // Wants no reply. It may be lost, delayed or duplicated.
  void send(const std::string& dest, const Json& body) const { write(dest, body, 0); }

  // Without a type, the body gets the request's with "_ok".
  void reply(const Message& request, Json body) const {
    if (!request.body.contains("msg_id")) return;
    if (!body.contains("type")) body["type"] = request.body.value("type", "") + "_ok";
    body["in_reply_to"] = request.body["msg_id"];
    send(request.src, body);
  }

  // Calls back with the reply, which after `timeout_ms` is the error kTimeout; 0 waits for good.
  void rpc(const std::string& dest, Json body, int64_t timeout_ms, Handler then) {
    body["msg_id"] = next_id_;
    calls_[next_id_++] = std::move(then);
    write(dest, body, timeout_ms);
  }

  // Calls back once so much virtual time has passed.
  void after(int64_t ms, std::function<void()> then) {
    rpc("sim", {{"type", "sleep"}, {"ms", ms}}, 0,
        [then = std::move(then)](const Message&) { then(); });
  }

  // Serves for good.
  void run() {
    ready();
    run_when_ready();
  }

  // Lets requests in.
  void ready() const { reply(init_, {}); }

  // As run(), but requests wait until a callback calls ready(): after recovery, say.
  void run_when_ready() {
    for (;;) {
      send("sim", {{"type", "done"}});
      std::cout.flush();
      const Message message = receive();
      const std::string type = message.body.value("type", "");
      if (message.body.contains("in_reply_to")) {
        if (const auto call = calls_.extract(message.body["in_reply_to"].get<int64_t>()))
          call.mapped()(message);
      } else if (handlers_.contains(type)) {
        handlers_[type](message);
      } else {
        reply(message, error(kNotSupported, "no handler"));
      }
    }
  }

  std::string id;
  std::vector<std::string> ids;    // of all nodes
  std::vector<std::string> peers;  // of the others
  int64_t now_ms = 0;              // never goes back
  int64_t wall_ms = 0;             // the time of day, which may jump
  std::mt19937_64 random;          // by the seed of the run

 private:
  Message receive() {
    std::string line;
    if (!std::getline(std::cin, line)) std::exit(0);
    Json message = Json::parse(line);
    now_ms = message["now_ms"];
    wall_ms = message["wall_ms"];
    return {message["src"], std::move(message["body"])};
  }

  void write(const std::string& dest, const Json& body, int64_t timeout_ms) const {
    Json message{{"src", id}, {"dest", dest}, {"body", body}};
    if (timeout_ms > 0) message["timeout_ms"] = timeout_ms;
    std::cout << message << '\n';
  }

  Message init_;
  std::map<std::string, Handler> handlers_;
  std::map<int64_t, Handler> calls_;
  int64_t next_id_ = 0;
};
