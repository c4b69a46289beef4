# How targets are made here: one library for each folder, one test binary for each folder of tests.
include_guard(GLOBAL)
include(${CMAKE_CURRENT_LIST_DIR}/SeedbedCombine.cmake)
include(${CMAKE_CURRENT_LIST_DIR}/SeedbedPrecompiled.cmake)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
if(NOT EMSCRIPTEN)
  set(CMAKE_POSITION_INDEPENDENT_CODE ON)
endif()

# In somebody else's project these are theirs to decide.
if(PROJECT_IS_TOP_LEVEL)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
  find_program(CCACHE ccache)
endif()
if(PROJECT_IS_TOP_LEVEL AND CCACHE)
  # Objects are kept that were made with precompiled headers, and serve every clone on the machine.
  set(CMAKE_CXX_COMPILER_LAUNCHER
    env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1
    CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 ${CCACHE})
endif()
if(PROJECT_IS_TOP_LEVEL)
  list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER sh ${CMAKE_CURRENT_LIST_DIR}/keep_warnings)
  list(PREPEND CMAKE_CXX_LINKER_LAUNCHER sh ${CMAKE_CURRENT_LIST_DIR}/keep_warnings)
endif()

add_library(seedbed_options INTERFACE)
# Position-independent code need not let a program replace our functions one by one: without
# -fno-semantic-interposition GCC inlines none of them, not even within a file.
target_compile_options(seedbed_options INTERFACE
  -Wall -Wextra -Wno-missing-field-initializers -fno-omit-frame-pointer
  $<$<PLATFORM_ID:Linux>:-fno-semantic-interposition>)
# Programs do not name the folder of their sources. ccache makes the paths relative by itself.
if(PROJECT_IS_TOP_LEVEL AND NOT CCACHE)
  target_compile_options(seedbed_options INTERFACE -fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
endif()
# GCC clears and copies structs of some hundred bytes by `rep stos` and `rep movs`, which take
# longer to start than plain stores take to finish.
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64 AND SEEDBED_COMBINE)
  target_compile_options(seedbed_options INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:-mstringop-strategy=libcall>)
endif()
# A system's libraries may want the runtime of a later compiler than the one in use (Debian 13 has
# GCC 13 beside 14). It is there when the program runs.
target_link_options(seedbed_options INTERFACE $<$<PLATFORM_ID:Linux>:-Wl,--allow-shlib-undefined>)
# Without these ccache does not know a precompiled header again.
target_compile_options(seedbed_options INTERFACE
  $<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>
  $<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>)
# Where folders are compiled at once, GCC takes their files for headers.
if(SEEDBED_COMBINE)
  target_compile_options(seedbed_options INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endif()
# GCC collects its garbage only above 1 GB. The scripts grant each compiler 2 GB.
if(PROJECT_IS_TOP_LEVEL)
  target_compile_options(seedbed_options INTERFACE
    $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)
endif()
if(SEEDBED_SANITIZE)
  target_compile_options(seedbed_options INTERFACE
    -fsanitize=${SEEDBED_SANITIZE} -fno-sanitize-recover=undefined)
  target_link_options(seedbed_options INTERFACE -fsanitize=${SEEDBED_SANITIZE})
endif()

# seedbed_generated_sources(TARGET files...): adds files that custom commands write. These commands
# also get a target of their own. Otherwise they, and so all units of TARGET, would wait until the
# libraries that TARGET links are complete.
function(seedbed_generated_sources target)
  set(number 1)  # a target may have several calls
  while(TARGET ${target}_generate_${number})
    math(EXPR number "${number} + 1")
  endwhile()
  add_custom_target(${target}_generate_${number} DEPENDS ${ARGN})
  add_dependencies(${target} ${target}_generate_${number})
  target_sources(${target} PRIVATE ${ARGN})
endfunction()

# seedbed_protobuf(TARGET protos...): generates sim/x/y.pb.h from sim/x/y.proto. All protos are
# named from the root of the repository, in imports and in #include. (protobuf_generate names them
# from their own folder, so that two files of one name collide.)
function(seedbed_protobuf target)
  set(generated "")
  foreach(proto ${ARGN})
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${proto})
    string(REGEX REPLACE "\\.proto$" "" stem ${PROJECT_BINARY_DIR}/${path})
    add_custom_command(
      OUTPUT ${stem}.pb.cc ${stem}.pb.h
      COMMAND protobuf::protoc --cpp_out=${PROJECT_BINARY_DIR} -I ${PROJECT_SOURCE_DIR} ${proto}
      DEPENDS ${proto} protobuf::protoc
      VERBATIM)
    list(APPEND generated ${stem}.pb.cc ${stem}.pb.h)
  endforeach()
  if(generated)
    seedbed_generated_sources(${target} ${generated})
  endif()
