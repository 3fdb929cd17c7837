# The C++ test programs. support/register.cmake finds the other tests.
include(support/targets.cmake)

# Until ctest has measured the tests it starts them in this order, so the directories with long tests come first.
foreach(folder crash fakes/teranode modules recipes/crib)
  add_subdirectory(${folder})
endforeach()
foreach(folder cli testing cluster check io io/http stdlib service recipe view step journal store lua base)
  add_subdirectory(engine/${folder})
endforeach()
foreach(folder lint bench fuzz)
  add_subdirectory(${folder})
endforeach()
runbook_declare_test_units()

get_property(test_programs GLOBAL PROPERTY RUNBOOK_TEST_PROGRAMS)
file(CONFIGURE OUTPUT registration.cmake @ONLY CONTENT [=[
set(top [[@CMAKE_SOURCE_DIR@]])
set(catch_version @Catch2_VERSION_MAJOR@)
include("${top}/tests/support/register.cmake")
register_table()
@test_programs@]=])
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/registration.cmake)
