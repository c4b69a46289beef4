#include "sim/real/real_node.h"

#include <algorithm>
#include <utility>

#include "sim/world/component_lifecycle.h"

namespace seedbed::real {

// Lives on the caller's stack, and leaves the node's table even if the caller is killed.
class RealNode::PendingCall {
 public:
  PendingCall(RealNode& node, NodeId to)
      : to(to), id(++node.last_call_), answered(node.loop_.scheduler()), node_(node) {
    node_.calls_.emplace(id, this);
  }
  ~PendingCall() { node_.calls_.erase(id); }
  PendingCall(const PendingCall&) = delete;
  PendingCall& operator=(const PendingCall&) = delete;

  const NodeId to;
  const uint64_t id;
  WaitOnce answered;
  Result<SealedMessage> result = Error::kTimeout;

 private:
  RealNode& node_;
};

RealNode::RealNode(EventLoop& loop, RealNodeOptions options)
    : loop_(loop),
      options_(std::move(options)),
      directory_(options_.directory, options_.owner),
      clock_origin_(std::max(system_wall_time() - directory_.created(), Duration::zero()) -
                    loop.now().time_since_epoch()),
      last_call_(entropy_.next()),
      disk_(std::make_unique<RealDisk>(loop, directory_.files())),
      transport_(std::make_unique<Transport>(loop, transport_options())) {}

RealNode::~RealNode() {
  for (const auto& env : envs_) env->seal();
  for (const auto& env : envs_) env->kill_fibers();
  transport_.reset();  // its fibers may be inside the process, serving outside clients
  for (auto env = envs_.rbegin(); env != envs_.rend(); ++env) (*env)->destroy_process();
  disk_.reset();
}

TransportOptions RealNode::transport_options() {
  TransportOptions transport{.self = options_.self,
                             .membership = options_.membership,
                             .bind_host = options_.bind_host,
                             .run = options_.run,
                             .warn = options_.warn};
  transport.deliver = [this](NodeId from, const Envelope& envelope) {
    return deliver(from, envelope);
  };
  transport.refuse_run = [this](uint64_t run) -> std::string {
    if (directory_.admit_run(run)) return "";
    return "it has served another run, and a history is checked from an empty state; start the "
           "servers with new data directories";
  };
  if (options_.serve_outside_client) {
    transport.serve_outside_client = [this](OutsideClient& client) {
      options_.serve_outside_client(env(""), client);
    };
  }
  return transport;
}

RealEnv* RealNode::find_env(std::string_view path) const {
  for (const auto& env : envs_) {
    if (env->name().path() == path) return env.get();
  }
  return nullptr;
}

RealEnv& RealNode::env(std::string_view path) {
  if (RealEnv* known = find_env(path)) return *known;
  return *envs_.emplace_back(std::make_unique<RealEnv>(*this, path));
}

Result<SealedMessage> RealNode::call(NodeId to, Envelope request, Duration timeout) {
  PendingCall call(*this, to);
  request.set_call(call.id);
  transport_->send(to, std::move(request));
  call.answered.wait(timeout);
  return std::move(call.result);
}

Result<SealedMessage> RealNode::call_adaptive(NodeId to, Envelope request,
                                              const AdaptiveTimeout& timeout) {
  const RoundTrips::Call measured{.number = last_call_ + 1,
                                  .route = {to, hash_bytes(request.type())},
                                  .least = timeout.least,
                                  .sent = now()};
  Result<SealedMessage> answer =
      call(to, std::move(request), std::min(round_trips_.timeout(measured), timeout.most));
  if (answer || answer.error() != Error::kTimeout) {
    round_trips_.note_answer(measured, now());
  } else {
    round_trips_.note_timeout(measured);
  }
  return answer;
}

bool RealNode::deliver(NodeId from, const Envelope& envelope) {
  switch (envelope.role()) {
    case Envelope::ONE_WAY:
    case Envelope::REQUEST: {
      RealEnv* receiver = find_env(envelope.component());
      return receiver == nullptr || receiver->execute(from, envelope);
    }
    case Envelope::RESPONSE:
    case Envelope::REFUSAL: return complete_call(from, envelope);
    default: return false;
  }
}

bool RealNode::complete_call(NodeId from, const Envelope& answer) {
  const auto found = calls_.find(answer.call());
  if (found == calls_.end()) {  // it has timed out
    round_trips_.note_late_answer(answer.call(), now());
    return true;
  }
  PendingCall& call = *found->second;
  if (call.to != from || !call.answered.waiting()) return true;
  if (answer.role() == Envelope::REFUSAL) {
    call.result = Error::kUnavailable;
  } else {
    const auto* described =
        google::protobuf::DescriptorPool::generated_pool()->FindMessageTypeByName(answer.type());
    if (described == nullptr) return false;
    const MessageType type = type_described_by(*described);
    SealedMessage response = SealedMessage::parsed(
        response_types_.try_emplace(type.name, type).first->second, answer.payload());
    if (!response) return false;
    call.result = std::move(response);
  }
  call.answered.notify();
  return true;
}

void RealNode::stop_component(const ComponentName& name) {
  const auto stopping = [&] {
    std::vector<RealEnv*> envs;  // the youngest first, since it may refer to the older ones
    for (const auto& env : envs_) {
      if (env->name().is_within(name)) envs.insert(envs.begin(), env.get());
    }
    return envs;
  };
  for (const RealEnv* env : stopping()) {
    INVARIANT(!env->owns(*loop_.scheduler().current()),
              "the component {} cannot stop itself: let its owner do it", env->name().path());
  }
  BetweenFibers(loop_.scheduler(), [&] {
    const std::vector<RealEnv*> envs = stopping();
    for (RealEnv* env : envs) env->seal();
    for (RealEnv* env : envs) env->kill_fibers();
    for (RealEnv* env : envs) env->destroy_process();
    for (RealEnv* env : envs) env->reopen();
  }).await();
}

void RealNode::fail_stop(std::string_view why) {
  for (const auto& env : envs_) env->seal();
  options_.failed(why);
}

}  // namespace seedbed::real