endfunction()

# seedbed_files(RESULT PATTERN [DEEPER_PATTERN]): the files of the current folder and of its
# sub-folders, except below a sub-folder that has a CMakeLists.txt of its own.
function(seedbed_files result pattern)
  file(GLOB files CONFIGURE_DEPENDS ${pattern} */${pattern} ${ARGN})
  file(GLOB others */CMakeLists.txt */*/CMakeLists.txt)
  foreach(other IN LISTS others)
    cmake_path(GET other PARENT_PATH folder)
    foreach(file IN LISTS files)
      cmake_path(IS_PREFIX folder ${file} belongs_to_other)
      if(belongs_to_other)
        list(REMOVE_ITEM files ${file})
      endif()
    endforeach()
  endforeach()
  set(${result} ${files} PARENT_SCOPE)
endfunction()

# seedbed_link_optional(TARGET libraries...): every program that links TARGET gets the libraries,
# unless it has the property SEEDBED_LEAN (tools/cli/common/partial_program.h). Static and object
# libraries are not linked, so they do not get them either, and can be built without them.
function(seedbed_link_optional target)
  set(type $<TARGET_PROPERTY:TYPE>)
  set(is_not_linked $<STREQUAL:${type},STATIC_LIBRARY>,$<STREQUAL:${type},OBJECT_LIBRARY>)
  set(is_wanted $<NOT:$<OR:${is_not_linked},$<BOOL:$<TARGET_PROPERTY:SEEDBED_LEAN>>>>)
  foreach(library IN LISTS ARGN)
    target_link_libraries(${target} INTERFACE
      $<BUILD_INTERFACE:$<${is_wanted}:${library}>> $<INSTALL_INTERFACE:${library}>)
  endforeach()
endfunction()

# seedbed_library(NAME DEPENDS targets... [COLD|WARM|HOT|OPTIMISED] ...): every .cc and .proto of
# the current folder and its parts becomes seedbed_NAME (alias seedbed::NAME), linked with exactly
# the named targets. SeedbedPrecompiled.cmake explains COLD and WARM. A HOT library handles every
# message, and an OPTIMISED protocol is compiled like the kernel. For ALONE, GROUPS and WARM_GROUPS
# see seedbed_combine(). Two libraries can share a folder: one has ONLY some sources, and the other
# everything EXCEPT those.
function(seedbed_library name)
  cmake_parse_arguments(ARG "COLD;WARM;HOT;OPTIMISED" ""
    "DEPENDS;ALONE;GROUPS;WARM_GROUPS;ONLY;EXCEPT" ${ARGN})
  seedbed_files(sources *.cc */*/*.cc)
  seedbed_files(headers *.h */*/*.h)
  seedbed_files(protos *.proto)
  foreach(files ARG_ALONE ARG_ONLY ARG_EXCEPT)
    list(TRANSFORM ${files} PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
  endforeach()
  list(REMOVE_ITEM sources ${ARG_EXCEPT})
  list(REMOVE_ITEM protos ${ARG_EXCEPT})
  if(ARG_ONLY)
    set(sources ${ARG_ONLY})
    set(protos "")
  endif()
  add_library(seedbed_${name} STATIC ${sources} ${headers})
  add_library(seedbed::${name} ALIAS seedbed_${name})
  set_target_properties(seedbed_${name} PROPERTIES EXPORT_NAME ${name})
  # Above sim/run, each unit costs more than a second for its precompiled header alone. Later
  # versions of protoc have other local names than those that seedbed_include_messages() knows.
  set(combined_protos "")
  if(seedbed::run IN_LIST ARG_DEPENDS AND Protobuf_VERSION VERSION_LESS 4)
    set(combined_protos ${protos})
  endif()
  seedbed_combine(seedbed_${name} FILES ${sources} PROTOS ${combined_protos}
    ALONE ${ARG_ALONE} GROUPS ${ARG_GROUPS} WARM_GROUPS ${ARG_WARM_GROUPS})
  if(protos)
    seedbed_protobuf(seedbed_${name} ${protos})
  endif()
  target_include_directories(seedbed_${name} PUBLIC
    $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}>
    $<INSTALL_INTERFACE:include/seedbed>)
  target_compile_features(seedbed_${name} PUBLIC cxx_std_20)
  target_link_libraries(seedbed_${name}
    PUBLIC ${ARG_DEPENDS} PRIVATE $<BUILD_INTERFACE:seedbed_options>)
  # GCC stops inlining when a large unit has grown by 40 %, which leaves calls to the smallest
  # functions. See docs/decisions/0011-what-the-kernel-costs.md.
  if(ARG_HOT AND SEEDBED_COMBINE)
    target_compile_options(seedbed_${name} PRIVATE
      $<$<CXX_COMPILER_ID:GNU>:--param=inline-unit-growth=200>)
  endif()
  if(ARG_COLD)
    seedbed_compile_as(cold seedbed_${name})
  elseif(ARG_WARM AND seedbed_warm_needs_own_header)
    seedbed_compile_as(warm seedbed_${name})
  elseif(ARG_WARM)
    seedbed_compile_as(kernel seedbed_${name})
    target_compile_options(seedbed_${name} PRIVATE $<$<CONFIG:Release>:-O1>)
  elseif(seedbed::run IN_LIST ARG_DEPENDS AND NOT ARG_OPTIMISED)
    seedbed_compile_as(protocol seedbed_${name})
  else()
    seedbed_compile_as(kernel seedbed_${name})
  endif()
  set_property(GLOBAL APPEND PROPERTY SEEDBED_LIBRARIES seedbed_${name})
endfunction()

# seedbed_text_files(TARGET NAMESPACE FUNCTION FOLDER files...): defines a function that returns the
# texts of those files of FOLDER in a std::map, by their names. A file *.sh loses its comment lines
# and its last newline, because a scenario may hold its text, whose hash reproducers keep.
function(seedbed_text_files target namespace function folder)
  set(entries "")
  foreach(file IN LISTS ARGN)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${folder}/${file})
    file(READ ${folder}/${file} text)
    if(file MATCHES "\\.sh$")
      string(REGEX REPLACE "\n *#[^\n]*" "" text "\n${text}")
      string(STRIP "${text}" text)
    endif()
    cmake_path(GET file FILENAME name)
    string(APPEND entries "{\"${name}\", R\"text(${text})text\"},\n")
  endforeach()
  file(CONFIGURE OUTPUT ${function}.cc @ONLY CONTENT [[
#include <map>
#include <string>
namespace @namespace@ {
std::map<std::string, std::string> @function@() { return {@entries@}; }
}
]])
  target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${function}.cc)
endfunction()

# seedbed_embed_file(TARGET FUNCTION FILE): defines seedbed::FUNCTION(), which returns the bytes of
# the file as a std::string_view.
function(seedbed_embed_file target function file)
  set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/embed_file.cmake)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/${function}.cc)
  add_custom_command(OUTPUT ${source}
    COMMAND ${CMAKE_COMMAND} -DINPUT=${file} -DOUTPUT=${source} -DFUNCTION=${function} -P ${script}
    DEPENDS ${file} ${script}
    COMMENT "Embedding ${function}"
    VERBATIM)
  seedbed_generated_sources(${target} ${source})
endfunction()
