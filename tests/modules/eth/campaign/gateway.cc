#include "tests/modules/eth/campaign/gateway.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <optional>
#include <random>
#include <thread>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>

#include "tests/modules/eth/campaign/lagging_view.h"
#include "tests/modules/eth/campaign/luck.h"

namespace runbook::campaign {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr std::size_t kBodyLimit = 64U << 20U;
constexpr int kBadGateway = 502;

struct Answer {
  int status = 200;
  std::string body;
  bool hangs_up = false;
};

Json calls_of(const Json& asked) {
  return asked.is_array() ? asked : Json::array({asked});
}

Json refusal(const Json& call, const NodeAnswer& answer) {
  Json error{{"code", answer.code}, {"message", answer.words}};
  if (answer.to == NodeAnswer::To::estimate) {
    error["data"] = "0x";
  }
  return {{"jsonrpc", "2.0"}, {"id", call.at("id")}, {"error", error}};
}

Answer whole_refusal(const Json& asked, const NodeAnswer& answer) {
  if (answer.code == 0) {
    return {answer.status, answer.words};
  }
  const Json calls = calls_of(asked);
  Json refusals = Json::array();
  for (const Json& call : calls) {
    refusals.push_back(refusal(call, answer));
  }
  return {answer.status, (asked.is_array() ? refusals : refusals[0]).dump()};
}

}  // namespace

struct Gateway::Impl {
  Impl(std::string url, std::uint64_t seed, Story& to, Witness seen)
      : port(static_cast<std::uint16_t>(std::stoi(url.substr(url.rfind(':') + 1)))),
        luck(seed),
        story(to),
        witness(std::move(seen)) {}

  const std::uint16_t port;
  asio::io_context context{1};
  tcp::acceptor acceptor{context, tcp::endpoint(asio::ip::address_v4::loopback(), 0)};
  Luck luck;  // the thread's own, as what follows without a lock
  Story& story;
  const Witness witness;
  std::atomic<int> behind{0};
  std::atomic<bool> is_calm{false};

  mutable std::mutex mutex;
  std::map<std::string, int> given;
  int until_then = 0;
  std::function<void()> then;
  std::thread thread;

  asio::awaitable<void> accept() {
    error_code stopped;
    for (;;) {
      tcp::socket socket =
          co_await acceptor.async_accept(asio::redirect_error(asio::use_awaitable, stopped));
      if (stopped) {
        co_return;
      }
      asio::co_spawn(context, serve(std::move(socket)), asio::detached);
    }
  }

  asio::awaitable<void> serve(tcp::socket socket) {
    error_code failure;
    boost::beast::flat_buffer buffer;
    while (!failure) {
      http::request_parser<http::string_body> request;
      request.body_limit(kBodyLimit);
      co_await http::async_read(socket, buffer, request,
                                asio::redirect_error(asio::use_awaitable, failure));
      if (failure) {
        break;
      }
      count_request();
      const Answer answer = co_await answer_to(request.get().body());
      if (answer.hangs_up) {
        break;
      }
      http::response<http::string_body> response(
          http::int_to_status(static_cast<unsigned>(answer.status)), 11, answer.body);
      response.set(http::field::content_type, "application/json");
      response.prepare_payload();
      co_await http::async_write(socket, response,
                                 asio::redirect_error(asio::use_awaitable, failure));
    }
    // Children of this program may hold the descriptor: closing it alone would tell nobody.
    socket.shutdown(tcp::socket::shutdown_both, failure);
  }

  void count_request() {
    std::function<void()> now;
    {
      const std::lock_guard lock(mutex);
      if (then && --until_then <= 0) {
        now = std::exchange(then, nullptr);
      }
    }
    if (now) {
      now();
    }
  }

  asio::awaitable<Answer> ask(std::string body) {
    error_code failure;
    tcp::socket socket(context);
    const tcp::endpoint node(asio::ip::address_v4::loopback(), port);
    co_await socket.async_connect(node, asio::redirect_error(asio::use_awaitable, failure));
    http::request<http::string_body> request(http::verb::post, "/", 11, std::move(body));
    request.set(http::field::host, "127.0.0.1");
    request.set(http::field::content_type, "application/json");
    request.prepare_payload();
    http::response_parser<http::string_body> response;
    response.body_limit(kBodyLimit);
    if (!failure) {
      co_await http::async_write(socket, request,
                                 asio::redirect_error(asio::use_awaitable, failure));
    }
    if (!failure) {
      boost::beast::flat_buffer buffer;
      co_await http::async_read(socket, buffer, response,
                                asio::redirect_error(asio::use_awaitable, failure));
    }
    Answer answer{kBadGateway, "the node is down"};
    if (!failure) {
      answer = {static_cast<int>(response.get().result_int()), response.get().body()};
    }
    co_return answer;
  }

