#include "protocols/parts/storage/invariants_durable_log.h"

#include <algorithm>
#include <utility>

namespace seedbed::storage {
namespace {

// A mark is a copy of the reader: one for each batch would cost more than reading a few again.
constexpr uint64_t kBytesBetweenMarks = 512;

LogFiles files_of(const DurableImage& image, const FileNames& names) {
  LogFiles files;
  for (const auto& [path, id] : image.names()) {
    const std::string_view bytes = image.file(id).bytes();
    if (path == names.checkpoint()) files.checkpoint = bytes;
    if (const auto number = names.segment_number(path)) files.segments.emplace(*number, bytes);
  }
  return files;
}

}  // namespace

Found find_log(const DurableImage& image, const FileNames& names) {
  return find_log(files_of(image, names));
}

Found find_log_alone(const DurableImage& image, const FileNames& names) {
  LogFiles files = files_of(image, names);
  files.checkpoint.reset();
  return find_log(files);
}

void DurableLog::look(const DurableImage& image) {
  image_ = &image;
  if (!stands()) rescan();
}

// True if what has been read stands as it was, and nothing has come that would be read before it.
bool DurableLog::stands() const {
  if (parts_.empty()) return false;
  if (image_->names_changed() && !names_stand()) return false;
  const std::vector<uint64_t>& touched = image_->touched();
  return std::all_of(touched.begin(), touched.end(), [&](uint64_t file) { return stands(file); });
}

bool DurableLog::names_stand() const {
  const auto stands = [&](const Part& part) {
    const auto name = image_->names().find(names_.segment(part.number));
    return name != image_->names().end() && name->second == part.file;
  };
  return checkpoint_file() == checkpoint_file_ && std::all_of(parts_.begin(), parts_.end(), stands);
}

// Of a file that was read, or of any other.
bool DurableLog::stands(uint64_t file) const {
  if (file == checkpoint_file_) return !image_->file(file).changed();
  const auto part = std::find_if(parts_.rbegin(), parts_.rend(),
                                 [&](const Part& other) { return other.file == file; });
  return part == parts_.rend() || image_->file(file).unchanged() >= part->end;
}

uint64_t DurableLog::checkpoint_file() const {
  const auto name = image_->names().find(names_.checkpoint());
  return name == image_->names().end() ? 0 : name->second;
}

void DurableLog::rescan() {
  if (!parts_.empty()) ++rescans_;
  restart_ |= !parts_.empty() || checkpoint_file() != checkpoint_file_;
  const LogFiles files = files_of(*image_, names_);
  const auto checkpoint = files.checkpoint ? read_checkpoint(*files.checkpoint) : std::nullopt;
  const Lsn covered = checkpoint ? checkpoint->lsn : 0;
  checkpoint_ = checkpoint ? std::optional(covered) : std::nullopt;
  first_ = covered + 1;
  checkpoint_file_ = checkpoint_file();
  reader_ = LogReader();
  records_ = RecordReader();
  std::vector<Part> known = std::exchange(parts_, {});
  if (!enter(first_segment(files, covered))) return;
  for (Part& part : known) {
    if (part.number == parts_[0].number && part.file == parts_[0].file) skip_covered(part);
  }
}

// Batches that were found whole and in their chain still are, as long as no byte of them changes.
void DurableLog::skip_covered(Part& known) {
  const size_t unchanged = image_->file(known.file).unchanged();
  std::erase_if(known.marks, [&](const LogReader& mark) {
    return mark.end().lsn >= first_ || mark.end().offset > unchanged;
  });
  if (known.marks.empty()) return;
  reader_ = known.marks.back();
  parts_[0].end = reader_.end().offset;
  parts_[0].marks = {reader_};
}

bool DurableLog::enter(uint64_t number) {
  const size_t known = parts_.size() + (checkpoint_file_ != 0 ? 1 : 0);
  if (image_->names().size() == known) return false;  // there is no other file
  const auto name = image_->names().find(names_.segment(number));
  if (name == image_->names().end()) return false;
  if (!reader_.enter(number, image_->file(name->second).bytes())) return false;
  parts_.push_back({.number = number, .file = name->second, .end = reader_.end().offset});
  return true;
}

bool DurableLog::take_restart() { return std::exchange(restart_, false); }

std::optional<BatchView> DurableLog::next_batch() {
  do {
    Part& part = parts_.back();
    const auto batch = reader_.next(image_->file(part.file).bytes());
    part.end = reader_.end().offset;
    if (!batch) continue;
    const uint64_t marked = part.marks.empty() ? 0 : part.marks.back().end().offset;
    if (part.end - marked >= kBytesBetweenMarks) part.marks.push_back(reader_);
    return batch;
  } while (enter(reader_.end().segment + 1));
  return std::nullopt;
}

std::optional<RecordView> DurableLog::next() {
  while (!parts_.empty()) {
    while (const auto record = records_.next()) {
      if (record->lsn >= first_) return record;
    }
    const auto batch = next_batch();
    if (!batch) break;
    records_ = RecordReader(*batch);
  }
  return std::nullopt;
}

std::optional<CheckpointView> DurableLog::checkpoint() const {
  if (!checkpoint_) return std::nullopt;
  const std::string_view file = image_->file(checkpoint_file_).bytes();
  return CheckpointView{.lsn = *checkpoint_, .state = file.substr(kCheckpointHeaderSize)};
}

}  // namespace seedbed::storage
