#include "tests/fakes/teranode/program/postgres.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/sha.h>

#include <stdexcept>

#include "tests/fakes/teranode/program/text.h"

namespace teranode {

namespace {

const unsigned char* data(const std::string& bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

unsigned char* data(std::string& bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}

std::string from_base64(const std::string& text) {
  std::string bytes(text.size() / 4 * 3, '\0');
  EVP_DecodeBlock(data(bytes), data(text), static_cast<int>(text.size()));
  while (text.ends_with('=') && bytes.size() > (text.find('=') * 3) / 4) {
    bytes.pop_back();
  }
  return bytes;
}

std::string hmac(const std::string& key, const std::string& text) {
  std::string result(SHA256_DIGEST_LENGTH, '\0');
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), data(text), text.size(),
       data(result), nullptr);
  return result;
}

/// "r=…,s=…,i=…"
std::string attribute(const std::string& message, char name) {
  const std::size_t at = ("," + message).find({',', name, '='});
  return at == std::string::npos ? "" : message.substr(at + 2, message.find(',', at) - at - 2);
}

}  // namespace

Postgres::Postgres(const std::string& url)
    : socket_(Socket::to(
          {address_of(url).host, address_of(url).port.empty() ? "5432" : address_of(url).port})) {
  const std::size_t start = url.find("://") + 3;
  const std::size_t at = url.find('@', start);
  const std::string login = at == std::string::npos ? "" : url.substr(start, at - start);
  const std::size_t colon = login.find(':');
  const std::string user = login.substr(0, colon);
  const std::size_t slash = url.find('/', start);
  const std::string database =
      slash == std::string::npos ? user : url.substr(slash + 1, url.find('?', slash) - slash - 1);
  using namespace std::string_literals;
  const std::string hello =
      big_endian(196608, 4) + "user\0"s + user + "\0database\0"s + database + "\0\0"s;
  socket_.send(big_endian(hello.size() + 4, 4) + hello);
  log_in(user, colon == std::string::npos ? "" : login.substr(colon + 1));
}

void Postgres::log_in(const std::string& user, const std::string& password) {
  for (Message message = read(); message.type != 'Z'; message = read()) {
    if (message.type != 'R') {
      continue;  // what the server is set to
    }
    const std::size_t kind = number_of(message.body.substr(0, 4));
    if (kind == 3) {
      send('p', password + '\0');
    } else if (kind == 10) {
      prove(password);
    } else if (kind != 0) {
      throw std::runtime_error("the stand-in knows no such login, for user " + user);
    }
  }
}

/// SCRAM-SHA-256 (RFC 7677).
void Postgres::prove(const std::string& password) {
  std::string random(18, '\0');
  RAND_bytes(data(random), static_cast<int>(random.size()));
  const std::string mine = "n=,r=" + base64(random);
  send('p', std::string("SCRAM-SHA-256") + '\0' + big_endian(mine.size() + 3, 4) + "n,," + mine);
  const std::string theirs = read().body.substr(4);
  const std::string salt = from_base64(attribute(theirs, 's'));
  std::string salted(SHA256_DIGEST_LENGTH, '\0');
  PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()), data(salt),
                    static_cast<int>(salt.size()), std::stoi(attribute(theirs, 'i')), EVP_sha256(),
                    SHA256_DIGEST_LENGTH, data(salted));
  const std::string last = "c=biws,r=" + attribute(theirs, 'r');
  std::string proof = hmac(salted, "Client Key");
  std::string stored(SHA256_DIGEST_LENGTH, '\0');
  SHA256(data(proof), proof.size(), data(stored));
  const std::string signature = hmac(stored, mine + "," + theirs + "," + last);
  for (std::size_t i = 0; i < proof.size(); ++i) {
    proof[i] = static_cast<char>(proof[i] ^ signature[i]);
  }
  send('p', last + ",p=" + base64(proof));
  read();  // the server's own proof
}

Postgres::Message Postgres::read() {
  const char type = socket_.bytes(1)[0];
  Message message{type, socket_.bytes(number_of(socket_.bytes(4)) - 4)};
  if (type == 'E') {
    const std::size_t text = message.body.find(std::string{'\0', 'M'}) + 2;
    throw std::runtime_error("pq: " + std::string(message.body.c_str() + text));
  }
  return message;
}

void Postgres::send(char type, const std::string& body) {
  socket_.send(type + big_endian(body.size() + 4, 4) + body);
}

std::vector<Postgres::Row> Postgres::run(const std::string& statement) {
  send('Q', statement + '\0');
  std::vector<Row> rows;
  for (Message message = read(); message.type != 'Z'; message = read()) {
    if (message.type != 'D') {
      continue;
    }
    Row row(number_of(message.body.substr(0, 2)));
    std::size_t at = 2;
    for (std::string& value : row) {
      const std::size_t size = number_of(message.body.substr(at, 4));
      value = message.body.substr(at + 4, size);
      at += 4 + size;
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

std::string Postgres::quoted(const std::string& text) {
  std::string result = "'";
  for (const char c : text) {
    result += c;
    if (c == '\'') {
      result += c;
    }
  }
  return result + "'";
}

}  // namespace teranode
