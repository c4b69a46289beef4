# The tests of `crdt` use it too.
add_library(text_definition STATIC EXCLUDE_FROM_ALL definition.cc)
target_link_libraries(text_definition PUBLIC seedbed::text PRIVATE seedbed_options)
seedbed_compile_as(kernel text_definition)
