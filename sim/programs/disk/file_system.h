// FileSystem: a journaling file system on a node's simulated disk, which holds the data directory.
// It lives as long as the disk. docs/reference/data_directory.md describes what it promises.
//
// Each file has a cached content, a durable one, and the list of changes between them. The names
// have a cached state, a durable one, and a journal between them.
// The disk decides what fails, and what survives a crash.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/os/supervisor/data/storage.h"
#include "sim/programs/disk/crash_rules.h"
#include "sim/programs/disk/loss_log.h"
#include "sim/programs/disk/overtaking_change.h"
#include "sim/world/disk_volume.h"
#include "sim/world/sim_disk.h"

namespace seedbed::programs {

struct FileSystemOptions {
  guest::FileSystemType type = guest::FileSystemType::kUnnamed;
  uint64_t capacity_bytes = uint64_t{4} << 30;
  // A sync of a file also makes its name durable. POSIX does not promise that, but ext4 does it.
  bool file_sync_saves_name = false;
  // What a new or wiped disk holds; null: an empty data directory.
  std::shared_ptr<const guest::DataImage> image;
  bool torn_sectors = false;   // a crash can tear a write within a sector
  uint32_t evict_percent = 0;  // of the syncs, those that an eviction follows
};

class FileSystem final : public DiskVolume, public guest::Storage, private Action {
 public:
  // As in Linux: the journal is committed, and old dirty files are written back, this often.
  static constexpr Duration kWriteBackPeriod = std::chrono::seconds(5);
  // A file is written back once it has been dirty for this long.
  static constexpr Duration kDirtyExpiry = std::chrono::seconds(30);

  FileSystem(Disk& disk, NodeId owner, FileSystemOptions options);
  ~FileSystem() override;

  // Queues the operation on the disk. It fails with kIo or kNoSpace, and then changes nothing in
  // the page cache. A change does not wait for syncs, but only one may be in flight.
  Future<Nothing> perform(const std::shared_ptr<const guest::FileOperation>& operation);
  // The node's programs have ended, so the operations in flight never complete.
  void abandon_operations();
  // Returns true, once, if an eviction is to follow the last sync.
  bool take_eviction() { return std::exchange(is_eviction_due_, false); }
  // Drops the pages of the file that have no unsynced change. The disk serves their next read.
  static void evict(guest::CachedFile& cached);

  // A program is about to send data to that node. It changes nothing about the run, and serves the
  // log of losses and guest::DiskCallers.
  void note_answer(const std::string& to);

  // A first start lasts from a new or wiped disk until end_first_start(). After this call, a crash
  // during one brings back the initial files. If other nodes may know what the node has stored,
  // that crash loses nothing instead. Returns true, once, for each such return and each wipe.
  bool protect_first_starts();
  bool is_in_first_start() const { return protects_first_starts_ && start_ != Start::kOver; }
  // The node has sent data to another.
  void note_contact();
  // Makes everything durable, at once.
  void end_first_start();

  std::map<std::string, std::shared_ptr<guest::CachedFile>> cached_files() const override;
  std::shared_ptr<guest::CachedFile> new_file() override;
  std::shared_ptr<guest::CachedFile> adopt(const std::string& path,
                                           const guest::CachedFile& file) override;
  const std::set<std::string>& adopted_paths() const override { return adopted_; }
  bool store(const std::shared_ptr<guest::CachedFile>& file, uint64_t offset,
             std::string_view bytes) override;
  Space space() const override;
  uint64_t capacity_bytes() const override { return options_.capacity_bytes; }
  guest::FileSystemType type() const override { return options_.type; }

  void crash() override;
  void rot(uint64_t bits, uint64_t sectors) override;
  void remember(uint32_t image) override;
  void restore(uint32_t image) override;
  void wipe() override;
  void rot_files(std::string_view files, uint64_t bits, uint64_t sectors) override;
  void worsen_files(uint32_t fault, std::string_view files, const DiskTrouble& more) override;
  bool ease_files(uint32_t fault) override;
  std::string complaint_about(std::string_view files, bool needs_durable_data) const override;

