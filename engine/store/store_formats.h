#pragma once
// The store formats that this version writes. It also reads, or migrates, all earlier ones.

namespace runbook {

inline constexpr int kSqliteFormat = 4;
inline constexpr int kPostgresFormat = 2;

}  // namespace runbook
