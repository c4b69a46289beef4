#include "sim/os/image/bundle.h"

#include <fmt/format.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/wire_format_lite.h>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/os/image/bundle.pb.h"
#include "sim/os/image/cache.h"
#include "sim/os/image/layer.h"
#include "sim/os/image/manifest.h"
#include "sim/os/image/store.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/os/process/variables.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/root/loader.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::container {
namespace {

using guest::PackedHost;
using guest::PackedProgram;

// Returns the digest of the layer without compression. The cache may have the layer already, so
// this looks for damage itself.
std::string verified_layer_of(const std::string& path) {
  const std::string head(open_member(path, std::string(kBundleMark))());
  const std::vector<std::string> lines = split_terminated(head, '\n');
  if (!lines.empty() && lines[0] != kBundleFormat) {
    throw ConfigError(fmt::format("it has the format {:.20}, and this Seedbed reads only {}",
                                  lines[0], kBundleFormat));
  }
  if (lines.size() != 3) throw ConfigError("it is damaged: it does not name its digests");
  Digest digest;
  const Stream layer = open_member(path, kBundleLayer);
  for (std::string_view bytes; !(bytes = layer()).empty();) digest.add(bytes);
  if (digest.finish() != lines[2])
    throw ConfigError("it is damaged: its content has another digest");
  return "sha256:" + digits_of(lines[1]);
}

// A short index could describe more entries than there is memory for, so they are counted first.
void count_entries(google::protobuf::io::CodedInputStream& input, bool is_image,
                   Allowance& allowance) {
  using Wire = google::protobuf::internal::WireFormatLite;
  while (const uint32_t tag = input.ReadTag()) {
    allowance.take_entry(0);
    if (!is_image &&
        tag == Wire::MakeTag(wire::Index::kImageFieldNumber, Wire::WIRETYPE_LENGTH_DELIMITED)) {
      const auto limit = input.ReadLengthAndPushLimit();
      count_entries(input, /*is_image=*/true, allowance);
      input.PopLimit(limit);
    } else if (!Wire::SkipField(&input, tag)) {
      return;
    }
  }
}

wire::Index index_in(const std::vector<LayerEntry>& layer) {
  constexpr uintmax_t kMaxIndexBytes = uintmax_t{256} << 20;
  wire::Index index;
  const std::string file =
      layer.empty() || !S_ISREG(layer.front().file.mode) ? "" : layer.front().file.content;
  if (!file.empty() && std::filesystem::file_size(file) > kMaxIndexBytes)
    throw ConfigError("its index exceeds 256 MiB");
  const std::string bytes = file_bytes(file).value_or("");
  google::protobuf::io::CodedInputStream input(reinterpret_cast<const uint8_t*>(bytes.data()),
                                               static_cast<int>(bytes.size()));
  Allowance allowance;
  count_entries(input, /*is_image=*/false, allowance);
  if (bytes.empty() || !index.ParseFromString(bytes)) throw ConfigError("its index is damaged");
  return index;
}

class IndexReader {
 public:
  explicit IndexReader(const std::vector<LayerEntry>& layer) : layer_(layer) {}

  std::shared_ptr<Bundle> read_host(const wire::Index& index) {
    auto host = std::make_shared<Bundle>();
    host->files["/"] = {};
    for (const wire::File& file : index.file()) {
      if (!add_file(file, host->files)) host->absent.insert(file.path());
      if (file.is_listed()) host->listed.insert(file.path());
    }
    host->ready_scenarios = index.ready_scenarios();
    apply_changes({index.variable().begin(), index.variable().end()},
                  host->given_variables.emplace());
    return host;
  }

  std::shared_ptr<const Image> read_image(const wire::Image& stored) {
    auto files = std::make_shared<guest::PackedFiles>(guest::PackedFiles{{"/", {}}});
    for (const wire::File& file : stored.file()) add_file(file, *files);
    return std::make_shared<Image>(
        Image{.digest = stored.digest(),
              .entry_point = {stored.entry_point().begin(), stored.entry_point().end()},
              .command = {stored.command().begin(), stored.command().end()},
              .environment = {stored.environment().begin(), stored.environment().end()},
              .volumes = {stored.volume().begin(), stored.volume().end()},
              .directory = stored.directory(),
              .user = stored.user(),
              .stop_signal = stored.stop_signal(),
              .health_test = {stored.health_test().begin(), stored.health_test().end()},
              .health_timeout_ns = stored.health_timeout_ns(),
              .health_start_period_ns = stored.health_start_period_ns(),
              .files = std::move(files)});
  }

