#include "engine/journal/old_run_rules.h"

#include <algorithm>
#include <limits>

namespace runbook {
namespace {

// Version 0.5.0 and earlier recorded no revision, and 0.6.0 and 0.7.0 recorded at most 2.
constexpr const char* kRevisionOption = "defaults_revision";
constexpr int kCurrentRevision = 3;
// Up to version 0.7.0, these selected the checks of a session and the defaults of the whole run.
constexpr const char* kEditionOption = "edition";
constexpr const char* kFirstEditionOption = "defaults_edition";

}  // namespace

void SessionRange::add_session(Sequence start, bool has_property) {
  end_ = has_property ? std::numeric_limits<Sequence>::max() : std::min(end_, start);
}

void OldRunRules::add_session(Sequence start, const Json& options) {
  const auto number = [&options](const char* name, int absent) {
    return options.is_object() ? options.value(name, absent) : absent;
  };
  const int revision = number(kRevisionOption, 1);
  const int edition = number(kEditionOption, 1);
  const int first_edition = number(kFirstEditionOption, edition);
  uses_context_namespace |= revision < 2;
  shows_mentioned_null |= revision < 3;
  lacks_command_mark |= revision < 3;
  ignores_terraform_data_dir |= first_edition < 2;
  setup_returns_null |= first_edition < 3;
  undoes_latest_only |= first_edition < 4 && options.contains("undo");
  unguarded_sessions.add_session(start, edition < 2);
  unrecorded_secrets.add_session(start, edition < 4);
}

Json current_rules_options() {
  return {{kRevisionOption, kCurrentRevision}, {kEditionOption, 4}};
}

}  // namespace runbook
