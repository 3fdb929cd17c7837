#pragma once
// A client of PostgreSQL, as far as the stand-in needs one: no TLS, and texts alone.

#include <string>
#include <vector>

#include "tests/fakes/teranode/program/socket.h"

namespace teranode {

class Postgres {
 public:
  /// Logs in: "postgres://user:password@host:5432/database". Throws what the server says.
  explicit Postgres(const std::string& url);

  using Row = std::vector<std::string>;
  std::vector<Row> run(const std::string& statement);
  static std::string quoted(const std::string& text);

 private:
  struct Message {
    char type;
    std::string body;
  };
  Message read();  ///< throws if it is an error
  void send(char type, const std::string& body);
  void log_in(const std::string& user, const std::string& password);
  void prove(const std::string& password);

  Socket socket_;
};

}  // namespace teranode
