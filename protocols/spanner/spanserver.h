// Spanserver: the process on a node (section 2.1). It runs the node's time master, if it has one,
// its TrueTime daemon, and its replicas.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "protocols/parts/ranges/host.h"
#include "protocols/spanner/replica.h"

namespace seedbed::spanner {

struct SpanserverOptions {
  ranges::Layout layout;
  TrueTimeOptions time;
  std::optional<Duration> master_lie;  // set on a time master; zero on an honest one
  ReplicaOptions replica;              // without the members of the group
};

class Spanserver final : public Process {
 public:
  Spanserver(Env& env, SpanserverOptions options)
      : env_(env),
        options_(std::move(options)),
        tt_(env, options_.time, options_.replica.rules),
        router_(env, options_.layout),
        host_(env, options_.layout,
              [this](Env& own, const ranges::Descriptor& range, std::string_view /*state*/) {
                ReplicaOptions replica = options_.replica;
                replica.group.config.voters = options_.layout.members_of(range.id);
                return std::make_unique<Replica>(own, range.id, std::move(replica), tt_, router_);
              }) {}

  void start() override {
    if (options_.master_lie) serve_time(env_, *options_.master_lie);
    tt_.start();
    host_.start_first_ranges();
  }

 private:
  Env& env_;
  SpanserverOptions options_;
  TrueTime tt_;
  ranges::Router router_;
  ranges::Host host_;
};

}  // namespace seedbed::spanner
