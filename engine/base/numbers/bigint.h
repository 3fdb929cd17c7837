#pragma once
// Amounts on chain: whole numbers of 256 bits, computed exactly or refused, never a double.

#include <array>
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

namespace runbook {

/// A whole number from -2^255 to 2^256 - 1: all of Solidity's int256 and uint256. A result that
/// does not fit is Error(bigint_arithmetic), and so is a division by zero. It is plain bytes, so
/// that Lua can hold it.
class Bigint {
 public:
  using Word = std::array<std::uint8_t, 32>;  ///< as the EVM has it: highest byte first

  constexpr Bigint() = default;
  Bigint(std::int64_t value);

  /// Reads "-12" or "0x1f", and "0.5 ether", "2 gwei" or "1 wei" as so many wei. Throws
  /// Error(bigint_invalid) for other text, and Error(bigint_arithmetic) if the number does not fit.
  static Bigint parse(std::string_view text);
  /// Reads an amount with so many decimals, 77 at most: "1.5" with 6 is 1500000. Knows neither 0x
  /// nor units. Throws likewise, and Error(bigint_invalid) if a digit but 0 would be lost.
  static Bigint parse(std::string_view text, unsigned decimals);
  static Bigint of_unsigned(const Word& word);
  static Bigint of_signed(const Word& word);  ///< two's complement

  std::string text() const;                      ///< decimal
  std::string hex() const;                       ///< "0x0", "-0x1f"
  std::string text_in(unsigned decimals) const;  ///< "0.5", not "0.50"; bigint_invalid above 77
  Word word() const;                             ///< two's complement if negative
  bool is_negative() const { return negative_; }
  /// Returns it as a double. Throws Error(bigint_arithmetic) beyond 2^53, where that is not exact.
  double number() const;

  Bigint operator-() const;
  friend Bigint operator+(const Bigint& a, const Bigint& b);
  friend Bigint operator-(const Bigint& a, const Bigint& b);
  friend Bigint operator*(const Bigint& a, const Bigint& b);
  /// Rounds towards zero, as Solidity does; the remainder has the sign of `a`.
  friend Bigint operator/(const Bigint& a, const Bigint& b);
  friend Bigint operator%(const Bigint& a, const Bigint& b);
  /// Returns the number to the power of `exponent`. Throws Error(bigint_arithmetic) if that
  /// exponent is negative, or the result does not fit.
  Bigint power(const Bigint& exponent) const;

  bool operator==(const Bigint&) const = default;
  std::strong_ordering operator<=>(const Bigint& other) const;

 private:
  struct Exact;

  std::array<std::uint64_t, 4> limbs_{};  ///< magnitude, lowest first
  std::uint64_t negative_ = 0;            ///< 0 or 1; 0 for zero
};

/// Returns the decimals of "wei", "gwei" or "ether": 0, 9 or 18. Throws Error(bigint_invalid) for
/// others.
unsigned unit_decimals(std::string_view unit);

}  // namespace runbook
