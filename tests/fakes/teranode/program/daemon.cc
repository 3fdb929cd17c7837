#include "tests/fakes/teranode/program/daemon.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <list>
#include <stdexcept>
#include <thread>

#include "tests/fakes/teranode/program/http.h"
#include "tests/fakes/teranode/program/log.h"
#include "tests/fakes/teranode/program/machine.h"
#include "tests/fakes/teranode/program/postgres.h"
#include "tests/fakes/teranode/program/services.h"
#include "tests/fakes/teranode/program/text.h"

namespace teranode {

namespace {

struct Service {
  std::string name;               ///< its flag in lower case, and the setting startNAME
  bool waits;                     ///< opens its ports only once the state machine has left IDLE
  std::vector<std::string> asks;  ///< what it needs to start, and what its health asks
  std::function<void(Node&)> open;
};

/// For a service of which only the ports matter: the keys of their addresses.
std::function<void(Node&)> ports(const char* questions, const char* web = nullptr) {
  return [=](Node& node) {
    serve_questions(node.settings.get(questions), [](const Json&) { return Json("OK"); });
    if (web != nullptr) {
      serve_health(node.settings.get(web));
    }
  };
}

/// In the order in which one process starts them.
const std::vector<Service> all_services = {
    {"Blockchain", false, {"kafka", "itself"}, open_blockchain},
    {"P2P", true, {"kafka", "blockchain", "blockvalidation"}, open_peer},
    {"Asset", true, {"utxostore", "blockchain", "itself"}, open_asset},
    {"RPC", false, {"blockchain"}, open_rpc},
    {"Alert", false, {"blockchain"}, [](Node&) {}},
    {"BlockPersister", true, {"blockchain"}, open_persister},
    {"UTXOPersister", true, {"blockchain"}, [](Node&) {}},
    {"BlockAssembly", false, {"utxostore", "blockchain"}, open_assembly},
    {"SubtreeValidation",
     true,
     {"utxostore", "kafka", "blockchain", "itself"},
     ports("subtreevalidation_grpcListenAddress")},
    {"BlockValidation", true, {"utxostore", "kafka", "blockchain", "itself"}, open_validation},
    {"Validator",
     true,
     {"utxostore", "kafka", "blockchain", "itself"},
     ports("validator_grpcListenAddress", "validator_httpListenAddress")},
    {"Propagation",
     true,
     {"utxostore", "kafka", "blockchain", "itself"},
     ports("propagation_grpcListenAddress", "propagation_httpListenAddress")},
    {"Legacy", true, {"utxostore", "kafka", "blockchain"}, open_legacy},
    {"Pruner", false, {"utxostore", "blockchain"}, ports("pruner_grpcListenAddress")},
};

/// What `arguments` and settings start. Arguments are compared as they are: -Asset=1 is none.
std::vector<const Service*> chosen(const std::vector<std::string>& arguments,
                                   const Settings& settings) {
  const auto has = [&](const std::string& argument) {
    return std::find(arguments.begin(), arguments.end(), argument) != arguments.end();
  };
  std::vector<const Service*> chosen;
  for (const Service& service : all_services) {
    const std::string flag = "-" + lower(service.name);
    if (has(flag + "=1") ||
        (!has(flag + "=0") && !has("-all=0") && settings.is_true("start" + service.name))) {
      chosen.push_back(&service);
    }
  }
  return chosen;
}

/// Looks at the store as a client of it would. Throws why it cannot be used.
void check_utxo_store(const Settings& settings) {
  const std::string url = settings.get("utxostore", "null:///");
  const std::size_t slash = url.find('/', url.find("://") + 3);
  const std::string path = url.substr(slash + 1, url.find('?', slash) - slash - 1);
  if (url.starts_with("aerospike://")) {
    Socket socket = Socket::to(address_of(url));
    using namespace std::string_literals;
    socket.send("\2\1\0\0\0\0\0\x0bnamespaces\n"s);
    std::string names = socket.bytes(number_of(socket.bytes(8).substr(2)));
    names = names.substr(0, names.find('\n')).substr(names.find('\t') + 1);
    const std::vector<std::string> all = split(names, ';');
    if (std::find(all.begin(), all.end(), path) == all.end()) {
      throw std::runtime_error("namespace " + path + " not found");
    }
  } else if (url.starts_with("postgres://")) {
    Postgres(url).run("SELECT 1");
  } else if (url.starts_with("sqlite:///")) {
    // For one process alone.
    static const int file = [&] {
      const std::string folder = settings.get("dataFolder", "data");
      std::filesystem::create_directories(folder);
      const std::string name = folder + "/" + path + ".db";
      return open(name.c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600);
    }();
    if (flock(file, LOCK_EX | LOCK_NB) != 0) {
      throw std::runtime_error("database is locked");
    }
  } else if (!url.starts_with("null://")) {
    throw std::runtime_error("unknown scheme: " + url.substr(0, url.find(':')));
  }
}

class Daemon {
 public:
  void start(const Service& service) {
    std::thread(&Daemon::run, this, std::ref(services_.emplace_back(service))).detach();
  }

