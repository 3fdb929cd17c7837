// Project state: named values that outlive a run.

#include <fmt/core.h>

#include <algorithm>

#include "engine/base/secrets/secret.h"
#include "engine/base/secrets/secret_name.h"
#include "engine/base/text/normal_form.h"
#include "engine/base/text/shown_text.h"
#include "modules/declaration.h"
#include "modules/modules.h"

namespace runbook {
namespace {

/// The key as it was first written, however it is spelled now.
Task<std::string> known_key(Call& call) {
  const std::string key = call.text("key");
  const std::string shared = shared_spelling(key);
  const auto differs = [](char c) { return static_cast<unsigned char>(c) >= 0x80; };
  const std::size_t accent =
      static_cast<std::size_t>(std::ranges::find_if(key, differs) - key.begin());
  // The accent may be a character behind its letter.
  const std::size_t letter = accent > 0 && accent < key.size() ? accent - 1 : accent;
  const std::size_t same = std::min(key.find("0x"), letter);
  if (same == key.size()) {
    co_return key;  // there is one spelling only
  }
  std::string known = key;
  const std::vector<StateEntry> entries = co_await call.state_list(key.substr(0, same));
  for (const StateEntry& entry : entries) {
    if (entry.key == key) {
      co_return key;
    }
    known = shared_spelling(entry.key) == shared ? entry.key : known;
  }
  co_return known;
}

Task<Json> get(Call& call) {
  call.set_source(Source::run);
  std::string key = co_await known_key(call);
  std::optional<Json> value = co_await call.state_get(std::move(key));
  if (value) {
    co_return *std::move(value);
  }
  co_return call.has("default") ? call.options().at("default") : Json();
}

/// The journal masks the URL passwords of a run's inputs. The project state cannot, because other
/// runs read it. Call::state_put() rejects secrets itself.
void reject_url_password(Call& call) {
  const SecretVault* secrets = call.host().secrets;
  const Json& options = call.options();
  if (secrets == nullptr || secrets->redactor().redact(options) == options ||
      secrets->is_masked_in(dump_json(options))) {
    return;
  }
  refuse(Code::value_not_data,
         fmt::format("{}: the project state would store the password of a URL in plain text",
                     secrets->redactor().redact(std::string_view(call.text("key")))),
         "save the URL without its password, or the name of its variable instead");
}

Task<Json> put(Call& call) {
  reject_url_password(call);
  std::string key = co_await known_key(call);
  call.state_put(std::move(key), call.options().at("value"));
  co_return call.options().at("value");
}

std::int64_t revision_of(const Json& value) {
  const auto revision = value.find("revision");
  return revision != value.end() && revision->is_number_integer() ? revision->get<std::int64_t>()
                                                                  : 0;
}

// Unlike state_get(), state_list() sees what other runs have saved since this run's last put.
Task<Json> put_revision(Call& call) {
  const std::string key = call.text("key");
  const std::string lease = "state/" + key;
  co_await call.lease(lease, std::chrono::minutes(1));
  const std::vector<StateEntry> entries = co_await call.state_list(key);
  const auto entry = std::ranges::find(entries, key, &StateEntry::key);
  const std::int64_t current =
      entry == entries.end() ? 0 : revision_of(parse_json(entry->value, "project state"));
  const Json& value = call.options().at("value");
  const bool is_next = revision_of(value) == current + 1;
  if (is_next) {
    call.state_put(key, value);
  }
  co_return is_next;
}

std::string describe_put(Call& call) {
  return "save " + call.text("key") + " in the project state";
}

std::string value_lines(const std::optional<Json>& value) {
  if (!value) {
    return {};
  }
  return (value->is_structured() && !value->contains("$bigint") ? value->dump(2)
                                                                : value_text(*value)) +
         "\n";
}

// The journal of a dry run is in memory, so the put itself is the simulation.
Task<Preview> preview_put(Call& call) {
  call.set_source(Source::run);
  const std::string key = co_await known_key(call);
  const std::optional<Json> before = co_await call.state_get(key);
  Preview preview = Preview::unchanged(co_await put(call));
  if (before != preview.result) {
    preview.verdict = Preview::Verdict::change;
    preview.differences.push_back(
        {key, value_lines(before), value_lines(preview.result), names_secret(key)});
  }
  co_return preview;
}

Task<Json> list(Call& call) {
  call.set_source(Source::run);
  Json values = Json::object();
  const std::vector<StateEntry> entries = co_await call.state_list(call.text_or("prefix", ""));
  for (const StateEntry& entry : entries) {
    values[entry.key] = {{"value", parse_json(entry.value, "project state")},
                         {"run", entry.run},
                         {"step", entry.step},
                         {"time", entry.time}};
  }
  co_return values;
}

const Option kKey = positional(
    {"key", Type::string, Required::yes, "name of the value, such as \"deploy/token/address\""});

}  // namespace

Module state_module() {
  return Module{
      .name = "state",
      .summary =
          "Project-wide key-value storage that persists across runs, for example for deployed "
          "addresses.",
      .functions =
          {Function{.name = "get",
                    .effect = Effect::read,
                    .summary = "Reads a value. Values saved by this run are visible immediately.",
                    .options = {kKey, positional({"default", Type::data, Required::no,
                                                  "returned if the key does not exist"})},
                    .returns = {"any", "the value, the default, or nil"},
                    .errors = {Code::store_unreadable, Code::secret_missing},
                    .tagged = true,
                    .takes_tagged = true,
                    .run = get,
                    .replay = {.key = "key"}},
           Function{
               .name = "put",
               .effect = Effect::idempotent,
               .summary =
                   "Saves a value and records it in this run's journal. Earlier values stay in the "
                   "key's history. Secrets are rejected, because they belong to one run.",
               .options = {kKey, positional({"value", Type::data, Required::yes,
                                             "data of at most 1 MiB"})},
               .returns = {"any", "the value"},
               .errors = {Code::journal_unwritable, Code::value_not_data},
               .tagged = true,
               .takes_tagged = true,
               .run = put,
               .describe = describe_put,
               .preview = preview_put,
               .replay = {.key = "key"}},
           Function{.name = "put_revision",
                    .effect = Effect::idempotent,
                    .summary = "Internal: an atomic compare-and-set. Saves a table only if its "
                               "field revision is one higher than that of the current value.",
                    .options = {kKey, positional({"value", Type::table, Required::yes,
                                                  "the new value; the first has revision 1"})},
                    .returns = {"boolean", "whether the value was saved"},
                    .errors = {Code::journal_unwritable, Code::value_not_data, Code::lock_held},
                    .takes_tagged = true,
                    .run = put_revision,
                    .describe = describe_put},
           Function{.name = "list",
                    .effect = Effect::read,
                    .summary = "Reads all values whose key begins with a prefix.",
                    .options = {positional({"prefix", Type::string, Required::no,
                                            "the key prefix; \"\" matches all keys"})},
                    .returns = {"table<string, table>",
                                "the entries, by key",
                                {{"value", "any"},
                                 {"run", "string", "the run that saved the value"},
                                 {"step", "string"},
                                 {"time", "integer", "Unix time in milliseconds"}}},
                    .errors = {Code::store_unreadable, Code::secret_missing},
                    .tagged = true,
                    .run = list}},
      .is_local = true};
}

}  // namespace runbook
