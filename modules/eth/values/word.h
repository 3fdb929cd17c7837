#pragma once
// Words of 32 bytes: hashes, salts, and what the ABI makes of a value.

#include "engine/module/module.h"

namespace runbook::eth {

/// Returns the word that begins with these bytes, and has zeros behind them. REQUIRES: at most 32.
Digest word_with(std::string_view bytes);
/// Returns the 32 bytes of a word.
std::string word_bytes(const Digest& word);
/// Returns the word that an option gives as hex. Throws Error(Code::option_invalid), which names
/// `function` and the option, if it has another length, and Error(Code::encoding_invalid) if it is
/// no hex. REQUIRES: the option is given.
Digest word_option(Call& call, std::string_view function, std::string_view name);

}  // namespace runbook::eth
