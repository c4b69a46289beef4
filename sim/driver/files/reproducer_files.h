// Finds, reads and writes the files of reproducers. Reading one only parses it, and
// sim/driver/replay/prepared_replay.h makes it ready to run.
#pragma once

#include <filesystem>
#include <span>
#include <string>
#include <system_error>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

inline constexpr std::string_view kReproducerSuffix = ".repro";

enum class SubFolders : uint8_t { kSearched, kLeftOut };
// The reproducers in `folder`, sorted. Sets `error` if it cannot be read.
std::vector<std::filesystem::path> reproducers_in(const std::filesystem::path& folder,
                                                  SubFolders sub_folders, std::error_code& error);
// Throws ConfigError.
void make_record_folder(const std::string& folder);

// The content of a trace or a reproducer. For a bundle, it is the text of its reproducer, which
// names that bundle. Throws ConfigError.
std::string read_run_file(const std::string& path);

struct StoredReproducer {
  std::string path;
  std::string text;
  Reproducer reproducer;
};

// `content` is that of read_run_file(). Both throw ConfigError.
StoredReproducer parse_stored(const std::string& path, std::string_view content,
                              std::span<const ProtocolSpec> protocols);
StoredReproducer read_stored(const std::string& path, std::span<const ProtocolSpec> protocols);

// Creates or replaces the file `path` atomically. Relative paths of programs are written relative
// to it. Throws std::runtime_error.
void write_reproducer(const std::string& path, const Reproducer& reproducer);
// `wanted`, unless that file has another failure, is an input, or is no reproducer. Otherwise the
// first of NAME-2.repro, NAME-3.repro and so on that is none of these.
std::string place_for_reproducer(const std::filesystem::path& wanted, const Reproducer& reproducer);

}  // namespace seedbed