 private:
  // Returns false for a file that is absent, or a device.
  bool add_file(const wire::File& file, guest::PackedFiles& files) {
    constexpr int64_t kLatestTime = int64_t{1} << 32;
    const mode_t mode = file.mode();
    allowance_.take_entry(file.path().size() + file.target().size());
    const bool has_content = file.content() > 0;
    if (!file.path().starts_with('/') || (file.path() == "/" && !S_ISDIR(mode)) ||
        (S_ISLNK(mode) && file.target().empty()) || file.content() >= layer_.size() ||
        (has_content && !(S_ISREG(mode) && S_ISREG(layer_[file.content()].file.mode))))
      throw ConfigError(
          fmt::format("its index has a malformed entry {:?}", file.path().substr(0, 200)));
    if (!S_ISREG(mode) && !S_ISDIR(mode) && !S_ISLNK(mode) && !S_ISSOCK(mode) && !S_ISFIFO(mode))
      return false;
    files[file.path()] = {
        .mode = mode,
        .user = file.user(),
        .group = file.group(),
        .modified = std::clamp(file.modified(), -kLatestTime, kLatestTime),
        .content = has_content     ? layer_[file.content()].file.content
                   : S_ISLNK(mode) ? file.target()
                                   : "",
        .nanoseconds = file.nanoseconds(),
        .withheld_size = S_ISREG(mode) && !has_content ? std::optional(file.size()) : std::nullopt};
    return true;
  }

  const std::vector<LayerEntry>& layer_;
  Allowance allowance_;
};

// A program with the place at which its copy differs.
struct PlannedProgram {
  std::string content;
  PackedProgram program;
  uint64_t offset = 0;
  std::string loader_name = {};
};

// A short name of letters.
std::string name_of_program(size_t number) {
  const std::string last(1, static_cast<char>('a' + number % 26));
  return number < 26 ? last : name_of_program(number / 26) + last;
}

// Leaves out scripts, and the programs whose loader the bundle lacks.
std::vector<PlannedProgram> plan_programs(const wire::Index& index, const PackedHost& host) {
  std::map<std::string, std::string> names;  // by content
  for (const wire::File& file : index.file()) {
    const std::string content = file.is_program() ? host.content_of(file.path()) : "";
    if (!content.empty()) names.try_emplace(content, name_of_program(names.size()));
  }
  std::vector<PlannedProgram> planned;
  for (const auto& [content, name] : names) {
    try {
      const guest::Location file{.path = content};
      const std::string loader = guest::loader_named_by(file);
      PlannedProgram one{content, {.name = name}};
      if (!loader.empty()) {
        PackedProgram& program = one.program;
        program.loader_content = loader.starts_with('/') ? host.content_of(loader) : "";
        if (!names.contains(program.loader_content)) continue;
        one.loader_name = names.at(program.loader_content) + '\0';
        if (one.loader_name.size() > loader.size()) continue;
        const guest::LoaderPlace place = guest::place_of_loader_name(file);
        one.offset = place.offset;
        program.distance_from_entry = place.distance_from_entry;
        program.replaced_bytes = loader.substr(0, one.loader_name.size());
        program.loader_path = host.canonical(loader).value_or("");
      }
      planned.push_back(std::move(one));
    } catch (const guest::CallError&) {
      // It is malformed, as its execution will say.
    }
  }
  return planned;
}

void store_program(const PlannedProgram& one, const std::filesystem::path& folder) {
  const std::filesystem::path path = folder / one.program.name;
  std::error_code error;
  if (one.loader_name.empty()) {
    // A relative link holds wherever the cache is.
    create_symlink(std::filesystem::path(one.content).lexically_relative(canonical(folder)), path,
                   error);
  } else {
    std::ofstream copy(path, std::ios::binary);
    copy << std::ifstream(one.content, std::ios::binary).rdbuf();
    copy.seekp(static_cast<std::streamoff>(one.offset)) << one.loader_name;
    copy.close();
    if (!copy || chmod(path.c_str(), S_IRUSR | S_IXUSR) != 0)
      error.assign(errno, std::generic_category());
  }
  require_room_for_cache(error.value());
  if (error) throw ConfigError(fmt::format("{}: {}", path.string(), error.message()));
}

void add_programs(const wire::Index& index, const std::string& digest, PackedHost& host) {
  const std::vector<PlannedProgram> planned = plan_programs(index, host);
  const auto fill = [&](const std::filesystem::path& folder) {
    for (const PlannedProgram& one : planned) store_program(one, folder);
  };
  const auto is_intact = [&](const std::filesystem::path& folder) {
    return std::ranges::all_of(planned, [&](const PlannedProgram& one) {
      return is_as_cached(folder / one.program.name, std::filesystem::file_size(one.content));
    });
  };
  host.program_folder = cached_folder("programs-" + digits_of(digest), fill, is_intact);
  for (const PlannedProgram& one : planned) {
    PackedProgram& program = host.programs[one.content] = one.program;
    if (!one.loader_name.empty()) program.copy = guest::path_in(host.program_folder, program.name);
  }
}

}  // namespace

std::shared_ptr<Bundle> open_bundle(const std::string& path) try {
  const std::string digest = verified_layer_of(path);
  Allowance allowance;
  const std::vector<LayerEntry> layer = entries_of_layer(
      digest, [&] { return open_member(path, kBundleLayer); }, allowance);
  const wire::Index index = index_in(layer);
  IndexReader reader(layer);
  std::shared_ptr<Bundle> bundle = reader.read_host(index);
  bundle->reproducer = index.reproducer();
  for (const wire::Image& image : index.image())
    bundle->images[{image.name(), image.start()}] = reader.read_image(image);
  add_programs(index, digest, *bundle);
  trim_images();
  return bundle;
} catch (const ConfigError& error) {
  throw ConfigError(fmt::format("the bundle {}: {}", path, error.what()));
}

}  // namespace seedbed::container
