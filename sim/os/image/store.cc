#include "sim/os/image/store.h"

#include <fmt/format.h>

#include <fstream>
#include <optional>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/image/cache.h"
#include "sim/os/image/fetch.h"
#include "sim/os/image/layer.h"
#include "sim/os/image/manifest.h"
#include "sim/os/image/overlay.h"
#include "sim/os/process/host/file_bytes.h"

namespace seedbed::container {
namespace {

namespace fs = std::filesystem;

std::string entry_for(const char* prefix, const std::string& key) {
  return prefix + digits_of(digest_of(key));
}

// Only Docker writes the name of the hash function before an id.
std::string entry_of_image(const std::string& id) {
  return entry_for("image-", id.substr(id.find(':') + 1));
}

// Empty if the file is absent.
std::string stored_text(const fs::path& file) { return file_bytes(file).value_or(""); }

void store_text(const fs::path& file, const std::string& text) {
  std::ofstream stream(file, std::ios::binary);
  stream << text << std::flush;
  if (stream) return;
  require_room_for_cache(errno);
  throw ConfigError(file.string() + " cannot be written");
}

// Calls `open` with the position of each layer that the cache lacks.
Image with_layers(const Manifest& manifest, const std::function<Stream(size_t)>& open) {
  auto files = std::make_shared<guest::PackedFiles>(guest::PackedFiles{{"/", {}}});
  Allowance allowance;
  for (size_t i = 0; i < manifest.layers.size(); ++i) {
    const std::string& digest = manifest.layers[i].digest;
    const auto open_this = [&] { return open(i); };
    try {
      apply_layer(entries_of_layer(digest, open_this, allowance), *files, allowance);
    } catch (const ConfigError& error) {
      throw ConfigError(fmt::format("layer {}: {}", digest, error.what()));
    }
  }
  Image image = manifest.image;
  image.files = std::move(files);
  return image;
}

// The archive of an image. It is written when it is first needed, and removed with this object.
class SavedImage {
 public:
  explicit SavedImage(const OfferedImage& offer) : offer_(offer) {}

  const Manifest& manifest() {
    if (archive_.empty()) {
      const fs::path folder = folder_.emplace().path();
      offer_.save(folder);
      if (std::error_code ignored; !exists(folder / kArchiveName, ignored))
        throw ConfigError("the tool wrote no archive");
      archive_ = folder / kArchiveName;
      manifest_ = read_manifest(archive_);
    }
    return manifest_;
  }

  Stream open_layer(size_t position) {
    if (position >= manifest().layers.size()) throw ConfigError("the tool wrote another image");
    return open_member(archive_, manifest_.layers[position].member);
  }

 private:
  const OfferedImage& offer_;
  std::optional<UnfinishedFolder> folder_;
  fs::path archive_;
  Manifest manifest_;
};

// Gives `offer` an id if it has none.
Image take_offer(OfferedImage& offer) {
  SavedImage saved(offer);
  if (offer.id.empty()) offer.id = saved.manifest().image.digest;
  const auto fill = [&](const fs::path& folder) {
    store_text(folder / "configuration", saved.manifest().configuration);
    store_text(folder / "digest", saved.manifest().image.digest);
  };
  const auto is_intact = [](const fs::path& folder) {
    return digest_of(stored_text(folder / "configuration")) == stored_text(folder / "digest");
  };
  const fs::path folder = cached_folder(entry_of_image(offer.id), fill, is_intact);
  return with_layers(manifest_with_configuration(stored_text(folder / "configuration")),
                     [&](size_t position) { return saved.open_layer(position); });
}

// `failure` says why no tool has offered the image. Throws it if the cache has none either.
OfferedImage last_known_image(const std::string& name, const ConfigError& failure) {
  const auto fail = [why = std::string(failure.what())](const fs::path& /*folder*/) {
    throw ConfigError(why);
  };
  const fs::path known = find_cached_folder(entry_for("name-", name));
  if (known.empty()) fail({});
  fmt::print(stderr,
             "warning: no tool finds the image {}, so the one that Seedbed last saw under "
             "that name runs. It may be out of date\n",
             name);
  return {stored_text(known / "id"), fail};
}

void remember_name(const std::string& name, const OfferedImage& offer) {
  const auto fill = [&](const fs::path& folder) {
    store_text(folder / "name", name);
    store_text(folder / "id", offer.id);
  };
  const fs::path folder = cached_folder(entry_for("name-", name), fill);
  if (stored_text(folder / "id") != offer.id) {
    const UnfinishedFolder next;
    fill(next.path());
    fs::rename(fs::path(next.path()) / "id", folder / "id");
  }
}

bool can_be_had_again(const std::string& name) {
  try {
    find_image(name, MayPull::kNo);
    return true;
  } catch (const ConfigError&) {
    return false;
  }
}

std::set<std::string> irreplaceable_entries() {
  std::set<std::string> entries;
  for (const fs::path& folder : cached_folders("name-")) {
    if (can_be_had_again(stored_text(folder / "name"))) continue;
    const std::string image = entry_of_image(stored_text(folder / "id"));
    try {
      const Manifest manifest =
          manifest_with_configuration(stored_text(folder.parent_path() / image / "configuration"));
      entries.insert({folder.filename().string(), image});
      for (const Manifest::Layer& layer : manifest.layers)
        entries.insert(folder_of_layer(layer.digest));
    } catch (const ConfigError&) {
      // The image was removed while a tool still had it.
    }
  }
  return entries;
}

}  // namespace

Image image_in_file(const fs::path& path) {
  const Manifest manifest = read_manifest(path);
  return with_layers(manifest, [&](size_t position) {
    return open_member(path, manifest.layers[position].member);
  });
}

Image image_with_name(const std::string& name) {
  OfferedImage offer;
  try {
    offer = find_image(name, MayPull::kYes);
  } catch (const ConfigError& failure) {
    offer = last_known_image(name, failure);
  }
  Image image = take_offer(offer);
  remember_name(name, offer);
  return image;
}

Image image_built_by(const BuildRecipe& recipe) {
  OfferedImage offer = build_image(recipe);
  return take_offer(offer);
}

void trim_images() { trim_cache(irreplaceable_entries); }

}  // namespace seedbed::container
