#include "engine/store/postgres/seen_events.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

#include <fstream>
#include <iomanip>
#include <iterator>
#include <sstream>
#include <system_error>
#include <utility>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/base/log.h"
#include "engine/base/numbers/hash.h"
#include "engine/store/database_url.h"
#include "engine/store/postgres/run_directory.h"

namespace runbook::postgres {
namespace {

/// Returns the position of each record whose event is lost, and the head of its run. An event's
/// link is the last of its eight numbers, and covers all earlier events.
constexpr const char* kLostAmongSeen = R"sql(
SELECT s.position, r.head
FROM unnest($3, $4, $5, $6, $7) WITH ORDINALITY AS s (run, sequence, link, address, oldest_run, position)
  LEFT JOIN runbook.run r ON r.id = s.run
WHERE CASE WHEN r.id IS NOT NULL THEN r.project = $1 AND s.link IS DISTINCT FROM (
    SELECT numbers[cardinality(numbers) - (last_sequence - s.sequence) * 8] FROM runbook.event_batch
    WHERE run = r.number AND last_sequence >= s.sequence ORDER BY last_sequence LIMIT 1)
  ELSE NOT EXISTS (SELECT FROM runbook.pruned WHERE id = s.run) AND (s.address = $2 || current_database()
    OR $1 IN (SELECT project FROM runbook.run WHERE id = s.oldest_run
      UNION ALL SELECT project FROM runbook.pruned WHERE id = s.oldest_run)) END
ORDER BY s.run)sql";

constexpr const char* kDescribeSeenRun = R"sql(
SELECT recipe, once_for, $2 || current_database(),
  (SELECT id FROM runbook.run WHERE project = $1 ORDER BY created, number LIMIT 1)
FROM runbook.run WHERE id = $3)sql";

/// Reveals a record that was read while it was being overwritten.
std::uint64_t seen_checksum(const SeenEvent& record) {
  return record.sequence ^ static_cast<std::uint64_t>(record.link);
}

}  // namespace

SeenEvents::SeenEvents(Connection& connection, std::int64_t project,
                       const SharedStoreSettings& settings,
                       const std::filesystem::path& state_folder)
    : connection_(connection),
      project_(project),
      address_(to_hex(sha256(fmt::format("{} {} {}", url_without_role(settings.url),
                                         connection.host(), settings.project))) +
               "/"),
      runs_(state_folder / "runs") {}

std::optional<SeenEvent> SeenEvents::read(const std::string& run) const {
  SeenEvent record{.run = run};
  std::uint64_t checksum = 0;
  std::ifstream file(file_of(run));
  file >> record.sequence >> record.link >> checksum >> std::quoted(record.recipe) >>
      std::quoted(record.once_for) >> std::quoted(record.address) >> std::quoted(record.oldest_run);
  if (!file || checksum != seen_checksum(record)) {
    return std::nullopt;
  }
  return record;
}

bool SeenEvents::advance(SeenEvent& record, FileDescriptor& file, Sequence sequence,
                         std::int64_t link) const {
  record.sequence = sequence;
  record.link = link;
  // Only the first line changes, and it has a fixed length.
  std::string text = fmt::format("{:20} {:20} {:20}\n", sequence, link, seen_checksum(record));
  if (!file.valid()) {
    std::ostringstream lines;
    for (const std::string* field :
         {&record.recipe, &record.once_for, &record.address, &record.oldest_run}) {
      lines << std::quoted(*field) << '\n';
    }
    text += lines.str();
    file =
        FileDescriptor(::open(file_of(record.run).c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  }
  return file.valid() && ::pwrite(file.get(), text.data(), text.size(), 0) == std::ssize(text);
}

std::vector<LostEvents> SeenEvents::lost_among(const std::vector<SeenEvent>& records) const {
  std::vector<LostEvents> lost;
  if (records.empty()) {
    return lost;
  }
  Array runs = Array::of_texts();
  Array sequences = Array::of_integers();
  Array links = Array::of_integers();
  Array addresses = Array::of_texts();
  Array oldest_runs = Array::of_texts();
  for (const SeenEvent& record : records) {
    runs.add(record.run);
    sequences.add(static_cast<std::int64_t>(record.sequence));
    links.add(record.link);
    addresses.add(record.address);
    oldest_runs.add(record.oldest_run);
  }
  Result rows = connection_.query(kLostAmongSeen, project_, address_, runs, sequences, links,
                                  addresses, oldest_runs);
  while (rows.next()) {
    const SeenEvent& record = records.at(static_cast<std::size_t>(rows.integer(0) - 1));
    lost.push_back({.run = record.run,
                    .recipe = record.recipe,
                    .once_for = record.once_for,
                    .seen = record.sequence,
                    .stored = static_cast<Sequence>(rows.integer(1))});
  }
  return lost;
}

std::optional<LostEvents> SeenEvents::find_lost(const std::string& run) const {
  const std::optional<SeenEvent> record = read(run);
  const std::vector<LostEvents> lost = record ? lost_among({*record}) : std::vector<LostEvents>();
  return lost.empty() ? std::nullopt : std::optional(lost.front());
}

std::vector<LostEvents> SeenEvents::list_lost(const std::string& once_for) const {
  std::vector<SeenEvent> records;
  std::error_code absent;
  for (const auto& entry : std::filesystem::directory_iterator(runs_, absent)) {
    std::optional<SeenEvent> record = read(entry.path().filename());
    if (record && (once_for.empty() || record->once_for == once_for)) {
      records.push_back(*std::move(record));
    }
  }
  return lost_among(records);
}

std::optional<SeenEvent> SeenEvents::open(const std::string& run) const {
  if (const std::optional<SeenEvent> record = read(run)) {
    return lost_among({*record}).empty() ? record : std::nullopt;
  }
  Result row = connection_.query(kDescribeSeenRun, project_, address_, run);
  if (!row.next()) {
    return std::nullopt;
  }
  return SeenEvent{.run = run,
                   .recipe = row.text(0),
                   .once_for = row.text(1),
                   .address = row.text(2),
                   .oldest_run = row.text(3)};
}

void SeenEvents::note_read(const std::string& run, Sequence sequence, std::int64_t link) const {
  const auto is_new = [&] { return read(run).value_or(SeenEvent()).sequence < sequence; };
  if (!has_marker(runs_ / run) || !is_new()) {
    return;
  }
  std::optional<SeenEvent> record = open(run);
  FileDescriptor file;
  // A session in this directory may have advanced the record during the query.
  if (record && is_new() && !advance(*record, file, sequence, link)) {
    log_debug("cannot write " + file_of(run).string());
  }
}

void SeenEvents::forget(const std::string& run) const {
  std::error_code failure;
  std::filesystem::remove(file_of(run), failure);
  if (failure) {
    throw Error(Code::file_unwritable,
                fmt::format("cannot remove {}: {}", file_of(run).string(), failure.message()));
  }
}

}  // namespace runbook::postgres
