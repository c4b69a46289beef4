#include "sim/os/secrets/short_secrets.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cctype>
#include <cstring>

#include "sim/core/guard.h"

namespace seedbed {

size_t find_whole_word(std::string_view text, std::string_view word, size_t from) {
  const auto continues = [&](size_t at) {
    return at < text.size() &&
           (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
  };
  for (size_t at = from; (at = text.find(word, at)) != std::string_view::npos; ++at) {
    const bool follows_escape =
        at >= 2 && text[at - 2] == '\\' &&
        std::string_view("nrt").find(text[at - 1]) != std::string_view::npos;
    if ((follows_escape || !continues(at - 1)) && !continues(at + word.size())) return at;
  }
  return std::string_view::npos;
}

bool is_word_of_seedbed(std::string_view word) {
  const ChildDoor door;
  const int file = open("/proc/self/exe", O_RDONLY | O_CLOEXEC);
  if (file < 0) return true;
  const auto size = static_cast<size_t>(lseek(file, 0, SEEK_END));
  void* const bytes = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file, 0);
  close(file);
  if (bytes == MAP_FAILED) return true;
  const bool occurs = memmem(bytes, size, word.data(), word.size()) != nullptr;
  munmap(bytes, size);
  return occurs;
}

}  // namespace seedbed
