#pragma once
// The first process of a container has a duty: whatever loses its parent becomes its child, and
// stays a zombie until it is waited for.

namespace runbook {

/// Does nothing unless this is the first process. There it goes on in a child, and returns in the
/// child only: the first process waits for all that end, hands on the signals it gets, and ends as
/// that child does. If no child can be made, it returns, too. REQUIRES: no other thread runs.
void leave_first_process();

}  // namespace runbook
