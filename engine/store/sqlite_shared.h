#pragma once
// The part of the SQLite store that runs share: leases, inbox, open intents and project state.

#include "engine/store/sqlite.h"
#include "engine/store/store.h"

namespace runbook {

class SqliteShared : public Store {
 public:
  SqliteShared(std::string path, Database::Access access, const char* vfs);

  /// Comes first: checks the format, and makes the tables if there are none, or migrates an older
  /// format. A store that is only read stays as it is; without tables it cannot be used, and this
  /// returns false. Throws as check_schema(), create_schema() and migrate_schema() do.
  bool prepare(OpenMode mode);

  std::vector<OpenIntent> open_intents(std::string_view resource_prefix) override;

  void keep_nonce(const SignedNonce& nonce) override;
  std::vector<SignedNonce> signed_nonces(std::string_view account, std::uint64_t from) override;
  std::optional<SignedNonce> payment_before(std::string_view account, std::uint64_t nonce) override;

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
  /// Writes the part of a commit that is shared. REQUIRES: a transaction.
  void change_shared(const Append& append);

  Database database_;
  bool has_format_3_ = true;  ///< false for a store of format 1 or 2 that is only read

 private:
  void insert_nonce(const SignedNonce& nonce);  ///< keep_nonce(), inside a transaction

  bool is_old_ = false;  ///< of format 1, and only read
};

}  // namespace runbook
