# The loader and the command line read the plan without linking the code that runs it.
seedbed_library(program_plan DEPENDS seedbed::core seedbed::run COLD)
seedbed_protobuf(seedbed_program_plan ${PROJECT_SOURCE_DIR}/sim/programs/supervision.proto)
