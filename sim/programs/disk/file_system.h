// FileSystem: a journaling file system on a node's simulated disk, which holds the data directory.
// It lives as long as the disk. docs/reference/data_directory.md describes what it promises.
//
// Each file has a cached content, a durable one, and the list of changes between them. The names
// have a cached state, a durable one, and a journal between them, which becomes durable in order.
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

#include "sim/guest/data/storage.h"
#include "sim/world/disk_volume.h"

namespace seedbed::programs {

struct FileSystemOptions {
  uint64_t capacity_bytes = uint64_t{4} << 30;
  // A sync of a file also makes its name durable. POSIX does not promise that, but ext4 does it.
  bool file_sync_saves_name = false;
  // What a new or wiped disk holds; null: an empty data directory.
  std::shared_ptr<const guest::DataImage> image;
};

class FileSystem final : public DiskVolume, public guest::Storage, private Action {
 public:
  // As in Linux: the journal is committed, and old dirty files are written back, this often.
  static constexpr Duration kWriteBackPeriod = std::chrono::seconds(5);
  // A file is written back once it has been dirty for this long.
  static constexpr Duration kDirtyExpiry = std::chrono::seconds(30);

  FileSystem(Disk& disk, FileSystemOptions options);
  ~FileSystem() override;

  // Queues the operation on the disk. It fails with kIo or kNoSpace, and then changes nothing in
  // the page cache.
  Future<Nothing> perform(const std::shared_ptr<const guest::FileOperation>& operation);

  std::map<std::string, std::shared_ptr<guest::CachedFile>> cached_files() const override;
  std::shared_ptr<guest::CachedFile> new_file() override;
  std::shared_ptr<guest::CachedFile> adopt(const std::string& path,
                                           const guest::CachedFile& file) override;
  const std::set<std::string>& adopted_paths() const override { return adopted_; }
  void store(const std::shared_ptr<guest::CachedFile>& file, uint64_t offset,
             std::string_view bytes) override;
  Space space() const override;

  void crash() override;
  void rot(uint64_t bits, uint64_t sectors) override;
  void remember(uint32_t image) override;
  void restore(uint32_t image) override;
  void wipe() override;

 private:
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
  };
  struct File : guest::CachedFile {
    guest::Content durable;
    std::vector<Change> changes;
    Time dirty_since{};
    uint64_t reserved_end = 0;      // a write that ends here or before needs no new space
    uint64_t used = 0;              // bytes of the disk
    std::string path;               // its latest name, for events
    uint64_t last_name_change = 0;  // the operation that last changed its name, or an entry in it
  };
  using FilePtr = std::shared_ptr<File>;
  using Names = std::map<std::string, FilePtr>;
  // Without `from` it adds a name, and without `to` it removes one.
  struct NameChange {
    uint64_t operation = 0;
    std::string from;
    std::string to;
    FilePtr file;
  };
  struct Place {
    FilePtr file;
    uint64_t sector = 0;
  };
  struct Remembered {
    guest::DataImage files;
    std::set<std::string> adopted;
  };
  using KeepsSector = std::function<bool(uint64_t index)>;

  // --- file_system.cc: operations, in the page cache ---
  Status execute(const guest::FileOperation& request, uint64_t operation);
  Status change_content(const FilePtr& file, const guest::FileOperation& request,
                        uint64_t operation);
  // Records what `edit` does to the bytes that `change` names.
  void record_write(const FilePtr& file, Change change, const std::function<void()>& edit);
  void record_resize(const FilePtr& file, uint64_t size, uint64_t operation);
  void record(const FilePtr& file, Change change);
  // Makes room for the bytes [begin, end) of the file. Returns false if the disk is full.
  bool reserve(File& file, uint64_t begin, uint64_t end);
  uint64_t used_bytes() const;
  FilePtr make_durable_copy(const guest::CachedFile& file, const std::string& path);

  // --- journal.cc: names ---
  Status change_name(NameChange change);
  // Returns the names that have moved or appeared.
  static Names apply(const NameChange& change, Names& names, std::vector<std::string>& removed);
  // Makes the journal durable up to that operation.
  void commit_journal(uint64_t last_operation);
  Status sync_directory(const File& directory, uint64_t operation);

  // --- write_back.cc: how contents become durable ---
  Status sync_file(const FilePtr& file, uint64_t operation);
  Status sync_everything(uint64_t operation, bool can_fail);
  // `failure` has the bits of a failed sync, which drops some of the writes.
  void write_back(const FilePtr& file, std::optional<uint64_t> failure = std::nullopt);
  void make_durable(File& file, const Change& change, uint64_t size, const KeepsSector& keeps);
  // Emits the bytes in which the durable content, from sector `first` on, differs from `before`.
  // Returns the offset at which they end.
  uint64_t emit_difference(const File& file, uint64_t first, std::string_view before);
  void survive_crash(File& file);
  // Returns true if the durable size is now the one after the write.
  bool survive_write(File& file, const Change& change, bool may_grow);
  void schedule_write_back();
  void fire() override;

  // --- damage.cc: a disk that breaks its promises ---
  // A sector with data, of any file that has a durable name.
  std::optional<Place> draw_place(uint64_t bits) const;
  void overwrite_durable(const Place& place, guest::Sector sector);
  void misplace(const Change& change);
  Status read_into_cache(File& file, uint64_t operation);
  // Replaces everything. The node must be down.
  void load(const guest::DataImage* image);

  FileSystemOptions options_;
  Names names_;
  Names durable_names_;
  std::deque<NameChange> journal_;
  std::map<uint64_t, FilePtr> dirty_;  // the files that have changes, by number
  uint64_t files_made_ = 0;
  uint64_t used_at_most_ = 0;  // an upper bound of used_bytes(), which takes long
  std::map<uint32_t, Remembered> images_;
  std::set<std::string> adopted_;
  Names unannounced_;  // adopted while a program ran, when no event may be emitted
};

}  // namespace seedbed::programs
