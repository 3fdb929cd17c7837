#pragma once
// libpq as a table of function pointers, opened with dlopen on first use: most projects do not need
// it, and loading its dependencies would slow down every start.

#include <libpq-fe.h>

namespace runbook::postgres {

#define RB_LIBPQ_FUNCTIONS(X)                                                                    \
  X(PQconnectdbParams)                                                                           \
  X(PQstatus) X(PQerrorMessage) X(PQfinish) X(PQsocket) X(PQhost) X(PQlibVersion) X(PQsslInUse)  \
      X(PQsetnonblocking) X(PQsetNoticeProcessor) X(PQsendQuery) X(PQsendQueryParams) X(PQflush) \
          X(PQconsumeInput) X(PQisBusy) X(PQgetResult) X(PQresultStatus) X(PQresultErrorField)   \
              X(PQresultErrorMessage) X(PQclear) X(PQntuples) X(PQgetisnull) X(PQgetvalue)       \
                  X(PQgetlength)

struct Libpq {
// NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is a member's name
#define RB_LIBPQ_MEMBER(name) decltype(&::name) name = nullptr;
  RB_LIBPQ_FUNCTIONS(RB_LIBPQ_MEMBER)
#undef RB_LIBPQ_MEMBER
};

/// Throws Error(store_unreachable) if the library is not installed.
const Libpq& libpq();

}  // namespace runbook::postgres
