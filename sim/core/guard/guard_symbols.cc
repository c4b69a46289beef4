// The guarded functions whose callers count on an answer: clocks, randomness, dates, the
// environment. Those that may fail are in guard_doors.cc. Prototypes are those of glibc 2.36.
#undef _FORTIFY_SOURCE  // its inline functions have our names
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/times.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>
#include <ctime>

#include "sim/core/guard/guard_door.h"

#if defined(__GLIBC__) && !defined(SEEDBED_NO_GUARD)

namespace seedbed {

bool guard_symbols_linked() { return true; }

namespace {

timespec refused_timespec() {
  const int64_t ns = nanoseconds(refused_time());
  return {.tv_sec = ns / 1'000'000'000, .tv_nsec = ns % 1'000'000'000};
}

void fill_refused(void* buffer, size_t bytes) {
  auto* at = static_cast<unsigned char*>(buffer);
  for (size_t i = 0; i < bytes; ++i) at[i] = static_cast<unsigned char>(refused_number());
}

constexpr uint64_t kLow31 = 0x7fffffff;
double refused_fraction() { return static_cast<double>(refused_number() & kLow31) / (kLow31 + 1); }

template <class Number>
Number refused_as(uint64_t mask = ~uint64_t{0}) {
  return static_cast<Number>(refused_number() & mask);
}

}  // namespace
}  // namespace seedbed

using seedbed::fill_refused;
using seedbed::refused_as;
using seedbed::refused_fraction;
using seedbed::refused_timespec;

