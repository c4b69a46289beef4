// RaftTarget: makes the key-value store of `raft` the target of a move. That store knows nothing of
// moves. So the target's part of the move is a row of its own, the marker, and each command is a
// transaction that expects the old marker and writes the new one together with the rows.
//
// A dual write leaves the marker as it is, and stores its version in a row beside the key's own.
// Those rows are deleted when the import ends.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/migration/rules.h"
#include "protocols/parts/mover/managed_store.h"
#include "protocols/raft/client/connection.h"
#include "protocols/raft/client/numbered_commands.h"

namespace seedbed::migration {

// Clients must not use this key, nor any that begins with the prefix.
inline constexpr std::string_view kMarkerKey = "__migration__";
inline constexpr std::string_view kVersionPrefix = "__migration__/";

struct Marker {
  movable::Ownership ownership = {};
  movable::Answers answers = {};  // the source's, to the last write of each client
};
// The marker in the row's value. A store without that row owns nothing.
Marker decode_marker(const std::optional<std::string>& value);

struct RaftTargetOptions {
  uint32_t page_rows = 4096;  // in one answer to a scan, at most
  bool dual_writes = false;
  Rules rules;
  Duration timeout = mover::kStoreTimeout;  // of one query or command
};

class RaftTarget final : public mover::ManagedStore {
 public:
  // `env` is that of the store's component.
  RaftTarget(Env& env, const std::vector<NodeId>& servers, const RaftTargetOptions& options);

  std::optional<movable::Report> send(const movable::Control& control) override;

 private:
  using Stored = std::optional<std::string>;  // the value of a row
  using Steps = std::vector<raft::Transaction::Step>;

  // All of these block, and return false or nothing if the store does not answer.
  std::optional<Stored> read_marker();
  std::optional<movable::Report> try_once(const movable::Control& control);
  std::optional<movable::Report> look_up(const std::string& key);
  // The steps that store those rows of a batch or dual write that are not out of date.
  std::optional<Steps> steps_to_store(const movable::Control& control);
  // Also returns false, and sets `has_conflict_`, if the marker is no longer `expected` or another
  // expectation in `steps` fails.
  bool commit(const Stored& expected, Steps steps);
  std::optional<movable::Report> digest(const Stored& stored);
  bool delete_rows(const Stored& stored, std::string_view prefix);
  // Calls `visit(rows)` for one page after the other, while it returns true. The pages have all
  // keys that begin with `prefix`, except the marker.
  template <class Visit>
  bool for_each_page(std::string_view prefix, Visit visit);

  Env& env_;
  RaftTargetOptions options_;
  raft::Connection queries_;
  raft::NumberedCommands commands_;
  bool has_conflict_ = false;
};

}  // namespace seedbed::migration
