#pragma once
// One text is written in several ways: "é" is one character, or an "e" and an accent; an Ethereum
// address has capitals or not.

#include <string>
#include <string_view>

namespace runbook {

/// Returns the text with each accent in its letter (NFC); text that is not UTF-8 as it is.
std::string composed_form(std::string_view text);
/// Returns the same, with "ﬁ" as "fi" (NFKC): the form of passwords for keystores.
std::string compatible_form(std::string_view text);

/// Returns one text for all spellings of a name: composed_form(), with small letters in what looks
/// like an Ethereum address.
std::string shared_spelling(std::string_view name);

}  // namespace runbook
