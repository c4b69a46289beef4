# guard_symbols.cc undoes what a fortified compiler defines, before it includes anything. The others
# have macros of their own.
if(EMSCRIPTEN)
  set(of_other_platform stack_pool.cc crash/last_words.cc)
  # Its <sys/random.h> uses size_t without declaring it.
  set_source_files_properties(guard/guard_symbols.cc PROPERTIES COMPILE_OPTIONS -includestddef.h)
else()
  set(of_other_platform wasm/fiber_switch.cc wasm/stack_pool.cc)
endif()
seedbed_library(core HOT DEPENDS Boost::context fmt::fmt EXCEPT ${of_other_platform}
  GROUPS /arena/ /guard/ /crash/
  ALONE guard/guard_symbols.cc guard/guard_doors.cc guard/guard_locks.cc guard/guard_exits.cc
  guard/guard_old_glibc.cc)
set_source_files_properties(guard/guard_symbols.cc PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
# A sanitizer calls some of these before it has set itself up.
set_source_files_properties(guard/guard_doors.cc guard/guard_locks.cc guard/guard_exits.cc
  guard/guard_old_glibc.cc PROPERTIES COMPILE_OPTIONS -fno-sanitize=all SKIP_PRECOMPILE_HEADERS ON)
# The file has hundreds of functions, made by deeply nested macros.
set_property(SOURCE guard/guard_doors.cc APPEND PROPERTY
  COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:-ftrack-macro-expansion=0>)
if(SEEDBED_SANITIZE)
  set_source_files_properties(guard/guard_doors.cc PROPERTIES
    COMPILE_DEFINITIONS SEEDBED_SANITIZED)
endif()

option(SEEDBED_GUARD "Refuse the machine's clock, randomness, threads and files in a run" ON)
if(NOT SEEDBED_GUARD)
  target_compile_definitions(seedbed_core PRIVATE SEEDBED_NO_GUARD)
endif()
target_link_libraries(seedbed_core PUBLIC ${CMAKE_DL_LIBS})
