#include "sim/os/supervisor/output_log.h"

#include <utility>

#include "sim/core/guard.h"
#include "sim/core/hash.h"
#include "sim/os/supervisor/data/host_copy.h"

namespace seedbed::guest {
namespace {

// These two bound the memory of a log. They limit how well a difference is described, not whether
// it is found.
constexpr size_t kMaxLoggedOutputs = 250'000;
constexpr size_t kMaxLoggedBytes = size_t{4} << 20;
// Each takes a descriptor of the supervisor.
constexpr size_t kMaxWatchedMappings = 128;

void close_watched_file(HostCopy* file) {
  const ChildDoor door;
  delete file;
}

}  // namespace

void OutputLog::add(Output output, std::string_view bytes) {
  digests_[output.kind] = mix(digests_[output.kind], output.hash);
  if (outputs_.size() == kMaxLoggedOutputs) return;
  output.size = bytes.size();
  output.start = std::exchange(total_bytes_, total_bytes_ + bytes.size());
  outputs_.push_back(std::move(output));
  bytes_ += bytes.substr(0, kMaxLoggedBytes - bytes_.size());
}

void OutputLog::add_unsupervised(const std::string& node, Duration time, std::string_view errors) {
  note_program(Doubt::kUnsupervised);
  if (errors.empty()) return;
  add({kPrinted, node, "stderr", time, quick_hash(errors)}, errors);
}

void OutputLog::watch_mapping(Output output, const std::string& host_path) {
  if (mapped_.size() == kMaxWatchedMappings ||
      std::ranges::count(mapped_, host_path, &MappedFile::host_path) > 0)
    return;
  output.is_mapping = true;
  std::shared_ptr<HostCopy> file(new HostCopy(HostCopy::for_reading(host_path)),
                                 close_watched_file);
  mapped_.push_back({std::move(output), host_path, std::move(file)});
}

void OutputLog::add_mapped_files() {
  for (MappedFile& mapped : std::exchange(mapped_, {})) {
    const Content content = mapped.file->load();
    uint64_t& hash = mapped.output.hash;
    for (const auto& [index, sector] : content.sectors())
      hash = quick_hash({sector->data(), sector->size()}, hash + index);
    add(std::move(mapped.output), {});
  }
}

void OutputLog::rewind(const Mark& mark) {
  digests_ = mark.digests;
  outputs_.resize(mark.outputs);
  total_bytes_ = mark.bytes;
  bytes_.resize(std::min(bytes_.size(), mark.bytes));
}

}  // namespace seedbed::guest
