# `cmake --install`: the headers of public_headers.txt under include/seedbed (rooted includes work
# there as they do here; the component `headers`), the libraries, a package for
# find_package(seedbed), and the command with its scenarios (the component `command`).
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

get_property(libraries GLOBAL PROPERTY SEEDBED_LIBRARIES)
install(TARGETS ${libraries} EXPORT seedbed ARCHIVE DESTINATION ${CMAKE_INSTALL_LIBDIR})

# seedbed_install_command(TARGET SUFFIX [EXCLUDE_FROM_ALL]): the program, its data and the manual as
# the component commandSUFFIX, and the shared libraries that it needs as librariesSUFFIX.
function(seedbed_install_command target suffix)
  set(component COMPONENT command${suffix} ${ARGN})
  if(TARGET ${target})
    # Libraries that an archive brings along are found wherever it is unpacked, by each other as
    # well: that is what the older kind of tag is for. The link path has those of a user's prefix.
    # The build tree has the same path. Otherwise CMake would make room for it with empty entries,
    # which make the loader search the current folder.
    set_target_properties(${target} PROPERTIES BUILD_WITH_INSTALL_RPATH ON
      INSTALL_RPATH "$ORIGIN/../lib/seedbed" INSTALL_RPATH_USE_LINK_PATH ON)
    target_link_options(${target} PRIVATE LINKER:--disable-new-dtags)
    install(TARGETS ${target} RUNTIME_DEPENDENCY_SET ${target}_needs
      RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} ${component})
    install(RUNTIME_DEPENDENCY_SET ${target}_needs
      PRE_EXCLUDE_REGEXES "^ld-linux" "^lib(c|m|dl|rt|pthread|resolv)\\.so"
      LIBRARY DESTINATION lib/seedbed COMPONENT libraries${suffix} EXCLUDE_FROM_ALL)
  endif()
  # What running the examples leaves behind.
  set(products "/(__pycache__|[.]pytest_cache|node_modules|seedbed_reproducers|target)$")
  install(DIRECTORY exercises integrations nodes scenarios DESTINATION share/seedbed
    USE_SOURCE_PERMISSIONS ${component} REGEX ${products} EXCLUDE)
  install(FILES LICENSE DESTINATION share/doc/seedbed ${component})
  # The pages keep their paths, and so their links to each other.
  string(CONFIGURE [[
    set(root "@PROJECT_SOURCE_DIR@")
    file(GLOB top RELATIVE "${root}" "${root}/*.md")
    set(patterns docs/*.md docs/*.png docs/*.svg results/*.md results/*.svg protocols/*.md
      integrations/skills/*.md)
    list(TRANSFORM patterns PREPEND "${root}/")
    file(GLOB_RECURSE pages RELATIVE "${root}" ${patterns})
    foreach(page IN LISTS top pages)
      cmake_path(GET page PARENT_PATH folder)
      file(INSTALL "${root}/${page}"
        DESTINATION "${CMAKE_INSTALL_PREFIX}/share/doc/seedbed/${folder}")
    endforeach()
  ]] install_manual @ONLY)
  install(CODE "${install_manual}" ${component})
endfunction()
seedbed_install_command(seedbed "")
seedbed_install_command(seedbed_for_programs _for_programs EXCLUDE_FROM_ALL)

set(include_root ${CMAKE_INSTALL_INCLUDEDIR}/seedbed)
set(manifest ${CMAKE_CURRENT_LIST_DIR}/public_headers.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${manifest})
file(STRINGS ${manifest} public_headers REGEX "^[^#]")
if(SEEDBED_LIBRARY_ONLY)
  list(FILTER public_headers EXCLUDE REGEX "^tools/")
endif()
foreach(header IN LISTS public_headers)
  cmake_path(GET header PARENT_PATH folder)
  set(files ${PROJECT_SOURCE_DIR}/${header})
  if(header MATCHES "^(.*)\\.proto$")
    list(APPEND files ${PROJECT_BINARY_DIR}/${CMAKE_MATCH_1}.pb.h)
  endif()
  install(FILES ${files} DESTINATION ${include_root}/${folder} COMPONENT headers)
endforeach()

# A later release serves whoever asks for an earlier one: docs/reference/compatibility.md.
set(package ${CMAKE_INSTALL_LIBDIR}/cmake/seedbed)
install(EXPORT seedbed NAMESPACE seedbed:: FILE seedbedTargets.cmake DESTINATION ${package})
configure_package_config_file(${CMAKE_CURRENT_LIST_DIR}/seedbedConfig.cmake.in
  ${PROJECT_BINARY_DIR}/seedbedConfig.cmake INSTALL_DESTINATION ${package})
write_basic_package_version_file(${PROJECT_BINARY_DIR}/seedbedConfigVersion.cmake
  COMPATIBILITY AnyNewerVersion)
install(FILES ${PROJECT_BINARY_DIR}/seedbedConfig.cmake
  ${PROJECT_BINARY_DIR}/seedbedConfigVersion.cmake DESTINATION ${package})
