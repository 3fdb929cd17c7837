#include "engine/files/inputs/read_watch.h"

#include <sys/inotify.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <ctime>
#include <fstream>
#include <set>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "engine/base/fs/change_stamp.h"
#include "engine/base/path.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/git_work.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inotify.h"
#include "engine/files/inputs/source_directories.h"

namespace runbook {
namespace {

/// Git changes to the top of its work tree. Processes of other users and containers are not seen.
bool is_git_status_running(const std::filesystem::path& top) {
  using namespace std::string_view_literals;
  std::error_code failed;
  for (std::filesystem::directory_iterator next("/proc", failed), end; !failed && next != end;
       next.increment(failed)) {
    const std::string& process = next->path().native();
    std::error_code hidden;
    if (!is_under(std::filesystem::read_symlink(process + "/cwd", hidden).native(), top.native())) {
      continue;
    }
    std::string command;
    std::getline(std::ifstream(process + "/cmdline"), command);
    if (last_segment(std::string_view(command).substr(0, command.find('\0'))) == "git" &&
        command.find("\0status\0"sv) != std::string::npos) {
      return true;
    }
  }
  return false;
}

}  // namespace

class ReadWatch::Watch {
 public:
  Watch(Loop& loop, std::filesystem::path root, const std::filesystem::path& run_folder,
        const int& scans)
      : root_(std::move(root)),
        run_directory_(run_folder.lexically_relative(root_)),
        scans_(scans),
        refs_(root_),
        readable_(loop.context()) {
    if (inotify_.descriptor() < 0) {
      problem_ = "inotify is not available (see fs.inotify.max_user_instances)";
      return;
    }
    readable_.assign(inotify_.descriptor());
    head_ = refs_.resolve("HEAD");
    watch_checkout();
  }
  ~Watch() { readable_.release(); }
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  std::shared_ptr<CommandReads> begin_command() {
    drain();
    if (running_.empty() && problem_.empty()) {
      restore_watches();
      drain();  // it may have opened HEAD
    }
    auto reads = std::make_shared<CommandReads>();
    reads->problem = problem_;
    // Git opens the index first, so a scan that began earlier gives this command no other sign.
    if (std::exchange(may_git_scan_, false)) {
      may_git_scan_ = is_git_status_running(git_work_tree(root_));
      drain();
    }
    if (may_git_scan_) {
      reads->certain_listings.emplace();
    }
    running_.push_back(reads);
    ::clock_gettime(CLOCK_REALTIME_COARSE, &last_start_);  // the clock of file times
    await_events();
    return reads;
  }

  void drain() {
    std::erase_if(running_, [](const auto& reads) { return reads.expired(); });
    const bool is_complete = inotify_.read([this](const Inotify::Event& event) { receive(event); });
    if (!is_complete) {
      for (const std::weak_ptr<CommandReads>& reads : running_) {
        reads.lock()->problem = "the inotify queue overflowed (see fs.inotify.max_queued_events)";
      }
    }
  }

  HeldGitFile hold_index(const GitRefs& refs) {
    drain();
    HeldGitFile index = refs.hold_index();
    is_holding_index_ = true;
    drain();
    is_holding_index_ = false;
    return index;
  }

  int store_reads() const { return store_reads_; }

 private:
  /// Names the watch of each directory with an index. No directory of the project has this name.
  static constexpr const char* kGitDirectory = ".";
  static constexpr const char* kOwnGitDirectory = "./";  ///< the one with the checkout's HEAD

  void watch_checkout() {
    constexpr std::size_t kQuicklyScannedDirectories = 100;
    SourceDirectories found = find_source_directories(root_);
    problem_ = found.problem;
    absent_submodules_.clear();
    if (const std::filesystem::path top = git_work_tree(root_); !top.empty()) {
      for (const std::string& path : uninitialized_submodules(top)) {
        absent_submodules_.push_back(top / path);
        found.names.push_back(name_from_root(root_, top, path));
      }
      may_git_scan_ = may_git_scan_ || found.names.size() > kQuicklyScannedDirectories;
    }
    removed_.clear();
    inotify_.forget_directories();
    for (const std::string& directory : found.names) {
      const int failure = add_watch(directory);
      if (failure == ENOSPC || failure == ENOMEM) {
        problem_ = "inotify has too few watches (see fs.inotify.max_user_watches)";
        break;
      }
      if (link_status(root_, join_path(directory, ".git")).st_mode != 0) {
        const std::filesystem::path own = GitRefs(root_ / directory).own_directory();
        std::error_code absent;
        const bool has_head = std::filesystem::equivalent(own, refs_.own_directory(), absent);
        inotify_.add(own, has_head ? kOwnGitDirectory : kGitDirectory, IN_OPEN);
      }
    }
    if (!run_directory_.starts_with("..")) {
      add_watch(run_directory_);
    }
    drain();  // the search has listed directories
  }

  /// IN_ACCESS would overflow the queue. Closing a directory ends a listing.
  int add_watch(const std::string& directory) {
    return inotify_.add(root_, directory, IN_CLOSE | IN_CREATE | IN_MOVED_TO);
  }

