#include "engine/lua/source.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include <luajit-2.1/lua.hpp>

#include "engine/base/numbers/hash.h"

namespace runbook::lua {

void SourceIndex::add(const std::string& chunk_name, std::string_view source) {
  if (chunk_name.starts_with('@')) {
    sources_.insert_or_assign(chunk_name.substr(1), Source{.text = std::string(source)});
    literals_.reset();
  }
}

void SourceIndex::add_required(std::string source) {
  required_.push_back(std::move(source));
  literals_.reset();
}

const std::string& SourceIndex::literals() {
  if (!literals_) {
    literals_.emplace();
    for (const auto& [name, source] : sources_) {
      *literals_ += find_literals(source.text);
    }
    for (const std::string& source : required_) {
      *literals_ += find_literals(source);
    }
  }
  return *literals_;
}

std::string SourceIndex::full_name(const std::string& short_name) const {
  if (!short_name.starts_with("...")) {
    return short_name;
  }
  const std::string_view tail = std::string_view(short_name).substr(3);
  for (const auto& [name, source] : sources_) {
    if (name.ends_with(tail)) {
      return name;
    }
  }
  return short_name;
}

std::string_view SourceIndex::line(const std::string& name, int number) const {
  const auto found = sources_.find(name);
  std::string_view text = found == sources_.end() ? std::string_view() : found->second.text;
  for (int at = 1; at < number; ++at) {
    text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
  }
  return text.substr(0, text.find('\n'));
}

const FunctionSource& SourceIndex::of(lua_State* L, int index) {
  lua_Debug record{};
  lua_pushvalue(L, index);
  if (lua_getinfo(L, ">S", &record) == 0 || record.source[0] != '@') {
    return nowhere_;
  }
  const auto found = sources_.find(std::string_view(record.source + 1));
  if (found == sources_.end()) {
    return nowhere_;
  }
  Source& source = found->second;
  const auto known = source.known.find(record.linedefined);
  if (known != source.known.end()) {
    return known->second;
  }
  if (!source.scanned) {
    source.functions = find_functions(source.text);
    source.scanned = true;
  }
  return source.known.emplace(record.linedefined, look_up(found->first, source, record.linedefined))
      .first->second;
}

FunctionSource SourceIndex::look_up(const std::string& name, const Source& source, int line) {
  FunctionSource result{fmt::format("{}:{}", name, line), 0};
  const auto here = [line](const FunctionSpan& span) { return span.line == line; };
  if (std::ranges::count_if(source.functions, here) == 1) {
    const FunctionSpan& span = *std::ranges::find_if(source.functions, here);
    result.hash =
        short_hash(std::string_view(source.text).substr(span.begin, span.end - span.begin));
  }
  return result;
}

}  // namespace runbook::lua
