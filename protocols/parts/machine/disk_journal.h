// DiskJournal: a journal on the server's own disk, in the write-ahead log of
// protocols/parts/storage.
//
//   auto journal = std::make_unique<DiskJournal>(env, 16 << 10);
#pragma once

#include <optional>
#include <string_view>

#include "protocols/parts/machine/journal.h"
#include "protocols/parts/storage/direct_wal.h"

namespace seedbed::journal {

// The directory of the log on a server's disk.
inline constexpr std::string_view kDirectory = "journal";

// The probes that recovery reaches. A protocol lists these names in ProtocolSpec::probes.
struct JournalProbes {
  ProbeName torn = "journal.torn_tail_recovered";
  ProbeName from_checkpoint = "journal.recovered_from_checkpoint";
};

struct DiskOptions {
  std::string_view directory = kDirectory;
  uint64_t segment_bytes = 16 << 10;
  std::optional<JournalProbes> probes = std::nullopt;
};

class DiskJournal final : public Journal {
 public:
  DiskJournal(Env& env, uint64_t segment_bytes, JournalProbes probes = JournalProbes())
      : DiskJournal(env, DiskOptions{.segment_bytes = segment_bytes, .probes = probes}) {}
  DiskJournal(Env& env, const DiskOptions& options)
      : env_(env),
        probes_(options.probes),
        wal_(env, {.directory = std::string(options.directory),
                   .segment_bytes = options.segment_bytes,
                   .preallocate = false}) {}

  Result<JournalContents> recover() override;
  Place append(std::vector<JournalRecord> records) override;
  Place append_one(uint8_t type, std::string_view bytes) override;
  void await(Place place) override { wal_.await(place); }
  bool checkpoint(Place place, std::string_view state) override {
    return wal_.checkpoint(place, state);
  }
  Place end() const override { return wal_.end(); }
  // The position through which the journal would survive a crash.
  Place durable() const { return wal_.durable(); }
  uint32_t life() const override { return number(env_.incarnation()); }
  // No other server can write to this disk, so there is nothing to confirm.
  void confirm() override {}

 private:
  Env& env_;
  std::optional<JournalProbes> probes_;
  storage::DirectWal wal_;
  storage::Batch batch_;  // empty between appends
};

}  // namespace seedbed::journal
