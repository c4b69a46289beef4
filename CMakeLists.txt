cmake_minimum_required(VERSION 3.25)
project(seedbed VERSION 0.7.0 LANGUAGES CXX)

# A project that adds this one to its own gets the libraries, and builds those that it links. The
# rest it has to ask for.
option(SEEDBED_LIBRARY_ONLY "Build the library and the determinism runner, nothing else" OFF)
option(SEEDBED_PROGRAM "Build the command seedbed" ${PROJECT_IS_TOP_LEVEL})
option(SEEDBED_TESTS "Build the tests and benchmarks" ${PROJECT_IS_TOP_LEVEL})
option(SEEDBED_INSTALL "Install the libraries and the command" ${PROJECT_IS_TOP_LEVEL})
option(SEEDBED_FUZZ "Build the fuzzers, which takes Clang" OFF)
set(SEEDBED_SANITIZE "" CACHE STRING "Sanitizers, comma separated: address,undefined")
if(NOT PROJECT_IS_TOP_LEVEL)
  set(SEEDBED_COMBINE 64 CACHE STRING "How many files of a library are compiled at once")
  set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

list(APPEND CMAKE_MODULE_PATH ${CMAKE_CURRENT_SOURCE_DIR}/tools/dev/cmake)
include(SeedbedTargets)
include(SeedbedProtocols)

if(EMSCRIPTEN)  # the simulator of the static site, which tools/dev/play_site builds
  include(SeedbedWasm)
  return()
endif()

find_package(Boost 1.74 REQUIRED CONFIG COMPONENTS context)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
# Since version 22, Protocol Buffers needs Abseil, which only its own package file links. CMake's
# module serves where there is no such file, as on Debian 12.
if(NOT TARGET protobuf::libprotobuf)
  find_package(Protobuf CONFIG QUIET)
endif()
if(NOT TARGET protobuf::libprotobuf)
  find_package(Protobuf REQUIRED)
endif()
seedbed_declare_kinds()

add_subdirectory(sim)
add_subdirectory(protocols)
if(NOT SEEDBED_LIBRARY_ONLY)
  add_subdirectory(tools/cli)
endif()
if(SEEDBED_INSTALL)
  include(SeedbedInstall)
endif()
if(PROJECT_IS_TOP_LEVEL AND TARGET seedbed)
  include(SeedbedPackage)
endif()
if(SEEDBED_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
