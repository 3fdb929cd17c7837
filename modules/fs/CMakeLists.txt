runbook_library(module_fs SOURCES fs.cc copy.cc creation_mode.cc look.cc calls.cc change.cc checksum.cc description.cc listed_patterns.cc overlay.cc preview.cc writing.cc LINK runbook_io)
