// The web UI: any bytes are served or rejected, fields survive encoding, and text stays text.
#include <sys/socket.h>

#include <array>
#include <string>

#include "engine/base/error.h"
#include "engine/base/fs/file.h"
#include "engine/web/http/connection.h"
#include "engine/web/pages/rich_text.h"
#include "tests/fuzz/target.h"

namespace {

namespace web = runbook::web;

void serve_bytes(const std::string& bytes) {
  std::array<int, 2> ends{};
  check(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data()) == 0);
  const runbook::FileDescriptor server(ends[0]);
  runbook::FileDescriptor client(ends[1]);
  check(::send(client.get(), bytes.data(), bytes.size(), 0) >= 0);
  client.reset();
  web::serve_connection(server.get(), [&bytes](const web::Request& request) {
    check(bytes.find(request.body) != std::string::npos);
    return web::Response();
  });
}

void read_form(const std::string& text) {
  try {
    const std::string encoded = web::Fields::parse(text).encoded();
    check(web::Fields::parse(encoded).encoded() == encoded);
  } catch (const runbook::Error& error) {
    check(error.code == runbook::Code::request_rejected);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const unsigned char* data, std::size_t size) {
  const std::string text(data, data + size);
  serve_bytes(text);
  read_form(text);
  for (const web::Html& html : {web::markdown_html(text), web::terminal_html(text)}) {
    for (const char* forbidden : {"<script", "<img", "<a href=\"java", "\x1b"}) {
      check(html.markup().find(forbidden) == std::string::npos);
    }
  }
  return 0;
}
