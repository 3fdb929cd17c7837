# What is installed, and the packages that cpack makes of it: README.md says where all goes.
include(GNUInstallDirs)
set(documents ${CMAKE_INSTALL_DATADIR}/doc/runbook)

install(TARGETS runbook)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/recipes DESTINATION ${CMAKE_INSTALL_DATADIR}/runbook PATTERN tests EXCLUDE)

# `runbook demo`: its scripts and data, the file that pins anvil, and the mock Chainlink node.
install(DIRECTORY ${CMAKE_SOURCE_DIR}/examples/demo DESTINATION ${CMAKE_INSTALL_DATADIR}/runbook/examples
  REGEX "/demo/(chainlink|CMakeLists\\.txt|picture\\.mjs)$" EXCLUDE
  PATTERN "*_test.lua" EXCLUDE
  PATTERN node_modules EXCLUDE)
install(FILES ${CMAKE_SOURCE_DIR}/examples/package.json DESTINATION ${CMAKE_INSTALL_DATADIR}/runbook/examples)
install(TARGETS mock-chainlink-node DESTINATION libexec/runbook)
install(FILES ${CMAKE_SOURCE_DIR}/examples/demo/crib/LICENSE.chainlink DESTINATION ${documents})

# The manual, and the pages and examples that it links to, in the layout of the repository.
file(GLOB manual RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS
  ${CMAKE_SOURCE_DIR}/README.md ${CMAKE_SOURCE_DIR}/LICENSE ${CMAKE_SOURCE_DIR}/.github/*.md ${CMAKE_SOURCE_DIR}/examples/*.md
  ${CMAKE_SOURCE_DIR}/examples/*.lua ${CMAKE_SOURCE_DIR}/examples/parcel.sh ${CMAKE_SOURCE_DIR}/examples/lib/*.lua
  ${CMAKE_SOURCE_DIR}/examples/demo/*.md ${CMAKE_SOURCE_DIR}/examples/demo/*/*.md)
file(GLOB_RECURSE pages RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS
  ${CMAKE_SOURCE_DIR}/docs/* ${CMAKE_SOURCE_DIR}/examples/github/* ${CMAKE_SOURCE_DIR}/engine/*.md ${CMAKE_SOURCE_DIR}/modules/*.md
  ${CMAKE_SOURCE_DIR}/recipes/*.md ${CMAKE_SOURCE_DIR}/stdlib/*.md ${CMAKE_SOURCE_DIR}/tests/*.md)
list(FILTER pages EXCLUDE REGEX "/node_modules/|^docs/site/")
foreach(page IN LISTS manual pages)
  get_filename_component(directory ${page} DIRECTORY)
  install(FILES ${CMAKE_SOURCE_DIR}/${page} DESTINATION ${documents}/${directory})
endforeach()
install(FILES ${CMAKE_SOURCE_DIR}/LICENSE DESTINATION ${documents} RENAME copyright)
install(FILES Dockerfile DESTINATION ${documents})

# The skill for coding agents is a page of the manual with a header.
set(essentials ${CMAKE_SOURCE_DIR}/docs/essentials.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${essentials})
file(READ ${essentials} skill)
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/SKILL.md "---
name: runbook
description: Write, run and resume runbook recipes. Use it to convert a shell script or checklist to a recipe, or when a run has stopped.
---

${skill}")
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/SKILL.md DESTINATION ${CMAKE_INSTALL_DATADIR}/runbook/skills/runbook)

# What is linked into the program is copied with it, and so are its terms. Debian has them here.
file(STRINGS ${boost_INCLUDE}/boost/version.hpp boost_version REGEX "^#define BOOST_LIB_VERSION ")
string(REGEX REPLACE ".*\"([0-9]+)_([0-9]+).*" "\\1.\\2" boost_version "${boost_version}")
set(linked boost${boost_version}-dev cmark-gfm-dev crypto++-dev dtl-dev fmt-dev luajit-5.1-dev secp256k1-dev sqlite3-dev
  ssl-dev utf8proc-dev yaml-cpp-dev)
if(zstd_LIBRARY)
  list(APPEND linked zstd-dev)
endif()
foreach(library IN LISTS linked)
  install(FILES /usr/share/doc/lib${library}/copyright DESTINATION ${documents}/linked RENAME ${library} OPTIONAL)
endforeach()

# install_page(<folder> <file> <arguments of runbook>…): what the program prints, when it is installed. A page that ends
# with .gz is compressed.
function(install_page folder file)
  set(page ${CMAKE_CURRENT_BINARY_DIR}/${file})
  set(packed "")
  if(file MATCHES "\\.gz$")
    set(packed "COMMAND gzip -9n")
  endif()
  list(JOIN ARGN " " arguments)
  install(CODE "execute_process(COMMAND \"$<TARGET_FILE:runbook>\" ${arguments} ${packed}
    OUTPUT_FILE \"${page}\" COMMAND_ERROR_IS_FATAL ANY)")
  install(FILES ${page} DESTINATION ${CMAKE_INSTALL_DATADIR}/${folder})
endfunction()
install_page(man/man1 runbook.1.gz man)
install_page(bash-completion/completions runbook completion bash)
install_page(fish/vendor_completions.d runbook.fish completion fish)
install_page(zsh/site-functions _runbook completion zsh)
install_page(zsh/vendor-completions _runbook completion zsh)  # Debian's zsh looks here

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_FILE_NAME runbook-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_PACKAGE_CONTACT "the runbook authors <runbook@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Lua workflow engine with checkpointed, resumable steps")
set(CPACK_PACKAGE_DESCRIPTION "runbook runs operational procedures, written as Lua recipes, that drive
kubectl, helm, terraform, nomad, ssh, docker and other tools. Every step is
checkpointed. After a failure, a crash or a power loss, one command resumes
the run without repeating finished work. To see it, run: runbook demo")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION admin)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS libcurl4)  # opened when it is first needed: nothing is linked with it
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "ca-certificates, git, libpq5")  # for HTTPS, the checks of a resume, and a store in PostgreSQL
include(CPack)
