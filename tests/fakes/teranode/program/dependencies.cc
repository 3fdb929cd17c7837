#include "tests/fakes/teranode/program/dependencies.h"

#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>
#include <stdexcept>

#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/queue.h"
#include "tests/fakes/teranode/program/text.h"

namespace teranode {

using namespace std::string_literals;

namespace {

/// What follows this word, also as NAME=VALUE, or "".
std::string after(const std::vector<std::string>& words, const std::string& name) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i].starts_with(name + "=")) {
      return words[i].substr(name.size() + 1);
    }
    if (words[i] == name && i + 1 < words.size()) {
      return words[i + 1];
    }
  }
  return "";
}

/// `redpanda start --kafka-addr internal://0.0.0.0:9092,…`: says which versions it speaks, as every
/// broker, and otherwise only what queue.h asks.
void open_redpanda(const std::vector<std::string>& arguments) {
  const auto topics = std::make_shared<Topics>();
  const std::string addresses = after(arguments, "--kafka-addr");
  for (const std::string& address : split(addresses.empty() ? ":9092" : addresses, ',')) {
    listen_at(address, [topics](Socket& socket) {
      for (std::string start = socket.bytes(4);; start = socket.bytes(4)) {
        if (start[0] == '{') {
          const Json answer = topics->answer(Json::parse(start + socket.line()));
          socket.send(Json{{"result", answer}}.dump() + "\n");
        } else {
          const std::string request = socket.bytes(number_of(start));
          const std::string answer = request.substr(4, 4) + "\0\0\0\0\0\1\0\x12\0\0\0\0"s;
          socket.send(big_endian(answer.size(), 4) + answer);
        }
      }
    });
  }
}

/// `asd --config-file FILE`: has the namespaces of that file.
void open_aerospike(const std::vector<std::string>& arguments) {
  const std::string file = after(arguments, "--config-file");
  std::ifstream stream(file.empty() ? "/etc/aerospike/aerospike.conf" : file);
  const std::vector<std::string> words{std::istream_iterator<std::string>(stream), {}};
  std::string names;
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i] == "namespace") {
      names += (names.empty() ? "" : ";") + words[i + 1];
    }
  }
  const std::string address = after(words, "address");
  const std::string port = after(words, "port");
  listen_at((address == "any" ? "" : address) + ":" + (port.empty() ? "3000" : port),
            [names](Socket& socket) {
              for (;;) {
                std::istringstream questions(socket.bytes(number_of(socket.bytes(8).substr(2))));
                std::string answer;
                for (std::string line; std::getline(questions, line);) {
                  answer += line + "\t" +
                            (line == "namespaces" ? names
                             : line == "status"   ? "ok"
                                                  : "") +
                            "\n";
                }
                socket.send("\2\1"s + big_endian(answer.size(), 6) + answer);
              }
            });
}

/// The tables of a database, of which there is one, with one column.
class Database {
 public:
  void answer(Socket& socket, const std::string& statement) {
    const std::lock_guard lock(mutex_);
    if (statement.starts_with("SELECT")) {
      send(socket, 'T',
           "\0\1"s + "line\0"s + "\0\0\0\0\0\0\0\0\0\x19\xff\xff\xff\xff\xff\xff\0\0"s);
      for (const std::string& line :
           statement.find("blocks") == std::string::npos ? std::vector<std::string>{"1"} : lines_) {
        send(socket, 'D', "\0\1"s + big_endian(line.size(), 4) + line);
      }
    } else if (statement.starts_with("INSERT")) {
      const std::size_t start = statement.find('\'') + 1;
      lines_.push_back(statement.substr(start, statement.rfind('\'') - start));
    }
    send(socket, 'C', statement.substr(0, statement.find(' ')) + '\0');
    send(socket, 'Z', "I");
  }

  static void send(Socket& socket, char type, const std::string& body) {
    socket.send(type + big_endian(body.size() + 4, 4) + body);
  }

 private:
  std::mutex mutex_;
  std::vector<std::string> lines_;
};

