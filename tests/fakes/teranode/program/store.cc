#include "tests/fakes/teranode/program/store.h"

#include <filesystem>
#include <fstream>
#include <stdexcept>

#include "tests/fakes/teranode/program/postgres.h"

namespace teranode {

namespace fs = std::filesystem;

namespace {

class File : public Store {
 public:
  explicit File(const fs::path& path) : path_(path) {
    fs::create_directories(path.parent_path());
    stream_.open(path, std::ios::app);
    if (!stream_) {
      throw std::runtime_error("unable to open database file: " + path.string());
    }
  }
  std::vector<std::string> lines() override {
    std::vector<std::string> lines;
    std::ifstream stream(path_);
    for (std::string line; std::getline(stream, line);) {
      lines.push_back(line);
    }
    return lines;
  }
  void add(const std::string& line) override { stream_ << line + "\n" << std::flush; }

 private:
  const fs::path path_;
  std::ofstream stream_;
};

class Table : public Store {
 public:
  explicit Table(std::string url) : url_(std::move(url)), database_(connect()) {
    database_->run("CREATE TABLE IF NOT EXISTS blocks (id serial PRIMARY KEY, line text)");
  }
  std::vector<std::string> lines() override {
    std::vector<std::string> lines;
    for (Postgres::Row& row : database_->run("SELECT line FROM blocks ORDER BY id")) {
      lines.push_back(std::move(row[0]));
    }
    return lines;
  }
  void add(const std::string& line) override {
    const std::string statement =
        "INSERT INTO blocks (line) VALUES (" + Postgres::quoted(line) + ")";
    try {
      database_->run(statement);
    } catch (const std::runtime_error&) {
      database_ = connect();  // the server was started again
      database_->run(statement);
    }
  }

 private:
  std::unique_ptr<Postgres> connect() const { return std::make_unique<Postgres>(url_); }

  const std::string url_;
  std::unique_ptr<Postgres> database_;
};

}  // namespace

std::unique_ptr<Store> Store::open(const std::string& url, const std::string& folder) {
  if (url.starts_with("sqlite:///")) {
    return std::make_unique<File>(fs::path(folder) / (url.substr(10) + ".db"));
  }
  if (url.starts_with("postgres://")) {
    return std::make_unique<Table>(url);
  }
  throw std::runtime_error("unknown scheme: " + url.substr(0, url.find(':')));
}

}  // namespace teranode
