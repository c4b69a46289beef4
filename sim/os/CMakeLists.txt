seedbed_library(child DEPENDS seedbed::core WARM)  # process/ and secrets/
add_subdirectory(supervisor)
add_subdirectory(image)
