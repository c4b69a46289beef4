# Each folder of parts/ is a library that systems share. Every other folder is a system that a
# scenario can name; list.txt lists them.
file(GLOB folders CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
  parts/*/CMakeLists.txt */CMakeLists.txt)
if(EMSCRIPTEN)  # other systems need processes, or libsodium
  list(JOIN SEEDBED_PROTOCOLS "|" systems)
  list(FILTER folders INCLUDE REGEX "^(parts|${systems})/")
  list(REMOVE_ITEM folders parts/crypto/CMakeLists.txt)
endif()
foreach(folder IN LISTS folders)
  cmake_path(GET folder PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()
seedbed_library(registry DEPENDS seedbed::run COLD)
# The builds with sanitizers link only the protocols that they test.
set(SEEDBED_PROTOCOLS "" CACHE STRING "The protocols of the registry; empty for all")
if(SEEDBED_PROTOCOLS)
  seedbed_register(seedbed_registry ${SEEDBED_PROTOCOLS})
else()
  seedbed_register(seedbed_registry ${seedbed_protocols})
endif()
