seedbed_test(core DEPENDS seedbed::core)
# Tests of the arena compare addresses that they gave back.
target_compile_options(core_test PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-use-after-free>)
