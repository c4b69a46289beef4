# The kinds of code. Each has a precompiled header and, in a release, a level of optimisation, since
# GCC may refuse a header that was precompiled at another level. A missing include shows in the
# presets O0 and clang-asan, which precompile nothing.
#
#   kernel    sim/run, the layers below it, parts that do not use it, and Raft
#   protocol  code above sim/run in which runs spend their time
#   cold      other code above sim/run
#   test      code that uses GoogleTest
include_guard(GLOBAL)

# seedbed_kind(KIND [OPTIONS options...] [DEPENDS targets...] HEADERS headers...):
# declares a kind. OPTIONS apply to a release.
function(seedbed_kind kind)
  cmake_parse_arguments(ARG "" "" "OPTIONS;DEPENDS;HEADERS" ${ARGN})
  add_library(seedbed_${kind}_options INTERFACE)
  target_link_libraries(seedbed_${kind}_options INTERFACE seedbed_options Boost::context fmt::fmt)
  target_include_directories(seedbed_${kind}_options INTERFACE
    ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
  # Programs get -fPIC too, instead of -fPIE, so that they can use the header of the libraries.
  target_compile_options(seedbed_${kind}_options INTERFACE
    -fPIC "$<$<CONFIG:Release>:${ARG_OPTIONS}>")

  set(name seedbed_precompiled_${kind})
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/${name}.cc CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/${name}.cc)
  target_link_libraries(${name} PRIVATE
    seedbed_${kind}_options protobuf::libprotobuf ${ARG_DEPENDS})
  target_compile_features(${name} PRIVATE cxx_std_20)
  target_precompile_headers(${name} PRIVATE ${ARG_HEADERS})
  set_property(TARGET ${name} PROPERTY CXX_COMPILER_LAUNCHER
    sh ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/without_old_header ${CMAKE_CXX_COMPILER_LAUNCHER})
endfunction()

# seedbed_compile_as(KIND targets...)
function(seedbed_compile_as kind)
  foreach(target IN LISTS ARGN)
    set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:seedbed_${kind}_options>)
    target_precompile_headers(${target} REUSE_FROM seedbed_precompiled_${kind})
  endforeach()
endfunction()

# Angle brackets keep the clone's path out of the header, so the compiler cache serves every clone.
set(seedbed_kernel_headers
  <algorithm> <chrono> <deque> <functional> <map> <memory> <optional> <set> <span> <string>
  <variant> <vector> <fmt/format.h> <google/protobuf/generated_message_reflection.h>
  <google/protobuf/generated_message_util.h> <google/protobuf/message.h>
  <google/protobuf/repeated_field.h> <google/protobuf/wire_format.h>)
set(seedbed_protocol_headers ${seedbed_kernel_headers}
  <sim/check/checker.h> <sim/check/payload.h> <sim/history/history.pb.h> <sim/run/protocol.h>
  <sim/run/scenario.pb.h> <sim/world/env.h>)
set(seedbed_cold_headers ${seedbed_protocol_headers}
  <filesystem> <fstream> <sstream> <sim/run/run.h>)

# Declares the kinds of the libraries. tests/CMakeLists.txt declares its own.
function(seedbed_declare_kinds)
  # Protocols gain their speed from inlining. GCC's other passes of -O2 and -O3 take a third of
  # their compile time, and save few instructions: see results/build.md.
  set(inlining "")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set(inlining -O1 -finline-functions -finline-small-functions -findirect-inlining -fipa-sra
      -fstrict-aliasing -foptimize-sibling-calls)
  endif()
  seedbed_kind(kernel HEADERS ${seedbed_kernel_headers})
  seedbed_kind(protocol OPTIONS ${inlining} DEPENDS seedbed::run
    HEADERS ${seedbed_protocol_headers})
  seedbed_kind(cold OPTIONS -O1 DEPENDS seedbed::run HEADERS ${seedbed_cold_headers})
endfunction()
