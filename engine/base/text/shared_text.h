#pragma once
// A text that many hold and nobody changes. It takes the room of one pointer, where a string takes
// that of four, and to copy it allocates nothing.

#include <string>
#include <string_view>
#include <utility>

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <boost/smart_ptr/intrusive_ref_counter.hpp>

namespace runbook {

class SharedText {
 public:
  SharedText() = default;
  explicit SharedText(std::string text)
      : held_(text.empty() ? nullptr : new Held(std::move(text))) {}

  bool empty() const { return !held_; }
  std::string_view text() const { return held_ ? held_->text : std::string_view(); }
  bool operator==(std::string_view other) const { return text() == other; }

 private:
  struct Held : boost::intrusive_ref_counter<Held> {
    explicit Held(std::string the_text) : text(std::move(the_text)) {}
    const std::string text;
  };
  boost::intrusive_ptr<const Held> held_;
};

}  // namespace runbook