/// `postgres ADDRESS USER:PASSWORD@DATABASE …`: knows these, and the statements of store.cc.
void open_postgres(const std::vector<std::string>& arguments) {
  const auto databases = std::make_shared<std::map<std::string, Database>>();
  for (const std::string& login : arguments) {
    (*databases)[login];
  }
  listen_at(arguments.at(0), [databases](Socket& socket) {
    std::string hello = socket.bytes(number_of(socket.bytes(4)) - 4);
    if (hello == "\x04\xd2\x16\x2f"s) {  // TLS?
      socket.send("N");
      hello = socket.bytes(number_of(socket.bytes(4)) - 4);
    }
    const std::vector<std::string> words = split(hello.substr(4), '\0');
    const std::string user = after(words, "user");
    const std::string database = after(words, "database");
    const auto refuse = [&](const std::string& code, const std::string& text) {
      Database::send(socket, 'E', "SFATAL\0C"s + code + "\0M"s + text + "\0\0"s);
    };
    Database::send(socket, 'R', "\0\0\0\3"s);
    socket.bytes(1);
    const std::string password = socket.bytes(number_of(socket.bytes(4)) - 4).c_str();
    bool is_known = false;
    for (const auto& [login, its] : *databases) {
      is_known = is_known || login.starts_with(user + ":" + password + "@");
    }
    const auto found = databases->find(user + ":" + password + "@" + database);
    if (!is_known) {
      return refuse("28P01", "password authentication failed for user \"" + user + "\"");
    }
    if (found == databases->end()) {
      return refuse("3D000", "database \"" + database + "\" does not exist");
    }
    Database::send(socket, 'R', "\0\0\0\0"s);
    Database::send(socket, 'Z', "I");
    while (socket.bytes(1) == "Q") {
      found->second.answer(socket, socket.bytes(number_of(socket.bytes(4)) - 4).c_str());
    }
  });
}

/// `asinfo -v QUESTION`: of the server on this machine.
int run_asinfo(const std::vector<std::string>& arguments) {
  const std::string host = after(arguments, "-h");
  const std::string port = after(arguments, "-p");
  const std::string question = after(arguments, "-v") + "\n";
  Socket socket = Socket::to({host.empty() ? "127.0.0.1" : host, port.empty() ? "3000" : port});
  socket.send("\2\1"s + big_endian(question.size(), 6) + question);
  const std::string answer = socket.bytes(number_of(socket.bytes(8).substr(2)));
  printf("%s", answer.substr(answer.find('\t') + 1).c_str());
  return 0;
}

/// `wget -qO- [--content-on-error] URL`. Exits with 8 for an HTTP error, and 4 for a network error.
int run_wget(const std::vector<std::string>& arguments) {
  const bool prints_errors = arguments.size() == 3 && arguments[1] == "--content-on-error";
  if ((arguments.size() != 2 && !prints_errors) || arguments[0] != "-qO-") {
    throw std::runtime_error("unsupported arguments");
  }
  try {
    const HttpResponse response = http_fetch(arguments.back());
    if (response.status == 200 || prints_errors) {
      printf("%s", response.body.c_str());
    }
    return response.status == 200 ? 0 : 8;
  } catch (const std::runtime_error&) {
    return 4;
  }
}

/// `rpk topic list`, `rpk cluster health`: of the broker on this machine.
int run_rpk(const std::vector<std::string>& arguments) {
  const std::string command = arguments.at(0) + " " + arguments.at(1);
  if (command != "cluster health" && command != "topic list") {
    throw std::runtime_error("unknown command: " + command);
  }
  const std::string brokers = after(arguments, "--brokers");
  const Json names = Asker(brokers.empty() ? "127.0.0.1:9092" : brokers).ask({{"names", true}});
  if (arguments.at(0) == "cluster") {
    printf("CLUSTER HEALTH OVERVIEW\n=======================\nHealthy:  true\n");
    return 0;
  }
  printf("%-30s  PARTITIONS  REPLICAS\n", "NAME");
  for (const std::string name : names) {
    printf("%-30s  1           1\n", name.c_str());
  }
  return 0;
}

}  // namespace

int run_dependency(const std::string& name, const std::vector<std::string>& arguments) {
  static const std::map<std::string, void (*)(const std::vector<std::string>&)> servers = {
      {"redpanda", open_redpanda}, {"asd", open_aerospike}, {"postgres", open_postgres}};
  static const std::map<std::string, int (*)(const std::vector<std::string>&)> clients = {
      {"rpk", run_rpk}, {"asinfo", run_asinfo}, {"wget", run_wget}};
  sigset_t ends;
  sigemptyset(&ends);
  sigaddset(&ends, SIGINT);
  sigaddset(&ends, SIGTERM);
  sigprocmask(SIG_BLOCK, &ends, nullptr);  // in all threads: this one waits for them
  try {
    if (const auto client = clients.find(name); client != clients.end()) {
      return client->second(arguments);
    }
    servers.at(name)(arguments);
  } catch (const std::exception& error) {
    fprintf(stderr, "%s: %s\n", name.c_str(), error.what());
    return 1;
  }
  int signal = 0;
  sigwait(&ends, &signal);
  _exit(0);  // other threads still use what would be destroyed
}

}  // namespace teranode
