#pragma once
// The rows that one statement changes besides events, in the form that runbook.apply_changes reads.

#include <cstddef>
#include <string>
#include <string_view>

#include "engine/base/json.h"
#include "engine/base/state_keys.h"
#include "engine/store/postgres/values.h"
#include "engine/store/store.h"

namespace runbook::postgres {

class Changes {
 public:
  /// Adds the blobs, open calls, nonces and project state of a commit. Signed transactions are
  /// encrypted; throws Error(state_key_missing) if there is one and `keys` is empty.
  void add_rows(const Append& append, const StateKeys& keys);
  /// Adds a record to one of the lists, such as "files".
  void add_record(const char* list, Json record);
  /// Adds bytes, and returns the index by which a record names them.
  int add_content(std::string_view bytes);

  bool empty() const { return lists_.is_null(); }
  /// The total size of the contents.
  std::size_t bytes() const { return bytes_; }
  /// Returns the argument `changes`; an empty string if there are none.
  std::string text() const { return empty() ? std::string() : dump_json(lists_); }
  const Array& contents() const { return contents_; }

 private:
  Json lists_;
  Array contents_ = Array::of_bytes();
  int count_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace runbook::postgres
