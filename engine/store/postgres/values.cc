#include "engine/store/postgres/values.h"

#include <array>
#include <utility>

#include <boost/endian/conversion.hpp>

#include "engine/store/postgres/libpq.h"

namespace runbook::postgres {
namespace {

// Object IDs of the built-in types, from pg_type.
constexpr unsigned kBooleanType = 16;
constexpr unsigned kByteaType = 17;
constexpr unsigned kBigintType = 20;
constexpr unsigned kTextType = 25;
constexpr unsigned kByteaArrayType = 1001;
constexpr unsigned kTextArrayType = 1009;
constexpr unsigned kBigintArrayType = 1016;

constexpr std::size_t kWord = 4;
constexpr std::size_t kArrayHeader = 5 * kWord;  // dimensions, flags, type, size, lower bound

void write_big_endian(std::string& out, std::uint64_t value, std::size_t size) {
  std::array<char, sizeof value> bytes{};
  boost::endian::store_big_u64(reinterpret_cast<unsigned char*>(bytes.data()), value);
  out.append(bytes.data() + bytes.size() - size, size);
}

std::int64_t read_big_endian(std::string_view bytes) {
  const bool is_negative = !bytes.empty() && static_cast<signed char>(bytes.front()) < 0;
  std::uint64_t value = is_negative ? ~std::uint64_t{0} : 0;
  for (const char byte : bytes) {
    value = value << 8 | static_cast<unsigned char>(byte);
  }
  return static_cast<std::int64_t>(value);
}

std::vector<std::string_view> array_elements(std::string_view bytes) {
  std::vector<std::string_view> elements;
  for (std::size_t position = kArrayHeader; position < bytes.size();) {
    const auto length = static_cast<std::size_t>(read_big_endian(bytes.substr(position, kWord)));
    elements.push_back(bytes.substr(position + kWord, length));
    position += kWord + elements.back().size();
  }
  return elements;
}

}  // namespace

Array Array::of_integers() {
  return {kBigintArrayType, kBigintType};
}

Array Array::of_bytes() {
  return {kByteaArrayType, kByteaType};
}

Array Array::of_texts() {
  return {kTextArrayType, kTextType};
}

void Array::add(std::int64_t value) {
  write_big_endian(elements_, sizeof value, kWord);
  write_big_endian(elements_, static_cast<std::uint64_t>(value), sizeof value);
  ++size_;
}

void Array::add(std::string_view value) {
  write_big_endian(elements_, value.size(), kWord);
  elements_ += value;
  ++size_;
}

void Arguments::add(std::string_view text) {
  values_.push_back({kTextType, std::string(text)});
}

void Arguments::add(Bytea value) {
  values_.push_back({kByteaType, std::string(value.bytes)});
}

void Arguments::add(const Array& array) {
  std::string bytes;
  bytes.reserve(kArrayHeader + array.elements_.size());
  for (const unsigned word : {1U, 0U, array.element_type_, array.size_, 1U}) {
    write_big_endian(bytes, word, kWord);
  }
  bytes += array.elements_;
  values_.push_back({array.type_, std::move(bytes)});
}

void Arguments::add_integer(std::optional<std::int64_t> value) {
  values_.push_back({kBigintType, std::nullopt});
  if (value) {
    write_big_endian(values_.back().bytes.emplace(), static_cast<std::uint64_t>(*value),
                     sizeof *value);
  }
}

void Arguments::add_boolean(bool value) {
  values_.push_back({kBooleanType, std::string(1, value ? '\1' : '\0')});
}

Result::Result(pg_result* result) : result_(result, libpq().PQclear) {}

bool Result::next() {
  return static_cast<std::size_t>(++row_) < size();
}

std::size_t Result::size() const {
  return result_ ? static_cast<std::size_t>(libpq().PQntuples(result_.get())) : 0;
}

bool Result::is_null(int column) const {
  return libpq().PQgetisnull(result_.get(), row_, column) != 0;
}

std::int64_t Result::integer(int column) const {
  return read_big_endian(view(column));
}

std::string_view Result::view(int column) const {
  return {libpq().PQgetvalue(result_.get(), row_, column),
          static_cast<std::size_t>(libpq().PQgetlength(result_.get(), row_, column))};
}

std::vector<std::string> Result::texts(int column) const {
  const std::vector<std::string_view> elements = array_elements(view(column));
  return {elements.begin(), elements.end()};
}

std::vector<std::int64_t> Result::integers(int column) const {
  std::vector<std::int64_t> values;
  for (const std::string_view element : array_elements(view(column))) {
    values.push_back(read_big_endian(element));
  }
  return values;
}

}  // namespace runbook::postgres
