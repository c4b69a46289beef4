# The kinds of code. Each has a precompiled header and, in a release, a level of optimisation, since
# GCC may refuse a header that was precompiled at another level. A missing include shows in
# clang-tidy and in the stage aarch64 of tools/test, which use no precompiled header.
#
#   kernel    sim/run, the layers below it, parts that do not use it, and Raft
#   protocol  code above sim/run in which runs spend their time
#   warm      code that runs once for a run, a fault or an operation, or waits for system calls
#   cold      code above sim/run in which no run spends its time: commands, searches and reports
#   test      code that uses GoogleTest
include_guard(GLOBAL)

# GCC 12 accepts the kernel's header at -O1, which spares the first build a header for warm code.
set(seedbed_warm_needs_own_header ON)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
  set(seedbed_warm_needs_own_header OFF)
endif()

# seedbed_kind(KIND [OPTIONS options...] [DEPENDS targets...] HEADERS headers...):
# declares a kind. OPTIONS apply to a release.
function(seedbed_kind kind)
  cmake_parse_arguments(ARG "" "" "OPTIONS;DEPENDS;HEADERS" ${ARGN})
  add_library(seedbed_${kind}_options INTERFACE)
  # A header serves only the units that have the same macros, among them those of these libraries.
  target_link_libraries(seedbed_${kind}_options INTERFACE
    seedbed_options Boost::context fmt::fmt protobuf::libprotobuf)
  target_include_directories(seedbed_${kind}_options INTERFACE
    ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
  # Programs get -fPIC too, instead of -fPIE, so that they can use the header of the libraries.
  target_compile_options(seedbed_${kind}_options INTERFACE
    $<$<PLATFORM_ID:Linux>:-fPIC> "$<$<CONFIG:Release>:${ARG_OPTIONS}>")

  set(name seedbed_precompiled_${kind})
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/${name}.cc CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/${name}.cc)
  target_link_libraries(${name} PRIVATE seedbed_${kind}_options ${ARG_DEPENDS})
  target_compile_features(${name} PRIVATE cxx_std_20)
  target_precompile_headers(${name} PRIVATE ${ARG_HEADERS})
  set_property(TARGET ${name} PROPERTY CXX_COMPILER_LAUNCHER
    sh ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/precompile_header ${CMAKE_CXX_COMPILER_LAUNCHER})
endfunction()

# seedbed_compile_as(KIND targets...)
function(seedbed_compile_as kind)
  foreach(target IN LISTS ARGN)
    set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:seedbed_${kind}_options>)
    target_precompile_headers(${target} REUSE_FROM seedbed_precompiled_${kind})
  endforeach()
endfunction()

# seedbed_warm_sources(files...): compiles these files of a kernel library as warm code.
function(seedbed_warm_sources)
  set_property(SOURCE ${ARGN} PROPERTY COMPILE_OPTIONS $<$<CONFIG:Release>:-O1>)
  set_property(SOURCE ${ARGN} PROPERTY SKIP_PRECOMPILE_HEADERS ${seedbed_warm_needs_own_header})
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
  seedbed_kind(warm OPTIONS -O1 HEADERS ${seedbed_kernel_headers} <filesystem> <fstream>)
  seedbed_kind(cold OPTIONS -Og DEPENDS seedbed::run HEADERS ${seedbed_cold_headers})
endfunction()
