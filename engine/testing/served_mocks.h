#pragma once
// --mocks: an ordinary session, with its view and the real clock, whose calls a mock server
// answers.

#include <filesystem>
#include <memory>

#include "engine/lua/calls/call_answers.h"

namespace runbook::testing {

/// Returns the mocks that are served in this state directory (mock_server.h). Throws
/// Error(mocks_unavailable) if no server responds; so do the result's methods if it stops later.
std::unique_ptr<CallAnswers> connect_to_mocks(const std::filesystem::path& state_folder);

}  // namespace runbook::testing