extern "C" {

// --- Clocks ---

SEEDBED_DOOR time_t time(time_t* out) noexcept {
  const auto refused = [&] {
    const time_t now = refused_timespec().tv_sec;
    if (out != nullptr) *out = now;
    return now;
  };
  GUARDED(time, kClock, refused(), out);
}

SEEDBED_DOOR clock_t clock() noexcept {
  GUARDED(clock, kClock, refused_timespec().tv_sec * CLOCKS_PER_SEC);
}

SEEDBED_DOOR int clock_gettime(clockid_t id, timespec* out) noexcept {
  const auto refused = [&] {
    *out = refused_timespec();
    return 0;
  };
  GUARDED(clock_gettime, kClock, refused(), id, out);
}

SEEDBED_DOOR int timespec_get(timespec* out, int base) noexcept {
  const auto refused = [&] {
    *out = refused_timespec();
    return base;
  };
  GUARDED(timespec_get, kClock, refused(), out, base);
}

#if __GLIBC_PREREQ(2, 31)
using TimeZone = void;
#else
using TimeZone = struct timezone;
#endif
SEEDBED_DOOR int gettimeofday(timeval* __restrict out, TimeZone* __restrict zone) noexcept {
  const auto refused = [&] {
    const timespec now = refused_timespec();
    *out = {.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
    return 0;
  };
  GUARDED(gettimeofday, kClock, refused(), out, zone);
}

SEEDBED_DOOR clock_t times(tms* out) noexcept {
  const auto refused = [&] {
    if (out != nullptr) *out = {};
    return refused_timespec().tv_sec * sysconf(_SC_CLK_TCK);
  };
  GUARDED(times, kClock, refused(), out);
}

SEEDBED_DOOR int getrusage(__rusage_who_t who, rusage* out) noexcept {
  const auto refused = [&] {
    *out = {};
    return 0;
  };
  GUARDED(getrusage, kClock, refused(), who, out);
}

SEEDBED_DOOR int nanosleep(const timespec* duration, timespec* rest) {
  GUARDED(nanosleep, kSleep, 0, duration, rest);
}
SEEDBED_DOOR int clock_nanosleep(clockid_t id, int flags, const timespec* until, timespec* rest) {
  GUARDED(clock_nanosleep, kSleep, 0, id, flags, until, rest);
}
SEEDBED_DOOR int usleep(useconds_t duration) { GUARDED(usleep, kSleep, 0, duration); }
SEEDBED_DOOR unsigned sleep(unsigned seconds) { GUARDED(sleep, kSleep, 0, seconds); }

// --- Dates, in the time zone of the machine: refused, they are those of UTC ---

SEEDBED_DOOR tm* localtime(const time_t* when) noexcept {
  GUARDED(localtime, kUtc, gmtime(when), when);
}
SEEDBED_DOOR tm* localtime_r(const time_t* when, tm* out) noexcept {
  GUARDED(localtime_r, kUtc, gmtime_r(when, out), when, out);
}
SEEDBED_DOOR time_t mktime(tm* date) noexcept { GUARDED(mktime, kUtc, timegm(date), date); }
SEEDBED_DOOR time_t timelocal(tm* date) noexcept { GUARDED(timelocal, kUtc, timegm(date), date); }
SEEDBED_DOOR char* ctime(const time_t* when) noexcept {
  GUARDED(ctime, kUtc, asctime(gmtime(when)), when);
}
SEEDBED_DOOR char* ctime_r(const time_t* when, char* out) noexcept {
  tm date{};
  GUARDED(ctime_r, kUtc, asctime_r(gmtime_r(when, &date), out), when, out);
}

// --- Randomness ---

SEEDBED_DOOR int rand() noexcept { GUARDED(rand, kRandom, refused_as<int>(seedbed::kLow31)); }
SEEDBED_DOOR void srand(unsigned seed) noexcept { GUARDED(srand, kRandom, void(), seed); }
SEEDBED_DOOR long random() noexcept { GUARDED(random, kRandom, refused_as<long>(seedbed::kLow31)); }
SEEDBED_DOOR void srandom(unsigned seed) noexcept { GUARDED(srandom, kRandom, void(), seed); }
SEEDBED_DOOR double drand48() noexcept { GUARDED(drand48, kRandom, refused_fraction()); }
SEEDBED_DOOR long lrand48() noexcept {
  GUARDED(lrand48, kRandom, refused_as<long>(seedbed::kLow31));
}
SEEDBED_DOOR long mrand48() noexcept {
  GUARDED(mrand48, kRandom, refused_as<long>(seedbed::kLow31));
}
SEEDBED_DOOR void srand48(long seed) noexcept { GUARDED(srand48, kRandom, void(), seed); }

SEEDBED_DOOR ssize_t getrandom(void* buffer, size_t bytes, unsigned flags) {
  const auto refused = [&] {
    fill_refused(buffer, bytes);
    return static_cast<ssize_t>(bytes);
  };
  GUARDED(getrandom, kRandom, refused(), buffer, bytes, flags);
}

SEEDBED_DOOR int getentropy(void* buffer, size_t bytes) {
  const auto refused = [&] {
    fill_refused(buffer, bytes);
    return 0;
  };
  GUARDED(getentropy, kRandom, refused(), buffer, bytes);
}

SEEDBED_DOOR uint32_t arc4random() noexcept {
  GUARDED(arc4random, kRandom, refused_as<uint32_t>());
}
SEEDBED_DOOR void arc4random_buf(void* buffer, size_t bytes) noexcept {
  GUARDED(arc4random_buf, kRandom, fill_refused(buffer, bytes), buffer, bytes);
}
SEEDBED_DOOR uint32_t arc4random_uniform(uint32_t bound) noexcept {
  GUARDED(arc4random_uniform, kRandom, bound == 0 ? 0 : refused_as<uint32_t>() % bound, bound);
}

// std::random_device::operator(), which asks the processor where it can, and no library.
// NOLINTNEXTLINE(readability-identifier-naming)
SEEDBED_DOOR unsigned _ZNSt13random_device9_M_getvalEv(void* self) {
  if (seedbed::in_a_run()) [[unlikely]] {
    seedbed::refuse("std::random_device", seedbed::kRandom, __builtin_return_address(0));
    return refused_as<unsigned>();
  }
  return SEEDBED_REAL(_ZNSt13random_device9_M_getvalEv, self);
}

// --- The environment, and the machine ---

SEEDBED_DOOR char* getenv(const char* name) noexcept { GUARDED(getenv, kOption, nullptr, name); }
SEEDBED_DOOR char* secure_getenv(const char* name) noexcept {
  GUARDED(secure_getenv, kOption, nullptr, name);
}

// What does not differ from machine to machine is still told: libraries ask for the size of a page.
SEEDBED_DOOR long sysconf(int name) noexcept {
  const bool of_the_machine = name == _SC_NPROCESSORS_CONF || name == _SC_NPROCESSORS_ONLN ||
                              name == _SC_PHYS_PAGES || name == _SC_AVPHYS_PAGES;
  if (of_the_machine) GUARDED(sysconf, kOption, 1, name);
  return SEEDBED_REAL(sysconf, name);
}

}  // extern "C"

#else

namespace seedbed {

bool guard_symbols_linked() { return false; }

}  // namespace seedbed

#endif
