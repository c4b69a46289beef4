# seedbed_wasm_program(NAME EXPORT sources...): NAME.wasm, and NAME.js, which loads it. JavaScript
# can call the function EXPORT, and gets a promise of its result.
function(seedbed_wasm_program name export)
  set(fibers ${PROJECT_SOURCE_DIR}/sim/core/wasm/fiber_switch.js)
  add_executable(${name} ${ARGN})
  seedbed_compile_as(cold ${name})
  set_target_properties(${name} PROPERTIES LINK_DEPENDS ${fibers} SEEDBED_LEAN ON)
  # Above -O1, Emscripten needs a later Binaryen than the one that conda-forge gives it.
  target_link_options(${name} PRIVATE -O1 -Wno-version-check -Wno-experimental
    --no-entry --js-library=${fibers}
    -sJSPI -sJSPI_EXPORTS=seedbed_run_fiber,${export} -sSTACK_OVERFLOW_CHECK=2 -sSTACK_SIZE=1MB
    -sEXPORTED_FUNCTIONS=_seedbed_run_fiber,_${export},_free
    -sEXPORTED_RUNTIME_METHODS=stringToNewUTF8,UTF8ToString
    -sALLOW_MEMORY_GROWTH -sMAXIMUM_MEMORY=1GB -sFILESYSTEM=0 -sDYNAMIC_EXECUTION=0
    -sMODULARIZE -sEXPORT_NAME=loadProgram -sENVIRONMENT=worker,node)
endfunction()

seedbed_wasm_program(simulator seedbed_answer simulator.cc stand_ins.cc)
target_link_libraries(simulator PRIVATE
  seedbed::play seedbed::registry seedbed::check_optional nlohmann_json::nlohmann_json)
# This saves a fourteenth of the download.
set(features exception-handling bulk-memory sign-ext nontrapping-float-to-int mutable-globals
  reference-types multivalue)
list(TRANSFORM features PREPEND --enable-)
add_custom_command(TARGET simulator POST_BUILD WORKING_DIRECTORY $<TARGET_FILE_DIR:simulator>
  COMMAND wasm-opt -O1 --reorder-functions ${features} simulator.wasm -o simulator.wasm)

seedbed_wasm_program(fiber_program use_stack ${PROJECT_SOURCE_DIR}/tests/wasm/fiber_program.cc)
target_link_libraries(fiber_program PRIVATE seedbed::core)

add_subdirectory(grader)
