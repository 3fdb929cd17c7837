#pragma once
// How text from outside, values and arguments are written for people: in views, and in messages.

#include <string>
#include <string_view>

#include "engine/base/json.h"

namespace runbook {

/// Returns the text without escape sequences and control characters, so that it cannot steer a
/// terminal. Of these, only \n and tabs stay.
std::string plain_text(std::string_view text);
/// Returns plain_text() on one line. Of more than `limit` bytes it keeps the beginning, cut at a
/// character, and puts "..." behind it.
std::string one_line(std::string_view text, std::size_t limit = 200);
/// Returns a value of the journal for people: strings and bigints bare, a secret as "[secret
/// NAME]", all else as JSON.
std::string value_text(const Json& value);
/// Returns the text as one word for a shell: quoted if it must be.
std::string shell_word(std::string_view text);
}  // namespace runbook
