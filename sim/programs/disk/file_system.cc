// Invariant: a file's cached content is its durable content with its changes applied in order. A
// failed sync and a disk that breaks its promises leave it otherwise, until a crash or an eviction.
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

FileSystem::FileSystem(Disk& disk, NodeId owner, FileSystemOptions options)
    : DiskVolume(disk),
      options_(std::move(options)),
      rules_(crash_rules_of(options_.type)),
      owner_(owner),
      overtaking_(scheduler(), owner) {
  load(options_.image.get());
}

FileSystem::~FileSystem() { scheduler().cancel(*this); }

std::map<std::string, std::shared_ptr<guest::CachedFile>> FileSystem::cached_files() const {
  return {names_.begin(), names_.end()};
}

std::shared_ptr<guest::CachedFile> FileSystem::new_file() {
  auto file = std::make_shared<File>();
  file->number = ++files_made_;
  orphans_[file->number] = file;
  return file;
}

FileSystem::FilePtr FileSystem::make_durable_copy(const guest::CachedFile& file,
                                                  const std::string& path) {
  auto copy = std::make_shared<File>();
  static_cast<guest::CachedFile&>(*copy) = file;
  copy->number = ++files_made_;
  copy->unread = copy->blocks = {};
  copy->open_files = 0;
  copy->durable = file.content;
  allocate(*copy, {0, file.content.size()});
  copy->path = path;
  return copy;
}

std::shared_ptr<guest::CachedFile> FileSystem::adopt(const std::string& path,
                                                     const guest::CachedFile& file) {
  adopted_.insert(path);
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
  const uint64_t bytes = operation->bytes.size();
  const Access access = kind == "read"   ? Access::kRead
                        : kind == "sync" ? Access::kSync
                                         : Access::kChange;
  const auto effect = [this, operation](uint64_t number) {
    if (operation->is_sync()) {
      --syncs_in_flight_;
      draw_eviction(number);
    }
    return execute(*operation, number);
  };
  if (access == Access::kChange && syncs_in_flight_ > 0 && !is_stalled()) {
    return overtaking_.submit({.number = take_operation_number(),
                               .kind = kind,
                               .path = path,
                               .bytes = bytes,
                               .effect = effect});
  }
  if (operation->is_sync()) ++syncs_in_flight_;
  return submit({.kind = kind, .path = path, .bytes = bytes, .access = access}, effect);
}

void FileSystem::abandon_operations() {
  syncs_in_flight_ = 0;
  overtaking_.abandon();
}

Status FileSystem::execute(const guest::FileOperation& request, uint64_t operation) {
  const FilePtr file = std::static_pointer_cast<File>(request.file);
  switch (request.kind) {
    case OperationKind::kRead: return read_into_cache(*file, operation);
    case OperationKind::kSyncAll: return sync_everything(operation, file != nullptr);
    case OperationKind::kSync:
      return S_ISDIR(file->mode) ? sync_directory(*file, operation)
                                 : sync_file(file, request, operation);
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
  if (request.kind == OperationKind::kWrite) return write(file, request, operation);
  const Range bytes{request.offset, request.offset + request.size};
  if (request.kind == OperationKind::kPunch)
    file->blocks.remove({blocks_of({0, bytes.begin}).end, bytes.end / guest::kDiskBlockBytes});
  if (request.kind == OperationKind::kZero || request.kind == OperationKind::kPunch) {
    const uint64_t end = std::min(bytes.end, content.size());
    if (request.offset >= end) return {};
    record_write(file, {.operation = operation, .begin = request.offset, .end = end},
                 [&] { content.zero(request.offset, end); });
  } else if (request.kind == OperationKind::kResize) {
    if (request.size <= content.size()) free_past(*file, request.size);
    record_resize(file, request.size, operation);
  } else {
    if (end_of_room(*file, bytes) < bytes.end) return Error::kNoSpace;
    allocate(*file, bytes);
    if (request.kind == OperationKind::kAllocate)
      record_resize(file, std::max(bytes.end, content.size()), operation);
  }
  return {};
}

Status FileSystem::write(const FilePtr& file, const guest::FileOperation& request,
                         uint64_t operation) {
  const uint64_t begin = request.offset;
  const uint64_t end = end_of_room(*file, {begin, begin + request.bytes.size()});
  if (end <= begin) return Error::kNoSpace;
  *request.written = end - begin;
  const AimedTrouble aimed = trouble_of(*file);
  record_write(
      file,
      {.operation = operation,
       .begin = begin,
       .end = end,
       .destination = destination_of_write(operation, aimed.trouble),
       .allocates = allocate(*file, {begin, end}),
       .victims = aimed.files},
      [&] { file->content.write(begin, std::string_view(request.bytes).substr(0, end - begin)); });
  return {};
}

// The fault disk_full does not apply, because the store may have preceded it.
bool FileSystem::store(const std::shared_ptr<guest::CachedFile>& cached, uint64_t offset,
                       std::string_view bytes) {
  const FilePtr file = std::static_pointer_cast<File>(cached);
  const uint64_t end = offset + bytes.size();
  if (end_within_capacity(*file, {offset, end}) < end) return false;
  record_write(file,
               {.operation = take_operation_number(),
                .begin = offset,
                .end = end,
                .allocates = allocate(*file, {offset, end})},
               [&] { file->content.write(offset, bytes); });
  return true;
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
  file->unread.remove({change.begin, change.end});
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
  file->unread.remove({.begin = size});
  file->last_resize = last_change_ = operation;
  file->was_emptied |= size == 0;
}

void FileSystem::record(const FilePtr& file, Change change) {
  if (file->changes.empty()) {
    file->dirty_since = scheduler().now();
    file->was_emptied = false;
    dirty_[file->number] = file;
    schedule_write_back();
  }
  change.made = scheduler().now();
  file->changes.push_back(std::move(change));
}

}  // namespace seedbed::programs
