#include "engine/io/process/watched_command.h"

#include <errno.h>
#include <fmt/format.h>
#include <string.h>
#include <sys/uio.h>

#include <memory>
#include <span>

#include "engine/base/text/valid_text.h"
#include "engine/io/process/program.h"

namespace runbook {

namespace {

constexpr std::size_t kLongestText = std::size_t{64} << 10;

/// Returns the text in quotes. Bytes that are not UTF-8 become U+FFFD.
std::string json_string(std::string_view text) {
  std::string quoted;
  append_json_string(quoted, valid_text(text));
  return quoted;
}

// Puts descriptors beside a message. REQUIRES: `room` has CMSG_SPACE of them, and outlives it.
void attach(msghdr& message, std::span<char> room, std::span<const int> descriptors) {
  message.msg_control = room.data();
  message.msg_controllen = room.size();
  cmsghdr* const header = CMSG_FIRSTHDR(&message);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(descriptors.size_bytes());
  memcpy(CMSG_DATA(header), descriptors.data(), descriptors.size_bytes());
}

std::vector<FileDescriptor> take_descriptors(msghdr& message) {
  std::vector<FileDescriptor> taken;
  for (cmsghdr* header = CMSG_FIRSTHDR(&message); header != nullptr;
       header = CMSG_NXTHDR(&message, header)) {
    for (std::size_t at = 0; CMSG_LEN(at + sizeof(int)) <= header->cmsg_len; at += sizeof(int)) {
      int descriptor = -1;
      memcpy(&descriptor, CMSG_DATA(header) + at, sizeof descriptor);
      taken.emplace_back(descriptor);
    }
  }
  return taken;
}

}  // namespace

WatchedCommand WatchedCommand::of(const ProcessSpec& spec) {
  WatchedCommand command;
  command.program = program_name(spec.argv.front());
  command.origin = spec.origin;
  command.grace = spec.grace;
  command.one_signal = spec.one_signal;
  return command;
}

// Without a tree of JSON: the reaper writes all commands that run, whenever there is news of one.
std::string WatchedCommand::to_text() const {
  std::string pairs;
  for (const auto& [pid, start] : apart) {
    pairs += fmt::format("{}[{},{}]", pairs.empty() ? "" : ",", pid, start);
  }
  return fmt::format(
      R"({{"announced":{},"apart":[{}],"call":{},"grace_ms":{},"group":{},"had":{},"log":{},)"
      R"("logs_out":{},"one_signal":{},"pipes":[{}],"program":{},"signalled":{}}})",
      announced, pairs, json_string(origin.call), grace.count(), group, static_cast<int>(had),
      json_string(origin.log.native()), origin.logs_out, one_signal, fmt::join(pipes, ","),
      json_string(program), signalled);
}

WatchedCommand WatchedCommand::from_json(const Json& json) {
  WatchedCommand command;
  command.group = json.at("group").get<int>();
  command.announced = json.at("announced").get<Ticks>();
  command.program = json.at("program").get<std::string>();
  command.origin.call = json.at("call").get<std::string>();
  command.origin.log = json.at("log").get<std::string>();
  command.origin.logs_out = json.at("logs_out").get<bool>();
  command.grace = std::chrono::milliseconds(json.at("grace_ms").get<std::int64_t>());
  command.one_signal = json.at("one_signal").get<bool>();
  command.had = static_cast<StopLevel>(json.at("had").get<int>());
  command.signalled = json.at("signalled").get<Ticks>();
  command.pipes = json.at("pipes").get<std::vector<unsigned long long>>();
  command.apart = json.at("apart").get<std::vector<std::pair<int, Ticks>>>();
  return command;
}

bool send_message(int socket, ReaperMessage::Head head, int descriptor) {
  iovec part{.iov_base = &head, .iov_len = sizeof head};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof descriptor)> room{};
  if (descriptor >= 0) {
    attach(message, room, {&descriptor, 1});
  }
  ssize_t count = 0;
  do {
    count = sendmsg(socket, &message, MSG_NOSIGNAL);
  } while (count < 0 && errno == EINTR);
  return count >= 0;
}

std::optional<ReaperMessage> receive_message(int socket, bool& is_over) {
  static const auto text = std::make_unique_for_overwrite<char[]>(kLongestText);
  ReaperMessage received;
  std::array<iovec, 2> parts{{{.iov_base = &received.head, .iov_len = sizeof received.head},
                              {.iov_base = text.get(), .iov_len = kLongestText}}};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(2 * sizeof(int))> room{};
  msghdr message{};
  message.msg_iov = parts.data();
  message.msg_iovlen = parts.size();
  message.msg_control = room.data();
  message.msg_controllen = room.size();
  ssize_t count = 0;
  do {
    count = recvmsg(socket, &message, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
  } while (count < 0 && errno == EINTR);
  is_over = count == 0 || (count < 0 && errno != EAGAIN);
  if (count < static_cast<ssize_t>(sizeof received.head)) {
    return std::nullopt;
  }
  received.text.assign(text.get(), static_cast<std::size_t>(count) - sizeof received.head);
  received.sent = take_descriptors(message);
  return received;
}

Announcement::Announcement(int socket, std::string command)
    : socket_(socket), text_(std::move(command)) {
  parts_[0] = {.iov_base = &head_, .iov_len = sizeof head_};
  parts_[1] = {.iov_base = text_.data(), .iov_len = text_.size()};
  message_.msg_iov = parts_.data();
  message_.msg_iovlen = parts_.size();
}

void Announcement::add_pipes(int out, int err) {
  const std::array<int, kPipes> descriptors{out, err};
  attach(message_, control_, descriptors);
}

LaunchReport Announcement::report() {
  return {.socket = socket_, .message = &message_, .pid = &head_.group};
}

}  // namespace runbook