 private:
  static constexpr uint64_t kAllOperations = ~uint64_t{0};

  using Range = guest::RangeSet::Range;
  // A write to the bytes [begin, end), or a new size if that range is empty.
  struct Change {
    uint64_t operation = 0;
    uint64_t begin = 0;
    uint64_t end = 0;
    uint64_t size_before = 0;
    uint64_t size_after = 0;
    // The whole sectors after the write, because a disk writes nothing smaller. Those that were
    // and stay zeros are left out.
    std::vector<std::pair<uint64_t, guest::Sector>> sectors;
    Destination destination = Destination::kHome;
    bool allocates = false;    // a write that needed a new block
    std::string victims = {};  // the pattern of the files that it may hit elsewhere; empty: all
    Time made = {};

    bool is_write() const { return begin < end; }
    bool appends() const { return is_write() && size_after > size_before; }
  };
  struct File : guest::CachedFile {
    guest::Content durable;
    std::vector<Change> changes;
    Time dirty_since{};
    uint64_t reserved_end = 0;      // while the fault disk_full lasts, no write gets past this
    std::string path;               // its latest name, for events
    uint64_t last_name_change = 0;  // the operation that last changed its name, or an entry in it
    uint64_t creation = 0;          // the operation that gave it its first name
    uint64_t last_resize = 0;       // the operation that last set its size
    uint64_t saved_on_ext4 = 0;     // ext4 would have flushed it up to this operation
    bool was_emptied = false;       // one of its changes is a truncation to nothing
  };
  using FilePtr = std::shared_ptr<File>;
  using Names = std::map<std::string, FilePtr>;
  // Without `from` it adds a name, and without `to` it removes one.
  struct NameChange {
    uint64_t operation = 0;
    std::string from;
    std::string to;
    FilePtr file;
    std::set<uint64_t> directories;  // the numbers of those whose entries change
    bool replaces = false;           // `to` named another file
    bool is_synced = false;          // it is durable as soon as its directory has a durable name
    Time made = {};
  };
  struct Place {
    FilePtr file;
    uint64_t sector = 0;
  };
  struct Remembered {
    guest::DataImage files;
    std::set<std::string> adopted;
  };
  struct AimedTrouble {
    std::string files;
    DiskTrouble trouble;
    bool has_met_file = false;
  };
  enum class Start { kUnseen, kSeen, kOver };  // of the first start: seen by other nodes
  using KeepsSector = std::function<bool(uint64_t index)>;

  // --- file_system.cc: operations, in the page cache ---
  Status execute(const guest::FileOperation& request, uint64_t operation);
  Status change_content(const FilePtr& file, const guest::FileOperation& request,
                        uint64_t operation);
  Status write(const FilePtr& file, const guest::FileOperation& request, uint64_t operation);
  // Records what `edit` does to the bytes that `change` names.
  void record_write(const FilePtr& file, Change change, const std::function<void()>& edit);
  void record_resize(const FilePtr& file, uint64_t size, uint64_t operation);
  void record(const FilePtr& file, Change change);
  FilePtr make_durable_copy(const guest::CachedFile& file, const std::string& path);

  // --- space.cc: blocks ---
  // The blocks that `bytes` touch.
  static Range blocks_of(Range bytes);
  // The offset up to which the capacity has room for those bytes of the file.
  uint64_t end_within_capacity(const File& file, Range bytes);
  // The same, but the fault disk_full counts too.
  uint64_t end_of_room(const File& file, Range bytes);
  // Returns true if the bytes needed a new block.
  bool allocate(File& file, Range bytes);
  static void free_past(File& file, uint64_t size);
  uint64_t used_blocks() const;

  // --- journal.cc: names ---
  Status change_name(NameChange change);
  // Returns the names that have moved or appeared.
  static Names apply(const NameChange& change, Names& names, std::vector<std::string>& removed);
  // Makes the journal durable up to that operation.
  void commit_journal(uint64_t last_operation);
  Status sync_directory(const File& directory, uint64_t operation);
  void commit_name(const NameChange& change);
  // Without ordered names: commits the directory's changes, and those that they build on.
  void commit_entries(const File& directory, uint64_t last_operation);
  // Empties the journal at a crash. Returns the operation of the first change that is lost.
  uint64_t survive_names(LossLog& losses);

