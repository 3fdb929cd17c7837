# Third-party libraries, as SYSTEM so that our warnings are ours. Static archives are preferred for what every
# command pays at start-up; libcurl (with its 38 shared libraries) is opened on first use and never linked.
find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)

function(runbook_dependency name header library)
  find_path(${name}_INCLUDE ${header} REQUIRED)
  add_library(dependency_${name} INTERFACE)
  target_include_directories(dependency_${name} SYSTEM INTERFACE ${${name}_INCLUDE})
  if(library)
    find_library(${name}_LIBRARY NAMES lib${library}.a ${library} REQUIRED)
    target_link_libraries(dependency_${name} INTERFACE ${${name}_LIBRARY})
  endif()
endfunction()

runbook_dependency(luajit luajit-2.1/lua.hpp luajit-5.1)
target_include_directories(dependency_luajit SYSTEM INTERFACE ${luajit_INCLUDE}/luajit-2.1)
target_link_libraries(dependency_luajit INTERFACE m ${CMAKE_DL_LIBS})
runbook_dependency(sqlite sqlite3.h sqlite3)
target_link_libraries(dependency_sqlite INTERFACE Threads::Threads ${CMAKE_DL_LIBS} m)
runbook_dependency(json nlohmann/json.hpp "")
runbook_dependency(boost boost/unordered/unordered_flat_set.hpp "")  # since 1.81
# Asio keeps two frames of coroutines for reuse, and a step needs more. malloc's own cache keeps several of each size.
target_compile_definitions(dependency_boost INTERFACE
  BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_SEPARATE_COMPILATION BOOST_ASIO_DISABLE_AWAITABLE_FRAME_RECYCLING)
# Every source that includes Asio needs its compiled part, and the precompiled header includes Asio.
add_library(asio_functions STATIC engine/io/asio.cc)
target_include_directories(asio_functions SYSTEM PRIVATE ${boost_INCLUDE})
target_compile_definitions(asio_functions PRIVATE $<TARGET_PROPERTY:dependency_boost,INTERFACE_COMPILE_DEFINITIONS>)
target_link_libraries(dependency_boost INTERFACE asio_functions Threads::Threads)
# Boost.Process v2 is header-only before Boost 1.86.
add_library(dependency_boost_process INTERFACE)
target_link_libraries(dependency_boost_process INTERFACE dependency_boost)
if(EXISTS ${boost_INCLUDE}/boost/process/v2/src.hpp)
  target_compile_definitions(dependency_boost_process INTERFACE BOOST_PROCESS_USE_STD_FS)
else()
  foreach(library boost_process boost_filesystem)
    find_library(${library}_LIBRARY NAMES lib${library}.a ${library} REQUIRED)
    target_link_libraries(dependency_boost_process INTERFACE ${${library}_LIBRARY})
  endforeach()
endif()
runbook_dependency(yaml yaml-cpp/yaml.h yaml-cpp)
runbook_dependency(toml toml++/toml.h "")
runbook_dependency(dtl dtl/dtl.hpp "")
runbook_dependency(mustache kainjow/mustache.hpp "")
runbook_dependency(openssl openssl/evp.h crypto)
target_link_libraries(dependency_openssl INTERFACE Threads::Threads ${CMAKE_DL_LIBS})
runbook_dependency(secp256k1 secp256k1_recovery.h secp256k1)
runbook_dependency(utf8proc utf8proc.h utf8proc)
runbook_dependency(fmt fmt/core.h fmt)
if(fmt_LIBRARY MATCHES "\\.so$")  # Debian has no archive
  add_library(fmt_functions STATIC engine/base/fmt_functions.cc)
  target_include_directories(fmt_functions SYSTEM PRIVATE ${fmt_INCLUDE})
  set_target_properties(dependency_fmt PROPERTIES INTERFACE_LINK_LIBRARIES fmt_functions)
endif()
runbook_dependency(spdlog spdlog/spdlog.h "")
target_compile_definitions(dependency_spdlog INTERFACE SPDLOG_FMT_EXTERNAL)
runbook_dependency(curl curl/curl.h "")  # headers only: opened with dlopen by engine/io/http/http_curl
find_path(libpq_INCLUDE libpq-fe.h PATH_SUFFIXES postgresql REQUIRED)
runbook_dependency(libpq libpq-fe.h "")  # headers only: opened with dlopen by engine/store/postgres/libpq
runbook_dependency(zlib zlib.h z)
runbook_dependency(cli11 CLI/CLI.hpp "")
runbook_dependency(cryptopp cryptopp/keccak.h cryptopp)
