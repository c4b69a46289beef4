// write_bundle() of bundle.h.
#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>

#include "sim/core/check.h"
#include "sim/os/image/bundle.h"
#include "sim/os/image/bundle.pb.h"
#include "sim/os/image/cache.h"
#include "sim/os/image/streams.h"

namespace seedbed::container {
namespace {

using ByteSink = std::function<void(std::string_view bytes)>;

// Writes with libarchive.
class ArchiveWriter {
 public:
  enum class Format { kTar, kZstd };  // the latter has one entry

  ArchiveWriter(Format format, ByteSink sink)
      : sink_(std::move(sink)), writer_(archive_write_new(), archive_write_free) {
    archive* const writer = writer_.get();
    if (format == Format::kTar) {
      require(archive_write_set_format_gnutar(writer));
    } else {
      require(archive_write_set_format_raw(writer));
      require(archive_write_add_filter_zstd(writer));
      require(archive_write_set_filter_option(writer, "zstd", "compression-level", "7"));
    }
    require(archive_write_set_bytes_per_block(writer, 0));
    const auto take = [](archive* /*writer*/, void* self, const void* bytes,
                         size_t size) -> la_ssize_t {
      ArchiveWriter& owner = *static_cast<ArchiveWriter*>(self);
      try {
        owner.sink_({static_cast<const char*>(bytes), size});
        return static_cast<la_ssize_t>(size);
      } catch (const ConfigError& error) {  // it must not pass through libarchive
        owner.sink_error_ = error.what();
        return ARCHIVE_FATAL;
      }
    };
    require(archive_write_open(writer, this, nullptr, take, nullptr));
  }

  void begin_entry(const std::string& name, uint64_t size) {
    const std::unique_ptr<archive_entry, void (*)(archive_entry*)> entry(archive_entry_new(),
                                                                         archive_entry_free);
    archive_entry_copy_pathname(entry.get(), name.c_str());
    archive_entry_set_mode(entry.get(), S_IFREG | 0644);
    archive_entry_set_size(entry.get(), static_cast<la_int64_t>(size));
    require(archive_write_header(writer_.get(), entry.get()));
  }

  void write(std::string_view bytes) {
    require(archive_write_data(writer_.get(), bytes.data(), bytes.size()));
  }

  void add_text(const std::string& name, std::string_view text) {
    begin_entry(name, text.size());
    write(text);
  }

  void add_file(const std::string& name, const std::filesystem::path& file) {
    const Stream stream = file_stream(file);
    begin_entry(name, file_size(file));
    for (std::string_view bytes; !(bytes = stream()).empty();) write(bytes);
  }

  void finish() { require(archive_write_close(writer_.get())); }

 private:
  // A name that is not ASCII causes a warning, and stays as it is.
  void require(int64_t result) const {
    if (result >= 0 || result == ARCHIVE_WARN) return;
    const char* const reason = archive_error_string(writer_.get());
    throw ConfigError(!sink_error_.empty() ? sink_error_ : reason != nullptr ? reason : "failed");
  }

  ByteSink sink_;
  std::string sink_error_;
  std::unique_ptr<archive, int (*)(archive*)> writer_;  // last, because its end calls the sink
};

// The index, and the files whose bytes follow it in the layer.
struct LayerPlan {
  // Returns the number of the entry.
  uint32_t add_content(const std::string& name, const std::string& file) {
    const auto [entry, is_new] = numbers.try_emplace(file, contents.size() + 1);
    if (is_new) contents.emplace_back(name, file);
    return entry->second;
  }