  /// What the node, or one that is behind, says to this.
  asio::awaitable<Answer> look(Json asked) {
    const int blocks = behind;
    if (blocks == 0) {
      Answer plain = co_await ask(asked.dump());
      co_return plain;
    }
    const Answer head = co_await ask(kHeadQuestion);
    if (head.status != 200) {
      co_return head;
    }
    const LaggingView view(Json::parse(head.body), blocks);
    Answer answer = co_await ask(view.question(asked).dump());
    if (answer.status == 200) {
      answer.body = view.answer(asked, Json::parse(answer.body)).dump();
    }
    co_return answer;
  }

  asio::awaitable<void> pause(std::chrono::milliseconds time) {
    asio::steady_timer timer(context, time);
    co_await timer.async_wait(asio::use_awaitable);
  }

  void tell_of(const Json& calls) {
    for (const Json& call : calls) {
      if (call.at("method") == "eth_sendRawTransaction") {
        witness(read_signed_bytes(call.at("params").at(0).get<std::string>()));
      }
    }
  }

  asio::awaitable<Answer> answer_to(std::string body) {
    Json asked = Json::parse(body);
    const Json calls = calls_of(asked);
    tell_of(calls);
    const Fate fate = is_calm ? Fate{} : luck.next(calls);
    if (fate.delay.count() > 0) {
      co_await pause(fate.delay);
    }
    if (fate.answer != nullptr) {
      Answer answer = co_await refuse(asked, *fate.answer, fate.is_heard);
      co_return answer;
    }
    if (fate.kind == Fate::Kind::unheard) {
      co_return Answer{.body = "", .hangs_up = true};
    }
    Answer answer = co_await look(asked);
    if (fate.kind == Fate::Kind::twice) {
      answer = co_await look(asked);
    }
    if (fate.kind == Fate::Kind::shuffled && asked.is_array() && answer.status == 200) {
      Json answers = Json::parse(answer.body);
      std::reverse(answers.begin(), answers.end());
      answer.body = answers.dump();
    }
    answer.hangs_up = fate.kind == Fate::Kind::lost;
    co_return answer;
  }

  /// What is said in place of the truth; the truth, if that would be a lie.
  asio::awaitable<Answer> refuse(Json asked, NodeAnswer chosen, bool is_heard) {
    if (is_heard) {
      Answer truth = co_await look(asked);
      const bool is_taken = truth.body.find("\"error\"") == std::string::npos;
      if (chosen.truth == NodeAnswer::Truth::mined && is_taken) {
        co_await ask(kMineQuestion);
      }
      if (!is_taken || truth.status != 200) {
        co_return truth;
      }
    }
    {
      const std::lock_guard lock(mutex);
      ++given[chosen.meaning];
    }
    const std::string method = calls_of(asked).at(0).at("method").get<std::string>();
    story.tell(fmt::format("the gateway answers {} with \"{}\"{}", method, chosen.words,
                           is_heard ? ", but the node heard it" : ""));
    co_return whole_refusal(asked, chosen);
  }
};

Gateway::Gateway(std::string node_url, std::uint64_t seed, Story& story, Witness witness)
    : impl_(std::make_unique<Impl>(std::move(node_url), seed, story, std::move(witness))) {
  asio::co_spawn(impl_->context, impl_->accept(), asio::detached);
  impl_->thread = std::thread([this] { impl_->context.run(); });
}

Gateway::~Gateway() {
  impl_->context.stop();
  impl_->thread.join();
}

std::string Gateway::url() const {
  return fmt::format("http://127.0.0.1:{}", impl_->acceptor.local_endpoint().port());
}

void Gateway::calm() {
  impl_->is_calm = true;
  impl_->behind = 0;
}

void Gateway::fall_behind(int blocks) {
  impl_->behind = blocks;
}

void Gateway::after(int requests, std::function<void()> then) {
  const std::lock_guard lock(impl_->mutex);
  impl_->until_then = requests;
  impl_->then = std::move(then);
}

void Gateway::forget_after() {
  const std::lock_guard lock(impl_->mutex);
  impl_->then = nullptr;
}

std::map<std::string, int> Gateway::given() const {
  const std::lock_guard lock(impl_->mutex);
  return impl_->given;
}

}  // namespace runbook::campaign