  // --- write_back.cc: how contents become durable ---
  Status sync_file(const FilePtr& file, const guest::FileOperation& request, uint64_t operation);
  Status sync_everything(uint64_t operation, bool can_fail);
  // The operation up to which that sync commits the journal of ext4 or XFS.
  static uint64_t commit_point(const File& file, const guest::FileOperation& request,
                               uint64_t operation);
  // Saves the changes up to that operation. `failure` has the bits of a failed sync, which drops
  // some of the writes.
  void write_back(const FilePtr& file, uint64_t last_operation,
                  std::optional<uint64_t> failure = std::nullopt);
  // The same for the blocks of `bytes`, and for the sizes that were set.
  void write_back_range(const FilePtr& file, Range bytes, uint64_t last_operation,
                        std::optional<uint64_t> failure = std::nullopt);
  void write_sectors(File& file, const Change& change, uint64_t size,
                     std::optional<uint64_t> failure);
  std::vector<FilePtr> dirty_files() const;
  void save_everything();
  void make_durable(File& file, const Change& change, uint64_t size, const KeepsSector& keeps);
  // Emits the bytes in which the durable content, from sector `first` on, differs from `before`.
  // Returns the offset at which they end.
  uint64_t emit_difference(const File& file, uint64_t first, std::string_view before);
  void survive_crash(File& file, uint64_t first_lost_name, LossLog& losses);
  // Returns true if all of the write has survived.
  bool survive_write(File& file, const Change& change, bool may_grow);
  // Saves the beginning of the first sector of `change` that the disk lacks.
  void tear_sector(File& file, const Change& change, bool may_grow, uint64_t bits);
  void schedule_write_back();
  void fire() override;

  // --- eviction.cc ---
  void draw_eviction(uint64_t operation);

  // --- damage.cc: a disk that breaks its promises ---
  // A sector with data, of any file that has a durable name which matches `files`, if given.
  std::optional<Place> draw_place(uint64_t bits, std::string_view files = {}) const;
  // The sum of the troubles that are aimed at `file`. Its pattern is that of one which misdirects
  // writes, if any.
  AimedTrouble trouble_of(const File& file);
  void overwrite_durable(const Place& place, guest::Sector sector);
  void misplace(const Change& change);
  Status read_into_cache(File& file, uint64_t operation);
  // Replaces everything. The node must be down.
  void load(const guest::DataImage* image);

  FileSystemOptions options_;
  CrashRules rules_;
  NodeId owner_;
  std::optional<LossLog::Answer> last_answer_;
  int syncs_in_flight_ = 0;
  bool is_eviction_due_ = false;
  OvertakingChange overtaking_;
  uint64_t last_change_ = 0;        // the operation that last changed a name or set a size
  Time committed_at_{};             // when the journal was last committed in the background
  uint64_t sizes_committed_ = 0;    // the operation up to which the journal has saved sizes
  uint64_t committed_on_ext4_ = 0;  // the operation up to which ext4's journal would be durable
  // The files that may have blocks but no name, by number.
  std::map<uint64_t, std::weak_ptr<File>> orphans_;
  Names names_;
  Names durable_names_;
  std::deque<NameChange> journal_;
  std::map<uint64_t, FilePtr> dirty_;  // the files that have changes, by number
  uint64_t files_made_ = 0;
  uint64_t used_at_most_ = 0;  // an upper bound of used_blocks(), which takes long
  std::map<uint32_t, Remembered> images_;
  std::map<uint32_t, AimedTrouble> aimed_;  // by the ids of their faults
  bool protects_first_starts_ = false;
  Start start_ = Start::kUnseen;
  bool was_wiped_ = false;
  std::set<std::string> adopted_;
  Names unannounced_;  // adopted while a program ran, when no event may be emitted
};

}  // namespace seedbed::programs
