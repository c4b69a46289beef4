#include "sim/driver/files/write_back.h"

#include <system_error>

#include "sim/driver/files/output_file.h"
#include "sim/os/process/temporary_root.h"

namespace seedbed {

namespace fs = std::filesystem;

WriteBack::WriteBack(std::vector<fs::path> paths, const fs::path& directory)
    : directory_(fs::weakly_canonical(fs::current_path() / directory)), paths_(std::move(paths)) {
  if (paths_.empty()) return;
  copies_ = make_scratch_folder();
  keep_ = guest::KeepFiles{.folder = copies_};
}

WriteBack::~WriteBack() {
  std::error_code ignored;
  if (keep_) fs::remove_all(copies_, ignored);
}

void WriteBack::finish() {
  if (!keep_) return;
  if (!keep_->error.empty()) throw OutputError("--write-back: " + keep_->error);
  // KeepFiles puts the files of the command's directory apart from the others: join them.
  const fs::path node = copies_ / "n1";
  const fs::path root = copies_ / "root";
  if (!fs::exists(node)) return;
  if (fs::exists(node / "_root")) fs::rename(node / "_root", root);
  const fs::path start = directory_ == "/" ? root : root / directory_.relative_path();
  fs::create_directories(start);
  fs::rename(node, start);
  for (const fs::path& wanted : paths_) {
    const fs::path path = fs::weakly_canonical(directory_ / wanted);
    const fs::path copy = root / path.relative_path();
    if (!fs::exists(copy)) continue;
    fs::create_directories(path.parent_path());
    using enum fs::copy_options;
    fs::copy(copy, path, recursive | overwrite_existing | skip_symlinks);
  }
}

}  // namespace seedbed
