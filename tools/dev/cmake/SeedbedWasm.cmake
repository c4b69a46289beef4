# The build for WebAssembly. Emscripten has none of Seedbed's libraries, so they are compiled from
# SEEDBED_WASM_SOURCES. That folder has their sources in protobuf/, fmt/ and zlib/, and the
# libraries that are only headers in include/.
enable_language(C)
set(sources ${SEEDBED_WASM_SOURCES})
set(SEEDBED_PROTOCOLS raft two_phase_commit calvin saga crdt crdt_counter CACHE STRING "" FORCE)
add_compile_options(-fwasm-exceptions)
add_link_options(-fwasm-exceptions)

# seedbed_wasm_library(NAME ALIAS HEADERS files...)
function(seedbed_wasm_library name alias headers)
  add_library(${name} STATIC ${ARGN})
  add_library(${alias} ALIAS ${name})
  target_include_directories(${name} SYSTEM PUBLIC ${headers})
  target_compile_options(${name} PRIVATE -w)
endfunction()

set(runtime ${sources}/protobuf/src/google/protobuf)
file(GLOB files ${runtime}/*.cc ${runtime}/io/*.cc ${runtime}/stubs/*.cc)
set(unused_schemas api duration field_mask source_context struct timestamp type wrappers)
list(JOIN unused_schemas "|" unused_schemas)
list(FILTER files EXCLUDE REGEX "(test[^/]*|/(${unused_schemas})[.]pb[.]cc)$")
seedbed_wasm_library(wasm_protobuf protobuf::libprotobuf ${sources}/protobuf/src ${files})
seedbed_wasm_library(wasm_fmt fmt::fmt ${sources}/fmt/include ${sources}/fmt/src/format.cc)
file(GLOB files ${sources}/zlib/*.c)
list(FILTER files EXCLUDE REGEX "/gz[^/]*$")
seedbed_wasm_library(wasm_zlib ZLIB::ZLIB ${sources}/zlib ${files})
foreach(headers Boost::context nlohmann_json::nlohmann_json)
  add_library(${headers} INTERFACE IMPORTED GLOBAL)
  target_include_directories(${headers} INTERFACE ${sources}/include)
endforeach()

# This machine's protoc has the version of the sources.
find_program(SEEDBED_PROTOC protoc REQUIRED)
add_executable(protobuf::protoc IMPORTED GLOBAL)
set_target_properties(protobuf::protoc PROPERTIES IMPORTED_LOCATION ${SEEDBED_PROTOC})

seedbed_declare_kinds()
add_subdirectory(sim)
add_subdirectory(protocols)
add_subdirectory(tools/wasm)
