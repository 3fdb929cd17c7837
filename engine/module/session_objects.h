#pragma once
// The in-memory state that modules keep between the calls of a session.

#include <map>
#include <memory>
#include <typeindex>

namespace runbook {

/// Holds one object of each type, created on first use. Loop thread only.
class SessionObjects {
 public:
  template <typename T>
  T& get() {
    std::shared_ptr<void>& object = objects_[typeid(T)];
    if (object == nullptr) {
      object = std::make_shared<T>();
    }
    return *static_cast<T*>(object.get());
  }

 private:
  std::map<std::type_index, std::shared_ptr<void>> objects_;
};

}  // namespace runbook
