// A node for Seedbed, in one file. Time is virtual, and a run repeats exactly with its seed.
//
//   Node node;
//   node.on("echo", [&](const Message& request) {
//     node.reply(request, {{"echo", request.body["echo"]}});
//   });
//   node.run();
//
// A client takes turns, and records its operations:
//
//   node.on_turn([&](const Node::Turn& turn) {
//     const Node::Operation op = node.invoke("echo", "hi");
//     node.rpc("n1", {{"type", "echo"}, {"echo", "hi"}}, 100, [op, turn](const Message& reply) {
//       reply.body["type"] == "error" ? op.unknown(reply.body) : op.ok(reply.body["echo"]);
//       turn.end();
//     });
//   });
//
// One callback runs at a time. Use no threads and no clocks. Print to stderr: stdout carries the
// messages. It needs C++20 and nlohmann/json (Debian: nlohmann-json3-dev).
//
// In a scenario with protocol "servers", a node sends no messages. Sockets, threads and clocks are
// simulated there, so a handler may block, and any thread may record or end a turn:
//
//   node.on_turn([&](const Node::Turn& turn) {
//     const Node::Operation op = node.invoke("read", nullptr, "x");
//     try {
//       op.ok(get(node.addresses("store")[0], "x"));
//     } catch (const std::system_error& error) {
//       op.unknown(error);
//     }
//     turn.end();
//   });
#pragma once

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <concepts>
#include <condition_variable>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iomanip>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <thread>
#include <type_traits>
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
  // These types convert to true, whatever the program meant to test: a literal text, a function
  // and a lambda.
  template <typename T>
  static constexpr bool kIsAlwaysTrue = std::is_array_v<T> || std::is_function_v<T> || requires {
    &T::operator();
  };

 public:
  using Handler = std::function<void(const Message& message)>;

  // A client's turn. Callbacks capture it by value. The next one comes only after end().
  class Turn {
   public:
    // Further calls do nothing, even on a copy.
    void end() const {
      if (node_->servers_) return node_->end_turn_of_servers(number);
      if (node_->open_turn_.body.value("number", int64_t{-1}) == number)
        node_->reply(std::exchange(node_->open_turn_, {"", Json::object()}), {});
    }

    int64_t number;
    bool is_final;  // all faults have ended
    // With workload.vary, some runs ask for more than one operation at once, or for an operator's
    // command. A client may ignore both.
    int64_t burst;
    bool is_for_operator;

   private:
    friend class Node;
    Turn(Node* node, const Json& body)
        : number(body["number"]), is_final(body["final"]),
          burst(body.value("burst", int64_t{1})), is_for_operator(body.value("operator", false)),
          node_(node) {}

    Node* node_;
  };

  // An operation that has begun. Callbacks capture it by value. End it once.
  class Operation {
   public:
    // The operation took effect, and its result is the value given to invoke().
    void ok() const { node_->send_record({{"type", "ok"}, {"id", id_}}); }
    // The operation took effect, with `result`. A read that found nothing has the result nullptr.
    void ok(const Json& result) const { end("ok", "value", result); }
    // The operation did not take effect, and never will.
    void fail(const Json& reason = nullptr) const { end("fail", "error", reason); }
    // The operation may have taken effect, or still may, as after a timeout.
    void unknown(const Json& reason = nullptr) const { end("unknown", "error", reason); }
    // The reason is the exception's what().
    void fail(const std::derived_from<std::exception> auto& reason) const { fail(reason.what()); }
    void unknown(const std::derived_from<std::exception> auto& reason) const {
      unknown(reason.what());
    }

   private:
    friend class Node;
    Operation(const Node* node, int64_t id) : node_(node), id_(id) {}
    void end(const char* outcome, const char* field, const Json& value) const {
      node_->send_record({{"type", outcome}, {"id", id_}, {field, value}});
    }

    const Node* node_;
    int64_t id_;
  };

  // The keys, values and operations that `workload { vary: true }` has drawn for this run. The
  // functions use the node's `random`, so call them in the handler of a turn.
  class Workload {
   public:
    // All keys, for final reads.
    std::vector<std::string> keys() const {
      std::vector<std::string> all;
      for (uint64_t i = 0; i < shape("keys", 5); ++i) all.push_back('k' + std::to_string(i));
      return all;
    }
    uint64_t max_value_bytes() const { return shape("max_value_bytes", 0); }
    std::string key() const { return 'k' + std::to_string(node_->random() % shape("keys", 5)); }

    // One of the names; repeat a name to raise its odds. A run may leave out any but the first.
    std::string choose(const std::vector<std::string>& names) const {
      if (names.empty()) misuse("choose() needs at least one name");
      std::vector<std::string> kept;
      std::map<std::string, size_t> positions;
      for (const std::string& name : names) {
        const size_t position = positions.try_emplace(name, positions.size()).first->second;
        if (position == 0 || ((shape("omitted_operations", 0) >> (position % 32)) & 1) == 0) {
          kept.push_back(name);
        } else if (node_->reported_omissions_.insert(name).second) {
          node_->observe("omitted operation", name);
        }
      }
      return kept[node_->random() % kept.size()];
    }

    // `text`, padded with letters to a drawn size. With `may_be_empty`, one value in 16 is "".
    std::string value(std::string text, bool may_be_empty = true) const {
      std::mt19937_64 dice(node_->random());  // later draws do not depend on the size
      if (dice() % 16 == 0 && may_be_empty && max_value_bytes() > 0) return "";
      uint64_t size = dice() % (max_value_bytes() + 1);
      size >>= dice() % 8;
      while (text.size() < size) text += static_cast<char>('a' + dice() % 26);
      return text;
    }

    // What a history holds of a value. Past 64 bytes, that is "PREFIX#LENGTH#CRC32".
    static std::string digest(const std::string& value) {
      if (value.size() <= 64) return value;
      uint32_t crc = UINT32_MAX;
      for (const char byte : value) {
        crc ^= static_cast<uint8_t>(byte);
        for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1) ^ ((crc & 1) * 0xedb88320);
      }
      std::ostringstream text;
      for (const char byte : value.substr(0, 12)) text << ((byte & 128) == 0 ? byte : '?');
      text << '#' << value.size() << '#' << std::hex << std::setfill('0') << std::setw(8) << ~crc;
      return text.str();
    }

   private:
    friend class Node;
    explicit Workload(Node* node) : node_(node) {}
    uint64_t shape(const char* field, uint64_t usual) const {
      return node_->init_.body.value("workload", Json::object()).value(field, usual);
    }

    Node* node_;
  };

  // Waits until Seedbed has told the node its name.
  Node() {
    const char* records = std::getenv("SEEDBED_RECORDS");
    init_ = records != nullptr && *records != '\0' ? join_real_servers(records) : receive();
    id = init_.body["node_id"];
    peers = ids = init_.body["node_ids"];
    std::erase(peers, id);
    role = init_.body.value("role", "");
    roles = init_.body.value("roles", roles);
    next_id_ = init_.body["sim"]["first_msg_id"];
    random.seed(init_.body["sim"]["seed"].get<uint64_t>());
    if (!servers_) send("sim", {{"type", "hello"}, {"sim", {{"v", 1}}}});
  }

  // With real servers: the IP addresses of a role's nodes. `roles` has their host names.
  std::vector<std::string> addresses(const std::string& of_role) const {
    if (!servers_)
      misuse("addresses() needs a scenario with protocol \"servers\": use roles and rpc()");
    if (!roles.contains(of_role))
      misuse("there is no role " + of_role + ": the roles are " + Json(roles).dump());
    return servers_->addresses.at(of_role);
  }

  void on(const std::string& type, Handler handler) {
    require_messages();
    handlers_[type] = std::move(handler);
  }

  // Sends a message that expects no reply. It may be lost, delayed or duplicated.
  void send(const std::string& dest, const Json& body) const { write(dest, body, 0); }

  // A `body` without a type gets the request's type followed by "_ok".
  void reply(const Message& request, Json body) const {
    if (!request.body.contains("msg_id")) return;
    if (!body.contains("type")) body["type"] = request.body.value("type", "") + "_ok";
    body["in_reply_to"] = request.body["msg_id"];
    send(request.src, body);
  }

  // Calls `then` with the reply, or with the error kTimeout after `timeout_ms`; 0 waits forever.
  void rpc(const std::string& dest, Json body, int64_t timeout_ms, Handler then) {
    body["msg_id"] = next_id_;
    calls_[next_id_++] = std::move(then);
    write(dest, body, timeout_ms);
  }

  // Calls `then` after `ms` milliseconds of virtual time.
  void after(int64_t ms, std::function<void()> then) {
    if (servers_) return servers_->after(ms, std::move(then));
    rpc("sim", {{"type", "sleep"}, {"ms", ms}}, 0,
        [then = std::move(then)](const Message&) { then(); });
  }

  // Sets what a client does in a turn. The handler, or one of its callbacks, must call end().
  // `random` is seeded anew for each turn, so that the shrinker can remove the other turns.
  void on_turn(std::function<void(const Turn& turn)> handler) {
    if (servers_) {
      servers_->on_turn = std::move(handler);
      return;
    }
    on("turn", [this, handler = std::move(handler)](const Message& request) {
      random.seed(request.body["seed"].get<uint64_t>());
      open_turn_ = request;
      handler(Turn(this, request.body));
    });
  }

  Workload workload() { return Workload(this); }

  // Records that the operation `f` begins. One that never ends counts as unknown.
  Operation invoke(const std::string& f, const Json& value = nullptr, const Json& key = nullptr) {
    // With real servers, the processes of a node share the file of records.
    const int64_t number = ++operations_ + (servers_ ? getpid() * int64_t{1'000'000'000} : 0);
    send_record({{"type", "invoke"}, {"id", number}, {"f", f}, {"value", value}, {"key", key}});
    return {this, number};
  }

  // The run fails if `condition` is false, and the report shows `details`. The node goes on.
  // Keep `name` constant, and put what varies into `details`.
  void always(bool condition, const std::string& name, const Json& details = nullptr,
              const char* file = __builtin_FILE(), int line = __builtin_LINE()) const {
    if (!condition) return send_violation("always", name, details, file, line);
    send_record({{"type", "assert"}, {"kind", "always"}, {"name", name}, {"holds", true}});
  }

  // A hunt has a gap in its coverage unless `condition` is true at least once.
  void sometimes(bool condition, const std::string& name, const Json& /*details*/ = nullptr) const {
    send_record({{"type", "assert"}, {"kind", "sometimes"}, {"name", name}, {"holds", condition}});
  }

  // The condition comes first, and is neither a literal text nor a function.
  template <typename T>
  requires kIsAlwaysTrue<T>
  void always(const T& condition_is_always_true, const Json& name, const Json& = {}) const = delete;
  template <typename T>
  requires kIsAlwaysTrue<T>
  void sometimes(const T& condition_is_always_true, const Json& name,
                 const Json& = {}) const = delete;

  // Hunts count the runs that get here. After declare(name), one of them must.
  void reachable(const std::string& name, const Json& /*details*/ = nullptr) const {
    send_record({{"type", "assert"}, {"kind", "reachable"}, {"name", name}});
  }

  // The run fails if it gets here. The node goes on.
  void unreachable(const std::string& name, const Json& details = nullptr,
                   const char* file = __builtin_FILE(), int line = __builtin_LINE()) const {
    send_violation("unreachable", name, details, file, line);
  }

  // Announces an assertion, so that a hunt that never reaches it has a gap. The kind is "always",
  // "sometimes", "reachable" or "unreachable".
  void declare(const std::string& name, const std::string& kind = "reachable") const {
    if (kind != "always" && kind != "sometimes" && kind != "reachable" && kind != "unreachable") {
      misuse('"' + kind +
             "\" is no kind of assertion: call declare(name, kind), where the kind is always, "
             "sometimes, reachable or unreachable");
    }
    send_record({{"type", "declare"}, {"kind", kind}, {"name", name}});
  }

  // Records a fact for the scenario's checker.
  void observe(const std::string& name, const Json& value) const {
    send_record({{"type", "observe"}, {"name", name}, {"value", value}});
  }

  // Shows the object that `describe` returns in `seedbed play`, after each step of the node.
  // `describe` must change nothing. It is called only if the scenario sets show_state.
  void show_state(std::function<Json()> describe) {
    if (servers_) misuse(R"(with protocol "servers", use observe("state", ...))");
    if (init_.body["sim"].value("show_state", false)) describe_state_ = std::move(describe);
  }

  // Tells guided hunts how far the node is from something rare: smaller is nearer.
  void near_miss(const std::string& name, double distance) const {
    send_record({{"type", "near_miss"}, {"name", name}, {"distance", distance}});
  }

  // Serves forever. A client of real servers exits after its last turn and its last timer.
  void run() {
    ready();
    run_when_ready();
  }

  // Starts accepting requests.
  void ready() const {
    if (servers_) return servers_->after(0, [this] { servers_->is_ready = true; });
    reply(init_, {});
  }

  // As run(), but requests wait until a callback calls ready(): after recovery, say.
  void run_when_ready() {
    if (servers_) run_with_real_servers();
    for (;;) {
      if (describe_state_) {
        send_record({{"type", "observe"},
                     {"name", "state"},
                     {"value", describe_state_()},
                     {"page_only", true}});
      }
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
  std::vector<std::string> peers;  // the ids of the other nodes
  int64_t now_ms = 0;              // never goes back
  int64_t wall_ms = 0;             // the time of day, which may jump
  std::mt19937_64 random;          // seeded by the run

  std::string role;                                       // its role in the scenario, or ""
  std::map<std::string, std::vector<std::string>> roles;  // the ids of each role's nodes

 private:
  // A node's channel to Seedbed in a scenario with protocol "servers". Records are appended to a
  // file, and turns are lines on stdin.
  struct RealServers {
    using Clock = std::chrono::steady_clock;

    void append(const Json& record) {
      const std::string line = record.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
      const std::scoped_lock lock(mutex);
      records << line << std::flush;
    }

    void after(int64_t ms, std::function<void()> then) {
      const std::scoped_lock lock(mutex);
      callbacks.emplace(Clock::now() + std::chrono::milliseconds(ms), std::move(then));
      changed.notify_one();
    }

    // Blocks until a callback is due. Returns none after the last turn and the last timer.
    std::function<void()> next_callback() {
      std::unique_lock lock(mutex);
      changed.wait(lock, [&] { return is_finished || !callbacks.empty(); });
      if (callbacks.empty()) return nullptr;
      while (Clock::now() < callbacks.begin()->first)
        changed.wait_until(lock, callbacks.begin()->first);
      return std::move(callbacks.extract(callbacks.begin()).mapped());
    }

    std::mutex mutex;  // for `records` and `callbacks`
    std::condition_variable changed;
    std::ofstream records;
    std::multimap<Clock::time_point, std::function<void()>> callbacks;  // run one at a time

    std::map<std::string, std::vector<std::string>> addresses;
    Clock::time_point started = Clock::now();
    std::function<void(const Turn& turn)> on_turn;
    int64_t open_turn = -1;  // its number
    bool is_ready = false;
    bool is_busy = false;      // a turn has been requested, and has not ended
    bool is_finished = false;  // Seedbed has no further turn
  };

  // Returns what the message `init` says in other scenarios.
  Message join_real_servers(const char* record_file) {
    servers_ = std::make_shared<RealServers>();
    servers_->records.open(record_file, std::ios::app);
    const Json self = Json::parse(std::ifstream("/proc/seedbed/node.json"));
    Json init{{"node_id", self["name"]}, {"role", self["role"]}, {"node_ids", Json::array()}};
    init["workload"] = self.value("workload", Json::object());
    std::map<int, std::string> by_number;
    for (const auto& [name, members] : self["roles"].items()) {
      std::vector<std::string>& names = roles[name];
      std::vector<std::string>& addresses = servers_->addresses[name];
      for (const Json& member : members) {
        names.push_back(member["name"]);
        addresses.push_back(member["address"]);
        if (names.back().starts_with('n')) by_number[member["number"]] = names.back();
      }
    }
    for (const auto& server : by_number) init["node_ids"].push_back(server.second);
    // /dev/urandom follows the seed of the run.
    init["sim"] = {{"first_msg_id", 0}, {"seed", std::random_device("/dev/urandom")()}};
    read_clocks();
    return {"sim", init};
  }

  // A turn is requested only between callbacks.
  [[noreturn]] void run_with_real_servers() {
    for (;;) {
      if (servers_->is_ready && servers_->on_turn && !std::exchange(servers_->is_busy, true)) {
        servers_->append({{"type", "turn"}, {"kinds", true}});
        std::thread([this] {
          std::string line;
          std::getline(std::cin, line);
          servers_->after(0, [this, line] { begin_turn_of_servers(line); });
        }).detach();
      }
      const std::function<void()> callback = servers_->next_callback();
      if (!callback) std::exit(0);
      read_clocks();
      callback();
    }
  }

  void begin_turn_of_servers(const std::string& line) {
    std::string phase;
    uint64_t seed = 0;
    std::istringstream words(line);
    servers_->is_finished = !(words >> servers_->open_turn >> phase >> seed);
    if (servers_->is_finished) return;
    random.seed(seed);
    Json body{{"number", servers_->open_turn}, {"final", phase == "final"}};
    std::string kind;
    words >> kind;
    if (kind.rfind("burst=", 0) == 0) body["burst"] = std::stoll(kind.substr(kind.find('=') + 1));
    body["operator"] = kind == "operator";
    servers_->on_turn(Turn(this, body));
  }

  void end_turn_of_servers(int64_t number) {
    servers_->after(0, [this, number] {
      if (servers_->open_turn != number) return;
      servers_->open_turn = -1;
      servers_->is_busy = false;
    });
  }

  void read_clocks() {
    using std::chrono::milliseconds;
    now_ms = (RealServers::Clock::now() - servers_->started) / milliseconds(1);
    wall_ms = std::chrono::system_clock::now().time_since_epoch() / milliseconds(1);
  }

  // Ends the program. An exception could be caught, and the run would then pass.
  [[noreturn]] static void misuse(const std::string& what) {
    std::cerr << "seedbed: " << what << '\n';
    std::_Exit(2);
  }

  void require_messages() const {
    if (!servers_) return;
    misuse(
        "a scenario with protocol \"servers\" has no messages between nodes: instead of on(), "
        "send() and rpc(), use files, and sockets to addresses(role)");
  }

  void send_record(const Json& record) const {
    if (servers_) return servers_->append(record);
    send("sim", record);
  }

  // The path from the working directory if the file lies below that, and otherwise its base name.
  static std::string source_path(const std::filesystem::path& file) {
    std::error_code ignored;
    const std::string path = std::filesystem::relative(file, ignored);
    const bool is_below = !path.starts_with("../") && std::filesystem::exists(path, ignored);
    return is_below ? path : file.filename().string();
  }

  void send_violation(const char* kind, const std::string& name, const Json& details,
                      const std::string& file, int line) const {
    const std::string place = source_path(file) + ":" + std::to_string(line);
    send_record({{"type", "assert"},
                 {"kind", kind},
                 {"name", name},
                 {"holds", false},
                 {"details", details},
                 {"place", place}});
  }

  Message receive() {
    std::string line;
    if (!std::getline(std::cin, line)) std::exit(0);
    Json message = Json::parse(line);
    now_ms = message["now_ms"];
    wall_ms = message["wall_ms"];
    return {message["src"], std::move(message["body"])};
  }

  void write(const std::string& dest, const Json& body, int64_t timeout_ms) const {
    require_messages();
    Json message{{"src", id}, {"dest", dest}, {"body", body}};
    if (timeout_ms > 0) message["timeout_ms"] = timeout_ms;
    std::cout << message << '\n';
  }

  Message init_;
  std::map<std::string, Handler> handlers_;
  std::function<Json()> describe_state_;
  std::map<int64_t, Handler> calls_;
  std::set<std::string> reported_omissions_;
  int64_t next_id_ = 0;
  Message open_turn_{"", Json::object()};  // the request of the turn that has not ended
  std::shared_ptr<RealServers> servers_;   // null unless the scenario has the protocol "servers"
  static inline std::atomic<int64_t> operations_ = 0;  // of this process
};
