add_executable(counted_work main.cc)
target_link_libraries(counted_work PRIVATE
  seedbed::registry seedbed::check echo_messages seedbed_options)

add_executable(counted_guest guest.cc)
target_compile_features(counted_guest PRIVATE cxx_std_20)
target_link_libraries(counted_guest PRIVATE pthread)
target_link_options(counted_guest PRIVATE LINKER:--as-needed)

add_executable(counted_supervisor supervisor.cc)
target_link_libraries(counted_supervisor PRIVATE seedbed::servers seedbed::guest seedbed_options)
target_link_options(counted_supervisor PRIVATE LINKER:--wrap=clock_gettime,--wrap=timer_settime)
seedbed_compile_as(protocol counted_supervisor)
add_dependencies(counted_supervisor counted_guest)
# One target builds all that tools/dev/instructions runs.
add_dependencies(counted_work counted_supervisor)
