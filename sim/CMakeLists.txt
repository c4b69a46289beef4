# Who may link whom is the architecture (docs/ARCHITECTURE.md): each folder names what it uses.
set(folders core os world trace fault history check workload run programs
  real explore report play learn driver)
if(EMSCRIPTEN)  # a browser has no processes, files or sockets
  list(REMOVE_ITEM folders os programs real driver)
endif()
foreach(folder IN LISTS folders)
  file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.cc ${folder}/*/*.cc)
  if(sources)
    add_subdirectory(${folder})
  endif()
endforeach()
