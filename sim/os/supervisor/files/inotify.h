// Inotify: a queue of events about files, as in inotify(7). FileTree::watchers has those of a node.
#pragma once

#include <sys/inotify.h>

#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "sim/os/supervisor/description.h"
#include "sim/os/supervisor/file_tree.h"

namespace seedbed::guest {

struct FileEvent {
  uint32_t mask = 0;
  uint32_t cookie = 0;    // the same for the two halves of a rename
  std::string name = {};  // of the entry, for the watch of its directory
  bool is_unlinked = false;
};

class Inotify final : public Description {
 public:
  // Both return the result of their system call.
  int64_t add_watch(FileId file, uint32_t mask);
  int64_t remove_watch(int number);
  void notify(FileId file, const FileEvent& event);

  int64_t read(Thread& reader, size_t max_bytes, std::string& bytes) override;
  uint32_t events(const Thread& poller) const override;
  uint64_t wakeups() const override { return wakeups_; }
  int64_t readable_bytes() const override;

 private:
  struct Watch {
    int number = 0;
    uint32_t mask = 0;
  };

  void push(int watch, const FileEvent& event);

  std::map<FileId, Watch> watches_;
  int watches_made_ = 0;
  std::deque<std::string> records_;
  uint64_t wakeups_ = 0;
};

// These tell the watches of the directory of `file`, those of `file` itself, or both.
void notify_directory(const FileTree& files, const Location& file, FileEvent event);
void notify_file(const FileTree& files, const Location& file, uint32_t mask);
void notify_both(const FileTree& files, const Location& file, uint32_t mask);
// Ends the watches of `file` if it has neither a name nor an open description.
void notify_if_deleted(const FileTree& files, const Location& file);

}  // namespace seedbed::guest
