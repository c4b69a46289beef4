# Every folder here that has a CMakeLists.txt is a test binary or a test script.
if(SEEDBED_LIBRARY_ONLY)
  # A glob, so that a build that was configured before the folder existed notices it.
  file(GLOB runner CONFIGURE_DEPENDS determinism/CMakeLists.txt)
  if(runner)
    add_subdirectory(budget)
    add_subdirectory(determinism)
  endif()
  if(SEEDBED_FUZZ)
    add_subdirectory(fuzz)
  endif()
  return()
endif()

find_package(GTest REQUIRED)
include(GoogleTest)
seedbed_kind(test OPTIONS -Og DEPENDS seedbed::run GTest::gtest
  HEADERS ${seedbed_cold_headers} <gtest/gtest.h>)
file(GLOB folders CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */CMakeLists.txt)
foreach(folder IN LISTS folders)
  cmake_path(GET folder PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()
