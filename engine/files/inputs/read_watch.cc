#include "engine/files/inputs/read_watch.h"

#include <sys/inotify.h>

#include <cstddef>
#include <ctime>
#include <fstream>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "engine/base/fs/file.h"
#include "engine/base/fs/own_reads.h"
#include "engine/base/path.h"
#include "engine/files/git/git_refs.h"
#include "engine/files/git/tracked_files.h"
#include "engine/files/inotify.h"
#include "engine/files/inputs/announced_reads.h"
#include "engine/files/inputs/source_directories.h"
#include "engine/files/inputs/source_watches.h"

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

std::filesystem::path state_directory_of(const std::filesystem::path& run_folder) {
  const std::filesystem::path runs = run_folder.parent_path();
  return runs.filename() == "runs" ? runs.parent_path() : "";
}

/// The watch of a link to a file reports no entry.
std::string name_of(const Inotify::Event& event) {
  return event.entry.empty() ? std::string(event.directory)
                             : join_path(event.directory, event.entry);
}

/// Returns the file that the event stands for. Python opens `__pycache__/a.TAG.pyc` instead of
/// `a.py` while that is unchanged.
std::string source_of(const Inotify::Event& event) {
  if (last_segment(event.directory) != kPythonCache || !event.entry.ends_with(".pyc")) {
    return name_of(event);
  }
  return join_path(parent_path(event.directory), event.entry.substr(0, event.entry.find('.'))) +
         ".py";
}

}  // namespace

class ReadWatch::Watch {
 public:
  Watch(Loop& loop, std::filesystem::path root, const std::filesystem::path& run_folder,
        const int& scans)
      : root_(std::move(root)),
        run_directory_(run_folder.lexically_relative(root_)),
        scans_(scans),
        announcements_(request_announcements(state_directory_of(run_folder))),
        sources_(inotify_, root_, run_directory_, state_directory_of(run_folder)),
        readable_(loop.context()) {
    constexpr std::size_t kQuicklyScannedDirectories = 100;
    if (inotify_.descriptor() >= 0) {
      readable_.assign(inotify_.descriptor());
    }
    sources_.update();
    may_git_scan_ = inotify_.size() > kQuicklyScannedDirectories && !git_work_tree(root_).empty();
  }
  ~Watch() { readable_.release(); }
  Watch(const Watch&) = delete;
  Watch& operator=(const Watch&) = delete;

  std::shared_ptr<CommandReads> begin_command() {
    drain();
    if (sources_.is_current() || running_.empty()) {
      sources_.update();
      drain();  // it has opened the files that name Git's directories
    }
    auto reads = std::make_shared<CommandReads>();
    reads->problem = sources_.is_current() ? sources_.problem() : kOverflow;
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
    read_events();
    for (const AnnouncedReads::Read& read : announced_.take_withheld()) {
      receive_read({read.mask, read.directory, read.entry});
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
  static constexpr const char* kOverflow =
      "the inotify queue overflowed (see fs.inotify.max_queued_events)";

  void read_events() {
    std::erase_if(running_, [](const auto& reads) { return reads.expired(); });
    if (!inotify_.read([this](const Inotify::Event& event) { receive(event); })) {
      sources_.invalidate();
      announced_ = {};
      for (const std::weak_ptr<CommandReads>& reads : running_) {
        reads.lock()->problem = kOverflow;
      }
    }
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
    if (event.directory == SourceWatches::kOwnGitDirectory && event.entry == "HEAD" &&
        scans_ == 0) {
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
    const struct stat status = followed_status(root_, name_of(event));
    return status.st_size > 0 && std::tie(status.st_ctim.tv_sec, status.st_ctim.tv_nsec) <
                                     std::tie(last_start_.tv_sec, last_start_.tv_nsec);
  }

  bool is_announced(const Inotify::Event& event) {
    if (announced_.empty() || (event.mask & IN_CLOSE_WRITE) != 0) {
      return false;
    }
    const bool is_git = event.directory == SourceWatches::kOwnGitDirectory;
    const struct stat status = followed_status(is_git ? git_directory_ : root_, name_of(event));
    return announced_.withhold(
        status, {event.mask, std::string(event.directory), std::string(event.entry)});
  }

  void receive(const Inotify::Event& event) {
    if (is_announcement(event.entry)) {
      if ((event.mask & IN_CREATE) != 0) {
        announced_.begin(std::string(event.entry));
      } else {
        announced_.end(std::string(event.entry));
      }
      return;
    }
    // The parent reports a listing too.
    const bool is_repeated = (event.mask & IN_ISDIR) != 0 && !event.entry.empty();
    if (!sources_.handle(event) && !is_repeated && !is_announced(event)) {
      receive_read(event);
    }
  }

  void receive_read(const Inotify::Event& event) {
    if ((event.mask & IN_CLOSE_WRITE) != 0 && !has_read_writable_file(event)) {
      return;
    }
    if (event.directory == SourceWatches::kGitDirectory ||
        event.directory == SourceWatches::kOwnGitDirectory) {
      receive_git_event(event);
      return;
    }
    if (!event.directory.empty() && event.directory == run_directory_) {
      // Of the files here, this one always exists, and `status` and `logs` do not read it.
      store_reads_ += event.entry == "children.lock" && !running_.empty() ? 1 : 0;
      return;
    }
    const bool is_listing = (event.mask & IN_ISDIR) != 0;
    const bool is_own = scans_ > 0 && (is_listing || event.entry.starts_with(".git"));
    if (is_own || (is_listing && last_segment(event.directory) == kPythonCache)) {
      return;
    }
    const bool is_git_setting = event.entry == ".gitignore" || event.entry == ".gitattributes" ||
                                event.entry == ".gitmodules";
    for (const std::weak_ptr<CommandReads>& reads : running_) {
      if (is_listing) {
        reads.lock()->listings.emplace(event.directory);
      } else if (!is_git_setting || !reads.lock()->certain_listings) {
        reads.lock()->files.insert(source_of(event));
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
                             read_events();
                             await_events();
                           }
                         });
  }

  std::filesystem::path root_;
  std::string run_directory_;
  const int& scans_;
  std::filesystem::path git_directory_ = GitRefs(root_).own_directory();
  FileDescriptor announcements_;
  AnnouncedReads announced_;
  Inotify inotify_;
  SourceWatches sources_;
  boost::asio::posix::stream_descriptor readable_;
  bool is_waiting_ = false;
  bool is_holding_index_ = false;
  bool may_git_scan_ = false;
  int store_reads_ = 0;
  timespec last_start_{};  ///< of a command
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
