# A process here spends its time in system calls, so the library is compiled for a short build.
find_package(Threads REQUIRED)
seedbed_library(real DEPENDS
  seedbed::core seedbed::child seedbed::world seedbed::run Threads::Threads WARM)
