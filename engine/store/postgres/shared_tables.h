#pragma once
// The part of the PostgreSQL store that runs share: open calls, nonces, blobs, inboxes, the
// project's state and named leases.

#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/store/postgres/open_project.h"
#include "engine/store/store.h"

namespace runbook::postgres {

class SharedTables : public Store {
 public:
  SharedTables(std::shared_ptr<Connection> connection, const SharedStoreSettings& settings,
               const std::filesystem::path& state_folder, OpenMode mode)
      : project_(std::move(connection), settings, state_folder, mode) {}

  std::vector<OpenIntent> open_intents(std::string_view resource_prefix) override;
  void keep_nonce(const SignedNonce& nonce) override;
  std::vector<SignedNonce> signed_nonces(std::string_view account, std::uint64_t from) override;
  std::optional<SignedNonce> payment_before(std::string_view account, std::uint64_t nonce) override;

  std::string put_blob(std::string_view content) override;
  std::optional<std::string> get_blob(std::string_view hash) override;

  void put_message(std::string_view inbox, std::string_view payload) override;
  std::vector<InboxMessage> list_messages(std::string_view inbox) override;
  void remove_message(std::int64_t id) override;

  std::optional<StateEntry> read_state(std::string_view key) override;
  std::vector<StateEntry> list_state(std::string_view prefix) override;
  std::vector<StateEntry> state_history(std::string_view key) override;

  std::optional<Lease> acquire_lease(std::string_view name, std::string_view holder, Timestamp now,
                                     std::int64_t milliseconds) override;
  std::optional<Lease> find_lease(std::string_view name) override;
  void release_lease(const Lease& lease) override;

 protected:
  /// Returns whether the next commit should also check the inbox of a run.
  bool is_inbox_check_due(const std::string& run) const;
  /// Records that a commit has just found the inbox of a run empty, which saves the next poll.
  void note_empty_inbox(const std::string& run);

  OpenProject project_;

 private:
  std::string empty_inbox_;
  std::chrono::steady_clock::time_point empty_since_;
};

}  // namespace runbook::postgres
