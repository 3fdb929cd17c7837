#include "engine/web/model/search_text.h"

#include <cstdlib>
#include <memory>
#include <string>

#include <utf8proc.h>

namespace runbook::web {

std::string search_text(const std::string& text) {
  const std::unique_ptr<utf8proc_uint8_t, void (*)(void*)> folded(
      utf8proc_NFKC_Casefold(reinterpret_cast<const utf8proc_uint8_t*>(text.c_str())), std::free);
  return folded ? reinterpret_cast<const char*>(folded.get()) : text;  // null: it is not UTF-8
}

}  // namespace runbook::web
