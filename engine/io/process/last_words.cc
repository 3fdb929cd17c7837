#include "engine/io/process/last_words.h"

#include <errno.h>
#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "engine/base/secrets/secret_forms.h"

namespace runbook {

using std::chrono::milliseconds;

namespace {

constexpr std::size_t kReadAtOnce = std::size_t{64} << 10;

// Of the second half of a secret so few bytes give nothing away.
constexpr std::size_t kShortestTail = 4;

std::string without_blanks(std::string_view text) {
  std::string rest(text);
  std::erase_if(rest, [](char c) { return kBetweenBytes.find(c) != std::string_view::npos; });
  return rest;
}

}  // namespace

void LastWords::mask(std::string_view name, std::string_view value) {
  if (value.size() >= kShortestSecret) {
    redactor_.add(name, value);
    secrets_.emplace_back(name, value);
  }
}

void LastWords::take(FileDescriptor pipe, Stream stream, std::filesystem::path log) {
  fcntl(pipe.get(), F_SETFL, O_NONBLOCK);
  Pipe& taken = pipes_.emplace_back(redactor_);
  taken.end = std::move(pipe);
  taken.name = stream == Stream::out ? "out" : "err";
  taken.log = std::move(log);
}

void LastWords::read_for(milliseconds duration, int other) {
  const auto end = clock_.steady() + duration;
  for (milliseconds left = duration; !read_once(left, other) && left.count() > 0;) {
    left = std::chrono::ceil<milliseconds>(end - clock_.steady());
  }
}

bool LastWords::read_once(milliseconds longest, int other) {
  std::vector<pollfd> entries{{.fd = other, .events = POLLIN, .revents = 0}};
  for (const Pipe& pipe : pipes_) {
    entries.push_back({.fd = pipe.end.get(), .events = POLLIN, .revents = 0});
  }
  poll(entries.data(), entries.size(), static_cast<int>(std::max<long>(longest.count(), 0)));
  auto entry = entries.begin() + 1;
  std::erase_if(pipes_, [&](Pipe& pipe) { return (entry++)->revents != 0 && !read(pipe); });
  return entries.front().revents != 0;
}

void LastWords::read_to_end() {
  while (!pipes_.empty()) {
    read_once(std::chrono::hours{1}, -1);
  }
}

bool LastWords::read(Pipe& pipe) {
  char buffer[kReadAtOnce];
  const ssize_t count = ::read(pipe.end.get(), buffer, sizeof buffer);
  if (count < 0) {
    return errno == EINTR || errno == EAGAIN;
  }
  if (!pipe.log.empty()) {
    hear(pipe, {buffer, static_cast<std::size_t>(count)});
  }
  return count > 0;
}

// Masked before it is cut into lines: tools print a key over several.
void LastWords::hear(Pipe& pipe, std::string_view text) {
  const bool is_end = text.empty();
  if (!pipe.is_begun) {
    pipe.beginning += text;
    std::optional<std::string> begun = without_tail(pipe.beginning, is_end);
    if (!begun) {
      return;
    }
    pipe.beginning = *std::move(begun);
    pipe.is_begun = true;
    text = pipe.beginning;
  }
  const LineSplitter::Sink sink = [&](std::string_view line) { write(pipe, line); };
  pipe.lines.feed(pipe.masked.write(text), sink);
  if (is_end) {
    pipe.lines.feed(pipe.masked.finish(), sink);
    pipe.lines.finish(sink);
  }
}

std::optional<std::string> LastWords::without_tail(std::string_view text, bool is_end) const {
  std::vector<std::size_t> ends;  // in the text, behind each character that counts
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (kBetweenBytes.find(text[at]) == std::string_view::npos) {
      ends.push_back(at + 1);
    }
  }
  const std::string said = without_blanks(text);
  std::size_t hidden = 0;
  std::string_view of;
  for (const auto& [name, value] : secrets_) {
    std::set<std::string> forms = secret_forms(value);
    forms.merge(loose_secret_forms(value));
    for (const std::string& each : forms) {
      const std::string form = without_blanks(each);
      if (form.size() <= kShortestTail) {
        continue;
      }
      if (!is_end && form.find(said) != std::string::npos) {
        return std::nullopt;
      }
      for (std::size_t length = std::min(said.size(), form.size() - 1);
           length >= kShortestTail && length > hidden; --length) {
        if (said.compare(0, length, form, form.size() - length) == 0) {
          hidden = length;
          of = name;
        }
      }
    }
  }
  return hidden == 0 ? std::string(text)
                     : fmt::format("[secret {}]{}", of, text.substr(ends[hidden - 1]));
}

void LastWords::say(const std::filesystem::path& log, std::string_view line) {
  Pipe ours(redactor_);
  ours.name = "end";
  ours.log = log;
  write(ours, line);
}

void LastWords::write(Pipe& pipe, std::string_view line) {
  if (!pipe.file.valid()) {
    mkdir(pipe.log.parent_path().c_str(), 0700);  // the first line of a run may be one of these
    pipe.file =
        FileDescriptor(open(pipe.log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  }
  const std::string text =
      fmt::format("{} {} {}\n", format_timestamp(clock_.now()), pipe.name, line);
  if (::write(pipe.file.get(), text.data(), text.size()) < 0) {
    pipe.file.reset();  // a full disk: perhaps there is room for the next line
  }
}

}  // namespace runbook