  /// A checkout, a pull or a new submodule adds directories, and a replaced one loses its watch.
  void restore_watches() {
    constexpr std::size_t kMostRemovedDirectories = 200;
    const std::string head = refs_.resolve("HEAD");
    if (std::exchange(head_, head) != head || removed_.size() > kMostRemovedDirectories ||
        std::ranges::any_of(absent_submodules_, is_initialized_submodule)) {
      watch_checkout();
    }
    std::erase_if(removed_, [this](const std::string& name) { return add_watch(name) != ENOENT; });
    for (const std::string& created : std::exchange(created_, {})) {
      for (const std::string& name : find_new_directories(root_, created, spare_watches_)) {
        spare_watches_ -= add_watch(name) == 0 ? 1U : 0U;
      }
    }
    drain();  // the search has listed directories
  }

  void note_opened_index() {
    may_git_scan_ = true;
    if (scans_ == 0) {
      for (const std::weak_ptr<CommandReads>& reads : running_) {
        reads.lock()->certain_listings.emplace();
      }
    }
  }

  void receive_git_event(const Inotify::Event& event) {
    if (event.directory == kOwnGitDirectory && event.entry == "HEAD" && scans_ == 0) {
      for (const std::weak_ptr<CommandReads>& reads : running_) {
        reads.lock()->has_opened_head = true;
      }
    }
    if (event.entry == "index" && !is_holding_index_) {
      note_opened_index();
    }
  }

  /// A file that was opened for writing, but has not changed, was only read. SQLite does that.
  bool has_read_writable_file(const Inotify::Event& event) const {
    if (running_.empty() || (!event.directory.empty() && event.directory == run_directory_)) {
      return false;
    }
    const struct stat status = link_status(root_, join_path(event.directory, event.entry));
    return status.st_size > 0 && std::tie(status.st_ctim.tv_sec, status.st_ctim.tv_nsec) <
                                     std::tie(last_start_.tv_sec, last_start_.tv_nsec);
  }

  void receive(const Inotify::Event& event) {
    if ((event.mask & IN_CLOSE_WRITE) != 0 && !has_read_writable_file(event)) {
      return;
    }
    if (event.directory == kGitDirectory || event.directory == kOwnGitDirectory) {
      receive_git_event(event);
      return;
    }
    if ((event.mask & IN_IGNORED) != 0) {
      removed_.emplace(event.directory);
      return;
    }
    if ((event.mask & (IN_CREATE | IN_MOVED_TO)) != 0) {
      if ((event.mask & IN_ISDIR) != 0 && event.directory != run_directory_) {
        created_.insert(join_path(event.directory, event.entry));
      }
      return;
    }
    if (!event.directory.empty() && event.directory == run_directory_) {
      // Of the files here, this one always exists, and `status` and `logs` do not read it.
      store_reads_ += event.entry == "children.lock" && !running_.empty() ? 1 : 0;
      return;
    }
    const bool is_listing = (event.mask & IN_ISDIR) != 0;
    const bool is_own = scans_ > 0 && (is_listing || event.entry.starts_with(".git"));
    if (is_own || is_listing != event.entry.empty()) {  // the parent reports a listing too
      return;
    }
    const bool is_git_setting = event.entry == ".gitignore" || event.entry == ".gitattributes" ||
                                event.entry == ".gitmodules";
    for (const std::weak_ptr<CommandReads>& reads : running_) {
      if (is_listing) {
        reads.lock()->listings.emplace(event.directory);
      } else if (!is_git_setting || !reads.lock()->certain_listings) {
        reads.lock()->files.insert(join_path(event.directory, event.entry));
      }
    }
  }

  void await_events() {
    if (running_.empty() || !readable_.is_open() || std::exchange(is_waiting_, true)) {
      return;
    }
    readable_.async_wait(boost::asio::posix::descriptor_base::wait_read,
                         [this](const boost::system::error_code& destroyed) {
                           if (!destroyed) {
                             is_waiting_ = false;
                             drain();
                             await_events();
                           }
                         });
  }

  std::filesystem::path root_;
  std::string run_directory_;
  const int& scans_;
  GitRefs refs_;
  std::string head_;
  Inotify inotify_;
  boost::asio::posix::stream_descriptor readable_;
  bool is_waiting_ = false;
  bool is_holding_index_ = false;
  bool may_git_scan_ = false;
  int store_reads_ = 0;
  timespec last_start_{};  ///< of a command
  std::string problem_;
  std::set<std::string> removed_;
  std::set<std::string> created_;      ///< watched from the next command on
  std::size_t spare_watches_ = 1'000;  ///< for those
  std::vector<std::filesystem::path> absent_submodules_;
  std::vector<std::weak_ptr<CommandReads>> running_;
};

ReadWatch::ReadWatch() = default;
ReadWatch::~ReadWatch() = default;

std::shared_ptr<CommandReads> ReadWatch::begin_command(Loop& loop,
                                                       const std::filesystem::path& root,
                                                       const std::filesystem::path& run_folder) {
  if (!watch_) {
    watch_ = std::make_unique<Watch>(loop, root, run_folder, scans_);
  }
  return watch_->begin_command();
}

void ReadWatch::drain() {
  if (watch_) {
    watch_->drain();
  }
}

HeldGitFile ReadWatch::hold_index(const GitRefs& refs) {
  return watch_ ? watch_->hold_index(refs) : refs.hold_index();
}

int ReadWatch::store_reads() const {
  return watch_ ? watch_->store_reads() : 0;
}

Task<void> ReadWatch::scan_checkout(Loop& loop, std::function<void()> work) {
  drain();
  ++scans_;
  co_await loop.blocking(std::move(work));
  drain();
  --scans_;
}

}  // namespace runbook
