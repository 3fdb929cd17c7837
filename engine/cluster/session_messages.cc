#include "engine/cluster/session_messages.h"

#include <fmt/core.h>

#include <fstream>
#include <system_error>
#include <variant>

#include "engine/base/fs/file.h"
#include "engine/base/log.h"

namespace runbook {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(KeptSteps, kept, changed_files, next, open, notes,
                                                attempt)

namespace {

std::filesystem::path message_file(const std::filesystem::path& logs, std::uint32_t session) {
  return logs / fmt::format("session-{}.jsonl", session);
}

}  // namespace

void MessageWriter::event(const Event& event, const RunState& state) {
  view_.event(event, state);
  last_event_ = event.sequence;
  if (std::holds_alternative<event::SessionStarted>(event.payload)) {
    session_ = state.sessions;
    flush();
  }
}

void MessageWriter::notice(const Sentence& sentence) {
  view_.notice(sentence);
  write({{"notice", sentence_text(sentence)}});
}

void MessageWriter::report(const Notice& notice, bool is_essential) {
  view_.report(notice, is_essential);
  Json message{{"notice", notice.line()}};  // without the details: logs are not encrypted
  if (notice.level == Notice::Level::warning) {
    message["warning"] = sentence_text(notice.text);
  }
  if (is_essential) {
    message["is_warning"] = true;
  }
  write(std::move(message));
}

void MessageWriter::log(const std::string& step, const std::string& line) {
  view_.log(step, line);
  write({{"step", step}, {"log", line}});
}

void MessageWriter::resume(const KeptSteps& kept) {
  view_.resume(kept);
  write({{"resume", kept}});
}

void MessageWriter::write(Json message) {
  message["after"] = last_event_;
  unwritten_ += message.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
  flush();
}

void MessageWriter::flush() {
  if (session_ == 0 || unwritten_.empty()) {
    return;
  }
  make_private_directory(logs_);
  const std::filesystem::path file = message_file(logs_, session_);
  if (!(std::ofstream(file, std::ios::app) << std::exchange(unwritten_, {}) << std::flush)) {
    log_warning("cannot write " + file.string());  // the job's own log has the message
  }
}

void MessageReader::read(std::uint32_t first, std::uint32_t last) {
  for (std::uint32_t session = first; session <= last; ++session) {
    std::ifstream file(message_file(logs_, session));
    file.seekg(offsets_[session]);
    for (std::string line; std::getline(file, line) && !file.eof();) {
      offsets_[session] = file.tellg();
      if (Json message = Json::parse(line, nullptr, false); message.is_object()) {
        unshown_.push_back(std::move(message));
      }
    }
  }
}

void MessageReader::show_until(Sequence shown, RunObserver& view) {
  for (; !unshown_.empty() && unshown_.front().value("after", Sequence{0}) <= shown;
       unshown_.pop_front()) {
    const Json& message = unshown_.front();
    if (message.contains("resume")) {
      view.resume(message.at("resume").get<KeptSteps>());
    } else if (message.contains("log")) {
      view.log(string_field(message, "step"), string_field(message, "log"));
    } else if (message.contains("is_warning") || message.contains("warning")) {
      const bool is_essential = message.contains("is_warning");
      Notice notice = message.contains("warning")
                          ? Notice::warning({}, ForeignText{string_field(message, "warning")})
                          : Notice::note(ForeignText{string_field(message, "notice")});
      notice.details = is_essential ? "\n  The job's output has the details." : "";
      view.report(notice, is_essential);
    } else if (message.contains("notice")) {
      view.notice(ForeignText{string_field(message, "notice")});
    }
  }
}

}  // namespace runbook
