#pragma once
// Where a node keeps its blocks, so that they are there when it starts again.

#include <memory>
#include <string>
#include <vector>

namespace teranode {

/// Lines that are only added.
class Store {
 public:
  /// "sqlite:///name": a file in `folder`. "postgres://…": a table. Throws if it cannot be reached.
  static std::unique_ptr<Store> open(const std::string& url, const std::string& folder);

  virtual ~Store() = default;
  virtual std::vector<std::string> lines() = 0;
  virtual void add(const std::string& line) = 0;
};

}  // namespace teranode
