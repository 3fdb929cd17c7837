#include "tests/fakes/teranode/program/settings.h"

#include <cstdlib>
#include <fstream>

#include "tests/fakes/teranode/program/text.h"

namespace teranode {

namespace {

void read(std::istream& stream, const std::string& start,
          std::map<std::string, std::string>& values) {
  for (std::string line; std::getline(stream, line);) {
    line = trimmed(line);
    const std::size_t equals = line.find('=');
    if (!line.starts_with('#') && line.starts_with(start) && equals != std::string::npos) {
      values[trimmed(line.substr(0, equals))] = trimmed(line.substr(equals + 1));
    }
  }
}

std::string variable(const std::string& name, const std::string& otherwise) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? otherwise : value;
}

}  // namespace

Settings::Settings() {
  std::ifstream shipped("settings.conf");
  read(shipped, "", values_);
  std::ifstream program("/proc/self/exe", std::ios::binary);
  program.seekg(-1000, std::ios::end);
  read(program, "standin_", values_);
  std::ifstream local("settings_local.conf");
  read(local, "", values_);
}

std::string Settings::get(const std::string& key, const std::string& otherwise) const {
  std::string name = key + "." + variable("SETTINGS_CONTEXT", "");
  while (name.size() > key.size() && !values_.contains(name)) {
    name.erase(name.rfind('.'));
  }
  const auto found = values_.find(name);
  std::string value = variable(key, found == values_.end() ? otherwise : found->second);
  for (std::size_t at = value.find("${"); at != std::string::npos; at = value.find("${", at)) {
    const std::size_t end = value.find('}', at);
    if (end == std::string::npos) {
      break;
    }
    const std::string other = get(value.substr(at + 2, end - at - 2));
    value.replace(at, end + 1 - at, other);
    at += other.size();
  }
  return value;
}

int Settings::number(const std::string& key, int otherwise) const {
  const std::string value = get(key);
  return value.empty() ? otherwise : std::atoi(value.c_str());
}

std::string Settings::listing() const {
  std::string text;
  for (const auto& [key, value] : values_) {
    if (key.find('.') == std::string::npos) {
      text += key + (std::getenv(key.c_str()) == nullptr ? "=" : "[ENV]=") + get(key) + "\n";
    }
  }
  return text;
}

int fault(const std::string& key, const std::string& service) {
  const std::string text = ", " + Settings().get(key) + ",";
  const std::size_t at = text.find(" " + service);
  const std::size_t end = at + 1 + service.size();
  const bool is_there = at != std::string::npos && (text[end] == ' ' || text[end] == ',');
  return is_there ? std::atoi(text.c_str() + end) : -1;
}

}  // namespace teranode
