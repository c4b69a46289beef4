// Account: the user with which the commands of an image start.
#pragma once

#include <string>

#include "sim/os/supervisor/credentials.h"
#include "sim/os/supervisor/root/root_files.h"

namespace seedbed::container {

struct Account {
  guest::Credentials credentials;
  std::string home;
};

// `user` is USER or USER:GROUP, as numbers or as names of the image; empty for root. Throws
// ConfigError. Within a run, the caller must hold a ChildDoor.
Account account_of(const std::string& user, const guest::PackedFiles& files);

}  // namespace seedbed::container
