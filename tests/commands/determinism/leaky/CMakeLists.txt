# A protocol with a mutant for each way in which the machine leaks into a run.
add_library(leaky STATIC leaky.cc)
target_link_libraries(leaky PUBLIC seedbed::run seedbed::check PRIVATE seedbed_options)
seedbed_compile_as(cold leaky)
