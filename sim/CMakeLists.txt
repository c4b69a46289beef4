# Who may link whom is the architecture (docs/ARCHITECTURE.md): each folder names what it uses.
foreach(folder core child guest image world trace fault history check workload run programs
               compose real explore report driver)
  file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cc ${folder}/*/*.cc)
  if(sources)
    add_subdirectory(${folder})
  endif()
endforeach()
