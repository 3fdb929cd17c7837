#pragma once
// Arguments and results of statements, in PostgreSQL's binary format.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

struct pg_result;

namespace runbook::postgres {

/// A bytea. Users' text is stored as bytes, because it may contain NUL or invalid UTF-8.
struct Bytea {
  std::string_view bytes;
};

/// A one-dimensional array.
class Array {
 public:
  static Array of_integers();  ///< bigint[]
  static Array of_bytes();     ///< bytea[]
  static Array of_texts();     ///< text[]

  void add(std::int64_t value);
  void add(std::string_view value);

 private:
  friend class Arguments;
  Array(unsigned type, unsigned element_type) : type_(type), element_type_(element_type) {}

  unsigned type_;
  unsigned element_type_;
  std::uint32_t size_ = 0;
  std::string elements_;
};

/// Every integer is sent as bigint, and every string as text.
class Arguments {
 public:
  template <typename Integer>
  requires std::is_integral_v<Integer>
  void add(Integer value) {
    if constexpr (std::is_same_v<Integer, bool>) {
      add_boolean(value);
    } else {
      add_integer(static_cast<std::int64_t>(value));
    }
  }
  /// An empty optional is NULL.
  template <typename Integer>
  void add(const std::optional<Integer>& value) {
    add_integer(value ? std::optional(static_cast<std::int64_t>(*value)) : std::nullopt);
  }
  void add(std::string_view text);
  void add(Bytea value);
  void add(const Array& array);

  struct Value {
    unsigned type = 0;
    std::optional<std::string> bytes;
  };
  const std::vector<Value>& values() const { return values_; }

 private:
  void add_integer(std::optional<std::int64_t> value);
  void add_boolean(bool value);

  std::vector<Value> values_;
};

/// The rows that a statement has returned. Call next() before reading the first one.
class Result {
 public:
  Result() = default;
  explicit Result(pg_result* result);  ///< takes ownership

  bool next();
  std::size_t size() const;

  bool is_null(int column) const;
  /// Reads a smallint, integer, bigint or boolean. NULL is 0.
  std::int64_t integer(int column) const;
  /// Reads a text, name or bytea. NULL is empty. The view lives as long as this result.
  std::string_view view(int column) const;
  std::string text(int column) const { return std::string(view(column)); }
  /// Reads a text[] or bytea[] without NULL elements.
  std::vector<std::string> texts(int column) const;
  /// Reads a bigint[] without NULL elements.
  std::vector<std::int64_t> integers(int column) const;

 private:
  std::shared_ptr<pg_result> result_;
  int row_ = -1;
};

}  // namespace runbook::postgres
