# Every folder here or in the four groups that has a CMakeLists.txt is a test binary or a script.
# Their names are unique, and the build has each directly below tests/.
if(SEEDBED_LIBRARY_ONLY)
  # A glob, so that a build that was configured before the folder existed notices it.
  file(GLOB runner CONFIGURE_DEPENDS commands/determinism/CMakeLists.txt)
  if(runner)
    add_subdirectory(budget)
    add_subdirectory(commands/determinism determinism)
    add_subdirectory(sanitizers)
  endif()
  if(SEEDBED_FUZZ)
    add_subdirectory(engine/fuzz fuzz)
  endif()
  return()
endif()

find_package(GTest REQUIRED)
include(GoogleTest)
include(SeedbedTests)
option(SEEDBED_SLOW_TESTS "Build the programs that only slow tests need" ON)
seedbed_kind(test OPTIONS -Og DEPENDS seedbed::run GTest::gtest
  HEADERS ${seedbed_cold_headers} <gtest/gtest.h>)
file(GLOB folders CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt
  commands/*/CMakeLists.txt engine/*/CMakeLists.txt programs/*/CMakeLists.txt
  systems/*/CMakeLists.txt)
foreach(folder IN LISTS folders)
  cmake_path(GET folder PARENT_PATH folder)
  cmake_path(GET folder FILENAME name)
  add_subdirectory(${folder} ${name})
endforeach()
