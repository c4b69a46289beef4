// Invariant: a file's cached content is its durable content with its changes applied in order. A
// failed sync and a disk that breaks its promises leave it otherwise, until the next crash.
#include "sim/programs/disk/file_system.h"

#include <algorithm>
#include <set>

namespace seedbed::programs {
namespace {

using OperationKind = guest::FileOperation::Kind;

// The names under which the disk's own operations are measured.
std::string_view measured_kind(OperationKind kind) {
  switch (kind) {
    case OperationKind::kRead: return "read";
    case OperationKind::kSync:
    case OperationKind::kSyncAll: return "sync";
    case OperationKind::kRemove: return "remove";
    case OperationKind::kRename: return "rename";
    case OperationKind::kResize:
    case OperationKind::kReserve:
    case OperationKind::kAllocate: return "truncate";
    default: return "write";
  }
}

}  // namespace

FileSystem::FileSystem(Disk& disk, FileSystemOptions options)
    : DiskVolume(disk), options_(std::move(options)) {
  load(options_.image.get());
}

FileSystem::~FileSystem() { scheduler().cancel(*this); }

std::map<std::string, std::shared_ptr<guest::CachedFile>> FileSystem::cached_files() const {
  return {names_.begin(), names_.end()};
}

std::shared_ptr<guest::CachedFile> FileSystem::new_file() {
  auto file = std::make_shared<File>();
  file->number = ++files_made_;
  return file;
}

FileSystem::FilePtr FileSystem::make_durable_copy(const guest::CachedFile& file,
                                                  const std::string& path) {
  auto copy = std::make_shared<File>();
  static_cast<guest::CachedFile&>(*copy) = file;
  copy->number = ++files_made_;
  copy->needs_read = false;
  copy->durable = file.content;
  copy->reserved_end = copy->used = file.content.size();
  copy->path = path;
  return copy;
}

std::shared_ptr<guest::CachedFile> FileSystem::adopt(const std::string& path,
                                                     const guest::CachedFile& file) {
  adopted_.insert(path);
  used_at_most_ += file.content.size();
  return names_[path] = durable_names_[path] = unannounced_[path] = make_durable_copy(file, path);
}

Future<Nothing> FileSystem::perform(const std::shared_ptr<const guest::FileOperation>& operation) {
  for (const auto& [path, file] : std::exchange(unannounced_, {}))
    emit_durable(DurableChange::kLink, file->number, 0, path, {});
  const std::string_view kind = measured_kind(operation->kind);
  const auto* const file = static_cast<const File*>(operation->file.get());
  const std::string path = !operation->from.empty() ? operation->from
                           : !operation->to.empty() ? operation->to
                           : file != nullptr        ? file->path
                                                    : guest::kDataDirectory;
  return submit({.kind = kind,
                 .path = path,
                 .bytes = operation->bytes.size(),
                 .access = kind == "read"   ? Access::kRead
                           : kind == "sync" ? Access::kSync
                                            : Access::kChange},
                [this, operation](uint64_t number) { return execute(*operation, number); });
}

Status FileSystem::execute(const guest::FileOperation& request, uint64_t operation) {
  const FilePtr file = std::static_pointer_cast<File>(request.file);
  switch (request.kind) {
    case OperationKind::kRead: return read_into_cache(*file, operation);
    case OperationKind::kSyncAll: return sync_everything(operation, file != nullptr);
    case OperationKind::kSync:
      return S_ISDIR(file->mode) ? sync_directory(*file, operation) : sync_file(file, operation);
    case OperationKind::kCreate:
    case OperationKind::kLink:
    case OperationKind::kRemove:
    case OperationKind::kRename:
      return change_name(
          {.operation = operation, .from = request.from, .to = request.to, .file = file});
    default: return change_content(file, request, operation);
  }
}

Status FileSystem::change_content(const FilePtr& file, const guest::FileOperation& request,
                                  uint64_t operation) {
  if (change_fails(operation)) return Error::kIo;
  guest::Content& content = file->content;
  if (request.kind == OperationKind::kWrite) {
    const uint64_t end = request.offset + request.bytes.size();
    if (!reserve(*file, request.offset, end)) return Error::kNoSpace;
    record_write(file,
                 {.operation = operation,
                  .begin = request.offset,
                  .end = end,
                  .destination = destination_of_write(operation)},
                 [&] { content.write(request.offset, request.bytes); });
  } else if (request.kind == OperationKind::kZero) {
    const uint64_t end = std::min(request.offset + request.size, content.size());
    if (request.offset >= end) return {};
    record_write(file, {.operation = operation, .begin = request.offset, .end = end},
                 [&] { content.zero(request.offset, end); });
  } else if (request.kind == OperationKind::kResize) {
    file->reserved_end = std::min(file->reserved_end, request.size);
    file->used = std::min(file->used, request.size);
    record_resize(file, request.size, operation);
  } else {
    if (!reserve(*file, 0, request.size)) return Error::kNoSpace;
    if (request.kind == OperationKind::kAllocate)
      record_resize(file, std::max(request.size, content.size()), operation);
  }
  return {};
}

void FileSystem::store(const std::shared_ptr<guest::CachedFile>& file, uint64_t offset,
                       std::string_view bytes) {
  record_write(
      std::static_pointer_cast<File>(file),
      {.operation = take_operation_number(), .begin = offset, .end = offset + bytes.size()},
      [&] { file->content.write(offset, bytes); });
}

void FileSystem::record_write(const FilePtr& file, Change change,
                              const std::function<void()>& edit) {
  std::set<uint64_t> indexes;
  const auto note_sectors = [&](const guest::Content& content) {
    const auto end = content.sectors().lower_bound(guest::sectors_for(change.end));
    for (auto entry = content.sectors().lower_bound(change.begin / guest::kSectorBytes);
         entry != end; ++entry)
      indexes.insert(entry->first);
  };
  note_sectors(file->durable);
  note_sectors(file->content);
  change.size_before = file->content.size();
  edit();
  change.size_after = file->content.size();
  note_sectors(file->content);
  for (const uint64_t index : indexes)
    change.sectors.emplace_back(index, file->content.sector(index));
  record(file, std::move(change));
}

void FileSystem::record_resize(const FilePtr& file, uint64_t size, uint64_t operation) {
  const uint64_t before = file->content.size();
  if (size == before) return;
  file->content.resize(size);
  record(file, {.operation = operation, .size_before = before, .size_after = size});
}

void FileSystem::record(const FilePtr& file, Change change) {
  if (file->changes.empty()) {
    file->dirty_since = scheduler().now();
    dirty_[file->number] = file;
    schedule_write_back();
  }
  file->needs_read = false;
  file->changes.push_back(std::move(change));
}

bool FileSystem::reserve(File& file, uint64_t begin, uint64_t end) {
  if (end <= file.reserved_end) return true;
  if (refuses_growth()) return false;
  const uint64_t more = end - std::max(begin, file.reserved_end);
  if (used_at_most_ + more > options_.capacity_bytes) used_at_most_ = used_bytes();
  if (used_at_most_ + more > options_.capacity_bytes) return false;
  used_at_most_ += more;
  file.used += more;
  file.reserved_end = end;
  return true;
}

uint64_t FileSystem::used_bytes() const {
  std::set<uint64_t> counted;
  uint64_t bytes = 0;
  for (const auto& [path, file] : names_) {
    if (counted.insert(file->number).second) bytes += file->used;
  }
  return bytes;
}

guest::Storage::Space FileSystem::space() const {
  const uint64_t total = options_.capacity_bytes;
  return {.total_bytes = total,
          .free_bytes = is_full() ? 0 : total - std::min(used_bytes(), total)};
}

}  // namespace seedbed::programs
