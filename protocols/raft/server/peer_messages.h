// Sends and receives the core's messages between servers.
//
//   listen_to_peers(env, [&](PeerMessage&& received) { inbox.push(std::move(received)); });
//   raft.step(now, received.from, received.message());
//   env.send_sealed(envelope.to, sealer.seal(envelope.message));
#pragma once

#include "protocols/raft/core/messages.h"
#include "protocols/raft/server/convert.h"
#include "sim/world/env.h"

namespace seedbed::raft {

// A received message. It is queued in wire form, and converted when the core processes it.
struct PeerMessage {
  NodeId from{};
  SealedMessage sealed;
  Message (*convert)(const SealedMessage&) = nullptr;

  Message message() const { return convert(sealed); }
};

template <class WireMessage, class Take>
void listen_for(Env& env, Take take) {
  env.on_sealed<WireMessage>([take](NodeId from, const SealedMessage& sealed) {
    take(PeerMessage{from, sealed, [](const SealedMessage& one) -> Message {
                       return from_wire(*one.as<WireMessage>());
                     }});
  });
}

// `take(PeerMessage&&)` must not block.
template <class Take>
void listen_to_peers(Env& env, Take take) {
  listen_for<wire::RequestVote>(env, take);
  listen_for<wire::RequestVoteResponse>(env, take);
  listen_for<wire::AppendEntries>(env, take);
  listen_for<wire::AppendEntriesResponse>(env, take);
  listen_for<wire::InstallSnapshot>(env, take);
  listen_for<wire::InstallSnapshotResponse>(env, take);
  listen_for<wire::TimeoutNow>(env, take);
  listen_for<wire::ReadIndex>(env, take);
  listen_for<wire::ReadIndexResponse>(env, take);
}

// Seals a message only once if it goes to several servers in a row, as a leader's requests do.
class PeerSealer {
 public:
  // `message` must last until the next call.
  const SealedMessage& seal(const Message& message);

 private:
  const Message* last_ = nullptr;
  SealedMessage sealed_;
};

}  // namespace seedbed::raft
