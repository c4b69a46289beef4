// RaftTarget: makes the key-value store of `raft` the target of a move. That store knows nothing of
// moves. So the target's part of the move is a row of its own, the marker, and each command is a
// transaction that expects the old marker and writes the new one together with the rows.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/parts/mover/managed_store.h"
#include "protocols/raft/client/connection.h"
#include "protocols/raft/client/numbered_commands.h"

namespace seedbed::migration {

// Clients must not use this key.
inline constexpr std::string_view kMarkerKey = "__migration__";

struct Marker {
  movable::Ownership ownership = {};
  movable::Answers answers = {};  // the source's, to the last write of each client
};
// The marker in the row's value. A store without that row owns nothing.
Marker decode_marker(const std::optional<std::string>& value);

class RaftTarget final : public mover::ManagedStore {
 public:
  // `env` is that of the store's component.
  RaftTarget(Env& env, const std::vector<NodeId>& servers);

  std::optional<movable::Report> send(const movable::Control& control) override;

 private:
  using Stored = std::optional<std::string>;  // the marker's row
  using Steps = std::vector<raft::Transaction::Step>;

  // All of these block, and return false or nothing if the store does not answer.
  std::optional<Stored> read_marker();
  // Also returns false if the marker is no longer `expected`.
  bool commit(const Stored& expected, Steps steps);
  std::optional<movable::Report> digest(const Stored& stored);
  bool delete_rows(const Stored& stored);
  // Calls `visit(rows)` for one page of the moving rows after the other, while it returns true.
  template <class Visit>
  bool for_each_page(const movable::Ranges& ranges, Visit visit);

  Env& env_;
  raft::Connection queries_;
  raft::NumberedCommands commands_;
};

}  // namespace seedbed::migration
