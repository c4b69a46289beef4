// The files that a node has created or changed outside of its disk. Every change is durable at
// once.
#include "sim/os/supervisor/files/host_handle.h"

namespace seedbed::guest {
namespace {

class PrivateFiles final : public FileSystem {
 public:
  StoredFile measure(const Call& /*call*/, const Location& file) const override {
    return measure_on_host(file);
  }

  std::shared_ptr<FileHandle> open(const Call& call, const Location& file,
                                   int flags) const override {
    return open_on_host(call, file, flags);
  }

  Outcome create(const Call& call, const Location& absent, const NewFile& file,
                 const Finish& finish) const override {
    Location created = absent;
    call.files().create(created, file.mode, file.attributes);
    return finish();
  }

  std::shared_ptr<Inode> create_unnamed(const Call& call, const NewFile& file) const override {
    return call.files().new_inode(file.mode, file.attributes);
  }

  Outcome link(const Call& call, const Location& file, const Location& absent,
               const Finish& finish) const override {
    call.files().link(file, absent);
    return finish();
  }

  Outcome remove(const Call& call, const Location& file, const Finish& finish) const override {
    call.files().remove(file);
    return finish();
  }

  Outcome rename(const Call& call, const Location& from, const Location& to,
                 const Finish& finish) const override {
    call.files().rename(from, to);
    return finish();
  }
};

}  // namespace

const FileSystem& private_files() {
  static const PrivateFiles system;
  return system;
}

}  // namespace seedbed::guest
