#pragma once
// Texts, and bytes as texts.

#include <string>
#include <vector>

namespace teranode {

std::string lower(std::string text);
/// With a dot for each byte that is no ASCII character.
std::string printable(std::string bytes);
std::string trimmed(const std::string& text);
std::vector<std::string> split(const std::string& text, char at);
std::string base64(const std::string& bytes);
std::string to_hex(const std::string& bytes);
/// A number in so many bytes, the highest first, and back.
std::string big_endian(std::size_t number, int bytes);
std::size_t number_of(const std::string& bytes);
/// Throws if it is none.
std::string from_hex(const std::string& text);

}  // namespace teranode
