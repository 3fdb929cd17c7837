#pragma once
// Keeps an inotify watch on each directory of a checkout, while directories are created and
// renamed.

#include <filesystem>
#include <set>
#include <string>

#include "engine/files/inotify.h"

namespace runbook {

class SourceWatches {
 public:
  // The names of the other watches. No directory of the project has them.
  static constexpr const char* kGitDirectory = ".";       ///< each one with an index
  static constexpr const char* kOwnGitDirectory = "./";   ///< the one with the checkout's HEAD
  static constexpr const char* kStateDirectory = "././";  ///< for announced reads

  /// `inotify` must outlive it. `state_directory` may be empty.
  SourceWatches(Inotify& inotify, std::filesystem::path root, std::string run_directory,
                std::filesystem::path state_directory);

  /// Watches what is new since the last call. Its listings cause no events.
  void update();
  /// Makes the next update() search the whole checkout again, because events were lost.
  void invalidate() { is_current_ = false; }
  bool is_current() const { return is_current_; }
  /// Returns why some directories are not watched; empty if all are.
  const std::string& problem() const { return problem_; }
  /// Returns false if the event is a read in one of the watched directories, which it ignores.
  bool handle(const Inotify::Event& event);

 private:
  void add_under(const std::string& start);
  bool check(int failure);
  bool rename(const std::string& from, const std::string& to);
  void handle_new_entry(const Inotify::Event& event);

  Inotify& inotify_;
  std::filesystem::path root_, state_directory_;
  std::string run_directory_;
  bool is_current_ = false;
  bool has_moved_directories_ = false;
  std::string problem_;
  std::set<std::string> created_;  ///< watched from the next update() on
};

}  // namespace runbook
