// ScanningClient: adds final reads to a protocol's client. The protocol's servers must serve Scan
// (final_reads.proto).
//
//   if (!options.final_reads()) return client;
//   return std::make_unique<final_reads::ScanningClient>(env, std::move(client));
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "protocols/parts/final_reads/final_reads.pb.h"
#include "sim/workload/final_reader.h"
#include "sim/world/env.h"

namespace seedbed::final_reads {

class ScanningClient final : public FinalReader {
 public:
  ScanningClient(Env& env, std::unique_ptr<Client> client)
      : env_(env), client_(std::move(client)) {}

  Response attempt(const Operation& what, uint64_t operation) override {
    return client_->attempt(what, operation);
  }
  bool retries_are_safe() const override { return client_->retries_are_safe(); }
  void ask_first(NodeId server, uint64_t operation) override {
    client_->ask_first(server, operation);
  }

  bool read_all(NodeId server, uint32_t round) override {
    Scan::Request request;
    request.set_round(round);
    return static_cast<bool>(env_.call<Scan>(server, std::move(request), kTimeout));
  }

 private:
  static constexpr Duration kTimeout = 500ms;

  Env& env_;
  std::unique_ptr<Client> client_;
};

}  // namespace seedbed::final_reads
