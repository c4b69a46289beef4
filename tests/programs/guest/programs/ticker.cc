// A node for unique-ids whose ids depend on threads, timers, entropy and addresses. With an
// argument, its entropy comes from the instruction rdrand.
#include <sys/random.h>
#include <unistd.h>

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <iostream>
#include <mutex>
#include <string>
#include <thread>

namespace {

std::mutex lock;
int ticks = 0;
bool uses_rdrand = false;

// The JSON text of a field whose value is a string or a number.
std::string field(const std::string& line, const std::string& name) {
  const size_t begin = line.find('"' + name + '"') + name.size() + 3;
  return line.substr(begin, line.find_first_of(",}", begin) - begin);
}

void reply(const std::string& request, const std::string& fields) {
  std::printf("{\"src\":%s,\"dest\":%s,\"body\":{\"in_reply_to\":%s,%s}}\n",
              field(request, "dest").c_str(), field(request, "src").c_str(),
              field(request, "msg_id").c_str(), fields.c_str());
  std::fflush(stdout);
}

uint64_t random_bits() {
  uint64_t bits = 0;
  getentropy(&bits, sizeof(bits));
#if defined(__x86_64__)
  if (uses_rdrand) asm volatile("rdrand %0" : "=r"(bits) : : "cc");
#endif
  return bits;
}

void tick(int worker) {
  for (;;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    const std::lock_guard held(lock);
    ticks = ticks % 100'000 * 10 + worker;
  }
}

void generate(const std::string& request) {
  std::this_thread::sleep_for(std::chrono::microseconds(random_bits() % 50'000));
  const std::lock_guard held(lock);
  std::string id;
  for (const uint64_t part :
       {random_bits(), uint64_t(std::chrono::system_clock::now().time_since_epoch().count()),
        uint64_t(getpid()), uint64_t(request.data()), uint64_t(ticks)})
    id += std::to_string(part) + " ";
  reply(request, R"("type":"generate_ok","id":")" + id + '"');
}

}  // namespace

int main(int count, char** /*arguments*/) {
  uses_rdrand = count > 1;
  for (int worker = 1; worker <= 3; ++worker) std::thread(tick, worker).detach();
  for (std::string line; std::getline(std::cin, line);) {
    if (field(line, "type") == "\"init\"") {
      reply(line, R"("type":"init_ok")");
    } else {
      std::thread(generate, line).detach();
    }
  }
}
