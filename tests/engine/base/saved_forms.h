#pragma once
// One text as other programs save it.

#include <iconv.h>

#include <map>
#include <stdexcept>
#include <string>

namespace runbook {

/// As Windows writes it, with its mark. `encoding`: "UTF-16LE" or "UTF-16BE".
inline std::string in_utf16(std::string text, const char* encoding = "UTF-16LE") {
  const iconv_t converter = iconv_open(encoding, "UTF-8");
  text.insert(0, "\xEF\xBB\xBF");  // becomes the mark
  std::string bytes(2 * text.size(), '\0');
  char* from = text.data();
  char* to = bytes.data();
  std::size_t left = text.size();
  std::size_t room = bytes.size();
  const std::size_t result = iconv(converter, &from, &left, &to, &room);
  iconv_close(converter);
  if (result != 0) {
    throw std::runtime_error("iconv cannot write " + std::string(encoding));
  }
  bytes.resize(bytes.size() - room);
  return bytes;
}

/// `text`, UTF-8 with \n, as Notepad, PowerShell and spreadsheets save it: by what they do to it.
inline std::map<std::string, std::string> saved_forms(const std::string& text) {
  std::string windows;
  for (const char c : text) {
    windows += c == '\n' ? "\r\n" : std::string(1, c);
  }
  return {{"as it is", text},
          {"byte-order mark", "\xEF\xBB\xBF" + text},
          {"line ends of Windows", windows},
          {"UTF-16", in_utf16(windows)},
          {"UTF-16, big end first", in_utf16(text, "UTF-16BE")},
          {"no line end at the end", text.substr(0, text.find_last_not_of('\n') + 1)},
          {"empty lines at the end", text + "\n\n"}};
}

}  // namespace runbook
