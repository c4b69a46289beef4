#include "sim/programs/node/role_image.h"

#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/core/join.h"
#include "sim/os/image/account.h"
#include "sim/os/process/quoted_word.h"
#include "sim/os/supervisor/call_log.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/programs/node/container/container_files.h"
#include "sim/programs/node/machine.h"

namespace seedbed::programs {
namespace {

constexpr const char* kPathOfContainers =
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

}  // namespace

void RoleImage::install(const Machine& machine, guest::GuestOptions& guest) {
  const ChildDoor door;
  container::Account account;
  try {
    image_ = container::load_image(plan_.name);
    account = container::account_of(plan_.user.empty() ? image_->user : plan_.user, *image_->files);
    for (const std::string& group : machine.plan().further_groups)
      account.credentials.groups.push_back(
          container::account_of("0:" + group, *image_->files).credentials.group.real);
  } catch (const ConfigError& error) {
    throw ChildFailure(std::string("could not be started: ") + error.what());
  }
  guest.credentials = account.credentials;
  guest.log->note_image(machine.role().name(), image_->digest);
  if (guest.files->root_files() != nullptr) return;  // from an earlier incarnation
  const std::shared_ptr<guest::RootFiles> root = lay_out_files(machine, image_.get(), guest);
  root->environment = {kPathOfContainers, "HOME=" + account.home, "HOSTNAME=" + guest.shown_name()};
  root->environment.insert(root->environment.end(), image_->environment.begin(),
                           image_->environment.end());
  guest.files->set_root(root);
}

std::string RoleImage::with_entry_point(const std::string& command) const {
  // As in Docker, another entry point does not get the image's command.
  const bool is_replaced = !plan_.entry_point.empty();
  std::vector<std::string> words = is_replaced ? plan_.entry_point : image_->entry_point;
  if (words.size() == 1 && words.front().empty()) words.clear();
  if (command.empty() && !is_replaced)
    words.insert(words.end(), image_->command.begin(), image_->command.end());
  for (std::string& word : words) word = as_one_word(word);
  if (!command.empty()) words.push_back(command);
  return join_with(words, " ");
}

}  // namespace seedbed::programs
