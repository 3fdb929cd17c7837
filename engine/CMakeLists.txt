# Reading order: main → cli → runner → resume → session → recipe → lua → step → journal → store. Each folder lists its own sources.
foreach(folder base io store journal advice files step service module lua recipe session resume operator runner check view report web notify cluster plan testing cli)
  add_subdirectory(${folder})
endforeach()
