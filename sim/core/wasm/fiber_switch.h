// What fibers need in WebAssembly, beside the two functions of Boost.Context that fiber_switch.cc
// defines. Private to fiber.cc.
#pragma once

// Emscripten's runtime has this function of the Itanium C++ ABI, but its header lacks it.
namespace __cxxabiv1 {  // NOLINT(bugprone-reserved-identifier)
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" void* __cxa_get_globals();
}  // namespace __cxxabiv1

// Lets the context `to` continue as soon as the running fiber has returned from its entry.
extern "C" void seedbed_leave_fiber(void* to);
