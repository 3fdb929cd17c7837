#include "tests/fakes/teranode/program/log.h"

#include <stdio.h>
#include <time.h>

namespace teranode {

void log(const char* level, const std::string& service, const std::string& text) {
  const time_t now = time(nullptr);
  tm parts{};
  gmtime_r(&now, &parts);
  char when[32];
  strftime(when, sizeof when, "%FT%TZ", &parts);
  // One call, so that lines of several threads do not mix.
  printf("%s | %-5s | %-18s | %s\n", when, level, service.c_str(), text.c_str());
  fflush(stdout);
}

}  // namespace teranode
