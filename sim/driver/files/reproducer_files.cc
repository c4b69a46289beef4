#include "sim/driver/files/reproducer_files.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/driver/files/bundles.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/load/files_read.h"
#include "sim/driver/load/scenario_files.h"
#include "sim/explore/reproducer/same_failure.h"
#include "sim/os/image/bundle_mark.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {

std::vector<std::filesystem::path> reproducers_in(const std::filesystem::path& folder,
                                                  SubFolders sub_folders, std::error_code& error) {
  std::vector<std::filesystem::path> files;
  for (std::filesystem::recursive_directory_iterator file(folder, error), end;
       !error && file != end; file.increment(error)) {
    if (sub_folders == SubFolders::kLeftOut) file.disable_recursion_pending();
    if (file->path().extension() == kReproducerSuffix) files.push_back(file->path());
  }
  std::ranges::sort(files);
  return files;
}

void make_record_folder(const std::string& folder) {
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) refuse_output(fmt::format("{}: {}", folder, error.message()), error.value());
}

std::string read_run_file(const std::string& path) {
  if (!container::is_bundle(path)) return read_file(path);
  note_input(path);
  std::string name;
  for (const char c : std::filesystem::path(path).filename().string())
    name += fmt::format("\\{:03o}", static_cast<uint8_t>(c));
  return fmt::format("{}bundle: \"{}\"\n", reproducer_in_bundle(path), name);
}

StoredReproducer parse_stored(const std::string& path, std::string_view content,
                              std::span<const ProtocolSpec> protocols) {
  const std::string text = plain_text(content);
  add_public_text(text);
  return {path, text, parse_reproducer(text, path, protocols)};
}

StoredReproducer read_stored(const std::string& path, std::span<const ProtocolSpec> protocols) {
  return parse_stored(path, read_run_file(path), protocols);
}

void write_reproducer(const std::string& path, const Reproducer& reproducer) {
  OutputFile file(path, OutputKind::kReproducer);
  file.write(to_text(reproducer, path));
  file.commit();
}

std::string place_for_reproducer(const std::filesystem::path& wanted,
                                 const Reproducer& reproducer) {
  const std::string fresh = masked(to_text(reproducer, wanted));
  const auto is_free = [&](const std::string& path) {
    if (is_stream_path(path)) return path == wanted;
    if (!objection_to_replacing(path, OutputKind::kReproducer).empty()) return false;
    const std::string stored = file_bytes(path).value_or("");
    return stored.empty() || is_superseded({.stored = plain_text(stored), .fresh = fresh});
  };
  std::filesystem::path path = wanted;
  for (int number = 2; !is_free(path); ++number)
    path.replace_filename(
        fmt::format("{}-{}{}", wanted.stem().string(), number, wanted.extension().string()));
  return path;
}

}  // namespace seedbed
