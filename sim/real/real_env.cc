#include "sim/real/real_env.h"

#include <utility>

#include "sim/core/may_wait.h"
#include "sim/core/random.h"
#include "sim/real/real_node.h"
#include "sim/world/component_lifecycle.h"

namespace seedbed::real {

RealEnv::RealEnv(RealNode& node, std::string_view path)
    : node_(node), name_(path), tasks_(node.loop().scheduler(), "process") {
  if (!path.empty()) component_disk_.emplace(scheduler(), node.disk(), name_.directory());
}

void RealEnv::require_open() const {
  if (sealed_) throw ProcessKilled{};
}

NodeId RealEnv::self() const { return node_.id(); }
Incarnation RealEnv::incarnation() const { return node_.incarnation(); }
Scheduler& RealEnv::scheduler() { return node_.loop().scheduler(); }

NodeTime RealEnv::now() {
  require_open();
  return node_.now();
}

WallTime RealEnv::wall_now() {
  require_open();
  return system_wall_time();
}

TimeInterval RealEnv::interval_now() {
  const WallTime time = wall_now();
  return {.earliest = time - node_.clock_uncertainty(), .latest = time + node_.clock_uncertainty()};
}

void RealEnv::sleep(Duration duration) {
  now();  // the sleep begins at this reading
  scheduler().sleep(duration);
}

Disk& RealEnv::disk() {
  require_open();
  if (component_disk_) return *component_disk_;
  return node_.disk();
}

void RealEnv::spawn(std::string_view name, std::function<void()> body) {
  require_open();
  scheduler().spawn(tasks_, name, std::move(body));
}

void RealEnv::fail_stop(std::string_view why) {
  require_open();
  node_.fail_stop(why);
  throw ProcessKilled{};
}

uint64_t RealEnv::random(const Site& /*site*/, uint64_t bound) {
  require_open();
  CHECK(bound > 0);
  return below(node_.entropy().next(), bound);
}

// --- Probes ---

MessageType RealEnv::scoped(const MessageType& type) {
  return name_.path().empty() ? type : name_.scoped(type);
}

void RealEnv::probe(const google::protobuf::Message& fact) {
  require_open();
  EventStream& stream = scheduler().stream();
  if (!stream.watched(EventKind::kProbe)) return;
  const MessageType type = scoped(type_described_by(*fact.GetDescriptor()));
  stream.emit({.kind = EventKind::kProbe,
               .node = self(),
               .id = number(incarnation()),
               .value = type.hash,
               .name = type.name,
               .payload = &fact},
              type.hash);
}

void RealEnv::reached(ProbeName name) {
  require_open();
  const MessageType type = scoped({.name = name.text(), .hash = name.hash()});
  scheduler().stream().emit(
      {.kind = EventKind::kReached, .node = self(), .id = type.hash, .name = type.name});
}

// --- Messages ---

Envelope RealEnv::envelope_of(Envelope::Role role, const SealedMessage& message) const {
  Envelope envelope;
  envelope.set_role(role);
  envelope.set_component(name_.path());
  envelope.set_type(std::string(message.type().name));
  (void)message.get().SerializeToString(envelope.mutable_payload());
  return envelope;
}

void RealEnv::send_sealed(NodeId to, SealedMessage message, Label /*label*/) {
  require_open();
  node_.transport().send(to, envelope_of(Envelope::ONE_WAY, message));
}

Result<SealedMessage> RealEnv::call_sealed(NodeId to, SealedMessage request, Duration timeout,
                                           Label /*label*/) {
  now();  // the timeout begins at this reading
  require_task(scheduler());
  return node_.call(to, envelope_of(Envelope::REQUEST, request), timeout);
}

Result<SealedMessage> RealEnv::call_sealed_adaptive(NodeId to, SealedMessage request,
                                                    const AdaptiveTimeout& timeout,
                                                    Label /*label*/) {
  require_open();
  require_task(scheduler());
  return node_.call_adaptive(to, envelope_of(Envelope::REQUEST, request), timeout);
}

void RealEnv::handle(const MessageType& type, Handler handler) {
  require_open();
  const bool added = listeners_.emplace(type.name, Listener{&type, std::move(handler)}).second;
  INVARIANT(added, "two handlers for {}: the second would never be asked", type.name);
}

void RealEnv::serve_sealed(const MessageType& type, size_t concurrency, Server server) {
  require_open();
  const bool added =
      services_.emplace(type.name, Service{&type, std::move(server), concurrency}).second;
  INVARIANT(added, "{} is served twice: the second would never be asked", type.name);
}

// A message without a handler is dropped, as in a simulation.
bool RealEnv::execute(NodeId from, const Envelope& envelope) {
  if (sealed_) return true;
  if (envelope.role() == Envelope::REQUEST) {
    const auto service = services_.find(envelope.type());
    if (service == services_.end()) return true;
    SealedMessage request = SealedMessage::parsed(*service->second.type, envelope.payload());
    if (!request) return false;
    serve_request(service->second, from, envelope.call(), std::move(request));
    return true;
  }
  const auto listener = listeners_.find(envelope.type());
  if (listener == listeners_.end()) return true;
  const SealedMessage message = SealedMessage::parsed(*listener->second.type, envelope.payload());
  if (!message) return false;
  const NoSuspend guard("a message handler");
  listener->second.handler(from, message);
  return true;
}

void RealEnv::serve_request(Service& service, NodeId from, uint64_t call, SealedMessage request) {
  if (service.free_slots == 0) return respond(from, call, Error::kUnavailable);
  --service.free_slots;
  // A fiber that is killed keeps its slot, but then the service is destroyed too.
  spawn("request", [this, &service, from, call, request = std::move(request)] {
    const Result<SealedMessage> response = service.server(from, request);
    ++service.free_slots;
    respond(from, call, response);
  });
}

void RealEnv::respond(NodeId to, uint64_t call, const Result<SealedMessage>& response) {
  require_open();
  // The outcome is unknown, and the caller learns that from its own timeout.
  if (!response && response.error() == Error::kTimeout) return;
  Envelope envelope = response ? envelope_of(Envelope::RESPONSE, *response) : Envelope();
  if (!response) envelope.set_role(Envelope::REFUSAL);
  envelope.set_call(call);
  node_.transport().send(to, std::move(envelope));
}

// --- Processes and components ---

void RealEnv::start(ProcessFactory make) {
  INVARIANT(!hosts_process_, "the component {} runs on this node already", name_.path());
  hosts_process_ = true;
  spawn("main", [this, make = std::move(make)] {
    process_ = make(*this);
    INVARIANT(process_ != nullptr, "make_process of the protocol returned nothing");
    process_->start();
  });
}

void RealEnv::destroy_process() {
  if (component_disk_) component_disk_->abandon_pending();
  process_.reset();
  listeners_.clear();
  services_.clear();
}

void RealEnv::reopen() {
  hosts_process_ = false;
  sealed_ = false;
  tasks_.thaw();
}

Env& RealEnv::component(std::string_view name) {
  require_open();
  return node_.env(component_path(name_.path(), name));
}

void RealEnv::start_component(std::string_view name, ProcessFactory make) {
  require_open();
  node_.env(component_path(name_.path(), name)).start(std::move(make));
}

void RealEnv::stop_component(std::string_view name) {
  require_open();
  require_task(scheduler());
  node_.stop_component(node_.env(component_path(name_.path(), name)).name());
}

}  // namespace seedbed::real