  wire::Index index;
  std::vector<std::pair<std::string, std::string>> contents;  // with their names in the layer
  std::map<std::string, uint32_t> numbers;                    // by file
};

void add_files_of_host(const Census& census, LayerPlan& plan) {
  for (const auto& [path, entry] : census.files) {
    wire::File& file = *plan.index.add_file();
    file.set_path(path);
    file.set_mode(entry.status.st_mode);
    file.set_target(entry.target);
    file.set_is_listed(entry.is_listed);
    file.set_is_program(entry.is_program);
    if (!S_ISREG(entry.status.st_mode)) continue;
    file.set_modified(entry.status.st_mtim.tv_sec);
    file.set_nanoseconds(static_cast<int32_t>(entry.status.st_mtim.tv_nsec));
    file.set_size(static_cast<uint64_t>(entry.status.st_size));
    if (entry.is_read) file.set_content(plan.add_content("host" + path, path));
  }
}

void add_image(const Image& image, const Census& census, wire::Image& stored, LayerPlan& plan) {
  stored.set_digest(image.digest);
  stored.mutable_entry_point()->Assign(image.entry_point.begin(), image.entry_point.end());
  stored.mutable_command()->Assign(image.command.begin(), image.command.end());
  stored.mutable_environment()->Assign(image.environment.begin(), image.environment.end());
  stored.mutable_volume()->Assign(image.volumes.begin(), image.volumes.end());
  stored.set_directory(image.directory);
  stored.set_user(image.user);
  stored.set_stop_signal(image.stop_signal);
  stored.mutable_health_test()->Assign(image.health_test.begin(), image.health_test.end());
  stored.set_health_timeout_ns(image.health_timeout_ns);
  stored.set_health_start_period_ns(image.health_start_period_ns);
  for (const auto& [path, packed] : *image.files) {
    wire::File& file = *stored.add_file();
    file.set_path(path);
    file.set_mode(packed.mode);
    file.set_modified(packed.modified);
    file.set_user(packed.user.value_or(0));
    file.set_group(packed.group.value_or(0));
    if (S_ISLNK(packed.mode)) file.set_target(packed.content);
    if (!S_ISREG(packed.mode)) continue;
    file.set_size(std::filesystem::file_size(packed.content));
    if (census.read_in_images.contains(packed.content))
      file.set_content(plan.add_content("image" + path, packed.content));
  }
}

LayerPlan plan_layer(const std::string& reproducer, const Census& census) {
  LayerPlan plan;
  plan.index.set_reproducer(reproducer);
  plan.index.set_ready_scenarios(census.ready_scenarios);
  for (const auto& [name, value] : census.variables) plan.index.add_variable(name + "=" + value);
  add_files_of_host(census, plan);
  for (const auto& [key, image] : census.images) {
    wire::Image& stored = *plan.index.add_image();
    stored.set_name(key.first);
    stored.set_start(key.second);
    add_image(*image, census, stored, plan);
  }
  return plan;
}

// Returns the lines with the digests of the layer, without and with compression.
std::string write_layer(const LayerPlan& plan, const std::filesystem::path& path) {
  Digest plain;
  Digest compressed;
  std::ofstream file(path, std::ios::binary);
  ArchiveWriter zstd(ArchiveWriter::Format::kZstd, [&](std::string_view bytes) {
    compressed.add(bytes);
    file << bytes;
  });
  zstd.begin_entry("layer", 0);
  ArchiveWriter tar(ArchiveWriter::Format::kTar, [&](std::string_view bytes) {
    plain.add(bytes);
    zstd.write(bytes);
  });
  tar.add_text("index", plan.index.SerializeAsString());
  for (const auto& [name, content] : plan.contents) tar.add_file(name, content);
  tar.finish();
  zstd.finish();
  if (!file.flush()) {
    require_room_for_cache(errno);
    throw ConfigError(path.string() + " cannot be written");
  }
  return fmt::format("{}\n{}\n", plain.finish(), compressed.finish());
}

}  // namespace

void write_bundle(const std::string& reproducer, const Census& census, const ByteSink& write) {
  const UnfinishedFolder folder;
  const std::filesystem::path layer = std::filesystem::path(folder.path()) / kBundleLayer;
  const std::string digests = write_layer(plan_layer(reproducer, census), layer);
  ArchiveWriter tar(ArchiveWriter::Format::kTar, write);
  tar.add_text(std::string(kBundleMark), fmt::format("{}\n{}", kBundleFormat, digests));
  tar.add_file(kBundleLayer, layer);
  tar.finish();
}

}  // namespace seedbed::container
