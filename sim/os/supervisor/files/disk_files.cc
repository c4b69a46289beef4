// The files on a node's simulated disk. Each change is an operation of the disk, for which the
// thread waits.
#include <fcntl.h>

#include <algorithm>
#include <utility>

#include "sim/os/supervisor/data/data_directory.h"
#include "sim/os/supervisor/files/disk_work.h"
#include "sim/os/supervisor/files/file_system.h"

namespace seedbed::guest {
namespace {

using DataKind = FileOperation::Kind;

constexpr int64_t kXfsMagic = 0x58465342;

DataDirectory& data_of(const Call& call) { return *call.kernel.options.data; }

class DiskHandle final : public FileHandle {
 public:
  explicit DiskHandle(std::shared_ptr<Inode> inode)
      : inode_(std::move(inode)),
        file_(inode_->cached),
        seen_errors_(std::make_shared<uint64_t>(file_->sync_errors)) {
    ++file_->open_files;
  }
  ~DiskHandle() override { --file_->open_files; }
  DiskHandle(const DiskHandle&) = delete;
  DiskHandle& operator=(const DiskHandle&) = delete;

  uint64_t size() const override { return file_->content.size(); }
  bool is_cached(ByteRange range) const override {
    return !file_->unread.overlaps({range.offset, range.offset + std::min(range.size, size())});
  }

  Outcome load(const Call& call, ByteRange /*range*/) override {
    return use_disk(call, {{.kind = DataKind::kRead, .file = file_}}, [] { return kRestartCall; });
  }

  std::string read(const Call& call, ByteRange range) override {
    return data_of(call).read(*inode_, range.offset, range.size);
  }

  Outcome write(const Call& call, FileWrite&& write, const FinishWrite& finish) override {
    const uint64_t count = write.bytes.size();
    if (write.is_at_once)
      return data_of(call).store(*inode_, write.offset, write.bytes)
                 ? finish(std::ssize(write.bytes))
                 : -ENOSPC;
    const auto written = std::make_shared<uint64_t>();
    std::vector<FileOperation> operations;
    operations.push_back({.kind = DataKind::kWrite,
                          .file = file_,
                          .offset = write.offset,
                          .bytes = std::move(write.bytes),
                          .written = written});
    if (write.sync != SyncKind::kNone)
      operations.push_back(sync_operation(write.sync, {write.offset, count}));
    return use_disk(
        call, std::move(operations), [=] { return finish(static_cast<int64_t>(*written)); }, this);
  }

  Outcome resize(const Call& call, uint64_t size, const Finish& finish) override {
    return use_disk(call, {{.kind = DataKind::kResize, .file = file_, .size = size}}, finish);
  }

  Outcome allocate(const Call& call, int mode, ByteRange range, const Finish& finish) override {
    std::vector<FileOperation> operations;
    if ((mode & FALLOC_FL_PUNCH_HOLE) == 0) {
      const bool keeps_size = (mode & FALLOC_FL_KEEP_SIZE) != 0;
      operations.push_back({.kind = keeps_size ? DataKind::kReserve : DataKind::kAllocate,
                            .file = file_,
                            .offset = range.offset,
                            .size = range.size});
    }
    if ((mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) != 0) {
      operations.push_back(
          {.kind = (mode & FALLOC_FL_PUNCH_HOLE) != 0 ? DataKind::kPunch : DataKind::kZero,
           .file = file_,
           .offset = range.offset,
           .size = range.size});
    }
    return use_disk(call, std::move(operations), finish);
  }

  Outcome sync(const Call& call, SyncKind kind) override {
    if (kind == SyncKind::kFileSystem) {
      data_of(call).collect_stores();
      return use_disk(call, {{.kind = DataKind::kSyncAll, .file = file_}});
    }
    collect_stores_for_sync(call, *inode_);
    return use_disk(call, {sync_operation(kind, {})});
  }

  std::string path_to_map(const Call& call, bool is_writable) override {
    data_of(call).copy_to_host(*inode_, is_writable);
    if (is_writable) file_->seen_by_mapping = seen_errors_;
    return inode_->content;
  }

 private:
  FileOperation sync_operation(SyncKind kind, ByteRange range) const {
    return {.kind = DataKind::kSync,
            .file = file_,
            .offset = range.offset,
            .size = range.size,
            .is_data_only = kind == SyncKind::kData,
            .seen_errors = seen_errors_};
  }

  std::shared_ptr<Inode> inode_;
  std::shared_ptr<CachedFile> file_;
  SeenSyncErrors seen_errors_;
};

std::shared_ptr<CachedFile> new_cached_file(const Call& call, const NewFile& wanted) {
  std::shared_ptr<CachedFile> file = data_of(call).storage().new_file();
  file->mode = wanted.mode;
  file->attributes = wanted.attributes;
  return file;
}

class DiskFiles final : public FileSystem {
 public:
  FileSystemStatus status(const Call& call) const override {
    const Storage::Space space = data_of(call).storage().space();
    FileSystemStatus status{.total_bytes = space.total_bytes, .free_bytes = space.free_bytes};
    if (data_of(call).storage().type() == FileSystemType::kXfs) status.type = kXfsMagic;
    return status;
  }

  StoredFile measure(const Call& /*call*/, const Location& file) const override {
    const CachedFile& cached = *file.inode->cached;
    return {.size = cached.content.size(),
            .allocated_bytes = cached.blocks.count() * kDiskBlockBytes};
  }

  std::shared_ptr<FileHandle> open(const Call& /*call*/, const Location& file,
                                   int /*flags*/) const override {
    return std::make_shared<DiskHandle>(file.inode);
  }

  Outcome create(const Call& call, const Location& absent, const NewFile& wanted,
                 const Finish& finish) const override {
    const std::shared_ptr<CachedFile> file = new_cached_file(call, wanted);
    file->target = absent.target;
    return use_disk(
        call,
        {{.kind = DataKind::kCreate, .file = file, .to = call.files().path_on_disk(absent.path)}},
        finish);
  }

  std::shared_ptr<Inode> create_unnamed(const Call& call, const NewFile& wanted) const override {
    return data_of(call).inode_of(new_cached_file(call, wanted));
  }

  Outcome link(const Call& call, const Location& file, const Location& absent,
               const Finish& finish) const override {
    return use_disk(call,
                    {{.kind = DataKind::kLink,
                      .file = file.inode->cached,
                      .to = call.files().path_on_disk(absent.path)}},
                    finish);
  }

  Outcome remove(const Call& call, const Location& file, const Finish& finish) const override {
    return use_disk(call,
                    {{.kind = DataKind::kRemove,
                      .file = file.inode->cached,
                      .from = call.files().path_on_disk(file.path)}},
                    finish);
  }

  Outcome rename(const Call& call, const Location& from, const Location& to,
                 const Finish& finish) const override {
    return use_disk(call,
                    {{.kind = DataKind::kRename,
                      .file = from.inode->cached,
                      .from = call.files().path_on_disk(from.path),
                      .to = call.files().path_on_disk(to.path)}},
                    finish);
  }
};

}  // namespace

const FileSystem& disk_files() {
  static const DiskFiles system;
  return system;
}

}  // namespace seedbed::guest