  /// The body tells of 503. Until v0.11 the status was 200 all the same.
  HttpResponse readiness() {
    bool is_ready = true;
    Json services = Json::array();
    for (One& one : services_) {
      Json dependencies = Json::array();
      bool is_well = true;
      const auto add = [&](const std::string& what, const std::string& error) {
        is_well = is_well && error.empty();
        dependencies.push_back({{"resource", what},
                                {"status", error.empty() ? "200" : "503"},
                                {"error", error.empty() ? "<nil>" : error},
                                {"message", error.empty() ? "OK" : "not ready"}});
      };
      for (const std::string& what : one.service.asks) {
        try {
          check(one, what);
          add(what, "");
        } catch (const std::runtime_error& error) {
          add(what, error.what());
        }
      }
      if (fault("standin_never_healthy", lower(one.service.name)) >= 0) {
        add("stand-in", "was told never to be healthy");
      }
      const char* const status = is_well ? "200" : "503";
      is_ready = is_ready && is_well;
      services.push_back(
          {{"service", one.service.name},
           {"status", status},
           {"dependencies", {{{"status", status}, {"dependencies", dependencies}}}}});
    }
    const Json body = {{"status", is_ready ? "200" : "503"}, {"services", services}};
    const bool is_honest = minor_of(node_.settings.get("standin_version")) > 11;
    return {is_ready || !is_honest ? 200 : 503, body.dump(2)};
  }

  HttpResponse metrics() const {
    Json status = node_.status();
    const std::string height = status.is_null() ? "0" : status["height"].dump();
    return {200, "standin_height " + height + "\n", "text/plain"};
  }

 private:
  struct One {
    explicit One(const Service& its_service) : service(its_service) {}
    const Service& service;
    std::atomic<bool> is_open = false;
  };

  void run(One& one) {
    const std::string name = lower(one.service.name);
    if (const int seconds = fault("standin_dies_after", name); seconds >= 0) {
      std::thread([seconds, name] {
        std::this_thread::sleep_for(std::chrono::seconds(seconds));
        log("FATAL", name, "the stand-in was told to die");
        _exit(2);
      }).detach();
    }
    std::this_thread::sleep_for(
        std::chrono::seconds(std::max(fault("standin_starts_after", name), 0)));
    try {
      for (const std::string& what : one.service.asks) {
        if (what == "blockchain" && !node_.wait_until([](const Json&) { return true; },
                                                      std::chrono::seconds(node_.settings.number(
                                                          "standin_patience", 10)))) {
          throw std::runtime_error("no answer from " +
                                   node_.settings.get("blockchain_grpcAddress"));
        }
        if (what == "utxostore" || what == "kafka") {
          check(one, what);
        }
      }
      if (one.service.waits) {
        node_.wait_until([](const Json& status) { return status["state"] != "IDLE"; });
      }
      one.service.open(node_);
    } catch (const std::exception& error) {
      log("FATAL", name, "failed to start: " + std::string(error.what()));
      _exit(1);
    }
    one.is_open = true;
    log("INFO", name, "started");
  }

  /// Throws if the service does not have that.
  void check(const One& one, const std::string& what) {
    if (what == "utxostore") {
      check_utxo_store(node_.settings);
    } else if (what == "kafka") {
      node_.queue.check();
    } else if (what == "blockvalidation") {
      Asker(node_.settings.get("blockvalidation_grpcAddress")).ask({{"call", "health"}});
    } else if (what == "blockchain" ? node_.status().is_null() : !one.is_open) {
      throw std::runtime_error("connection refused");
    }
  }

  Node node_;
  std::list<One> services_;
};

/// Until something listens there.
void wait_for(const std::string& url) {
  for (;;) {
    try {
      Socket::to(address_of(url));
      return;
    } catch (const std::runtime_error&) {
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
  }
}

/// Returns false, after logging the error and a normal shutdown, if a service cannot be created.
bool can_create(const std::vector<const Service*>& services, const Settings& settings) {
  try {
    for (const Service* service : services) {
      if (service->name == "P2P") {
        check_peer_settings(settings);
      }
    }
    return true;
  } catch (const std::runtime_error& error) {
    log("ERROR", "main", "error starting services: " + std::string(error.what()));
    log("INFO", "main", "daemon shutdown completed");
    return false;
  }
}

}  // namespace

int run_daemon(const std::vector<std::string>& arguments) {
  const Settings settings;
  for (const std::string& argument : arguments) {
    if (argument == "--version" || argument == "-v") {
      printf("teranode version %s (commit: standin)\n", settings.get("standin_version").c_str());
      return 0;
    }
    if (const std::string start = "-localTestStartFromState="; argument.starts_with(start)) {
      setenv("local_test_start_from_state", argument.c_str() + start.size(), 1);
    }
  }
  const std::vector<const Service*> services = chosen(arguments, settings);
  if (std::find(arguments.begin(), arguments.end(), "-wait_for_postgres=1") != arguments.end()) {
    wait_for(settings.get("blockchain_store"));
  }
  if (services.empty()) {
    printf("usage: teranode.run [options]\nwhere options are:\n  -all=0");
    for (const Service& service : all_services) {
      printf("\n  -%s=<1|0>", lower(service.name).c_str());
    }
    printf("\n");
    return 0;
  }
  printf("%s", settings.listing().c_str());
  if (!can_create(services, settings)) {
    return 0;
  }

  sigset_t ends;
  sigemptyset(&ends);
  sigaddset(&ends, SIGINT);
  sigaddset(&ends, SIGTERM);
  sigprocmask(SIG_BLOCK, &ends, nullptr);  // in all threads: this one waits for them
  Daemon daemon;
  try {
    for (const Service* service : services) {
      daemon.start(*service);
    }
    serve_http(settings.get("health_check_httpListenAddress"), [&](const HttpRequest& request) {
      return request.path == "/health/liveness" ? HttpResponse{200, R"({"status":"200"})"}
                                                : daemon.readiness();
    });
    serve_http(settings.get("profilerAddr"), [&](const HttpRequest&) { return daemon.metrics(); });
  } catch (const std::runtime_error& error) {
    log("FATAL", "main", error.what());
    _exit(1);
  }
  int signal = 0;
  sigwait(&ends, &signal);
  log("INFO", "main", "shutting down");
  _exit(0);  // other threads still use what would be destroyed
}

}  // namespace teranode
