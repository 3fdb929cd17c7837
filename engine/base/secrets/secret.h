#pragma once
// The secrets of a run. Lua and the journal have placeholders; the values are here.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/json.h"
#include "engine/base/secrets/redactor.h"

namespace runbook {

/// The secrets of one run. A placeholder is "rbsecret-" and 16 hex digits: it survives URLs,
/// headers and JSON, so that recipes may join it into other texts.
class SecretVault {
 public:
  /// Makes an empty vault. `redactor` masks what it will have, and must outlive it.
  SecretVault(std::string run_id, Redactor& redactor);
  ~SecretVault();
  /// Called for each value that is added and masked, for the redactor of another process.
  std::function<void(std::string_view name, std::string_view value)> on_added;
  /// Adds a secret that the recipe declares, by a parameter or secret(), and masks it. Returns its
  /// placeholder. A second value of the same name replaces the first. If a made secret of another
  /// value has the name, the declared one is kept as declared_name(). Throws
  /// Error(secret_too_short).
  std::string add(std::string_view name, std::string_view value);
  /// Adds a secret that came up in the run: in a result, an answer or a URL. Returns its name:
  /// `name`, or "name (2)" if another secret has that. Nothing is replaced, so what is recorded
  /// keeps its meaning. A value that is too short is not masked.
  std::string add_made(std::string_view name, std::string_view value);
  /// Adds an entry of the run's secret file. Of a protected value, it only declares the name.
  void add_stored(std::string_view name, std::string_view value);
  /// Declares a secret whose value is not known yet, and returns its placeholder. To reveal() that
  /// is Error(secret_missing) until add(). If the name has a value, it keeps it.
  std::string declare(std::string_view name);
  /// Returns "NAME (declared)": what a declared secret is called beside a made one of its name.
  static std::string declared_name(std::string_view name);
  /// Returns the value of what the recipe declares by this name, never that of a made secret;
  /// nullopt if it is not known, or if a made secret has the name and the same value.
  std::optional<std::string> declared(std::string_view name) const;
  /// Returns the placeholder of a name, whether or not there is such a secret.
  std::string placeholder(std::string_view name) const;
  /// Returns the value that is kept by exactly this name, declared or made; nullopt if there is
  /// none.
  std::optional<std::string> value(std::string_view name) const;
  /// Returns the name and value of each secret that is masked: one with a value of at least
  /// kShortestSecret bytes.
  std::vector<std::pair<std::string, std::string>> known() const;
  /// Returns the first name of a masked secret with exactly this value; nullopt if there is none.
  std::optional<std::string> name_of(std::string_view value) const;
  /// Returns the names of the secrets whose values conceal() would replace in the text.
  std::set<std::string> names_in(std::string_view text) const;
  /// Returns whether the text contains a secret, in any form that is masked.
  bool is_masked_in(std::string_view text) const { return !redactor_.places(text).empty(); }
  /// Returns whether the name of any secret has this prefix.
  bool has_name_starting_with(std::string_view prefix) const;
  /// Returns whether the whole text is the placeholder of a secret of this run.
  bool is_placeholder(std::string_view text) const;
  /// Returns whether the run has no secret.
  bool empty() const { return names_.empty(); }
  /// Returns whether the placeholder of a secret of this run stands in the text.
  bool mentions(std::string_view text) const;
  /// Returns the value with secrets in place of their placeholders, in strings and in keys. Throws
  /// Error(secret_missing) for a secret that has no value, and for a placeholder of no secret of
  /// this run.
  Json reveal(Json value) const;
  std::string reveal(std::string_view text) const;
  std::string reveal(const std::string& text) const { return reveal(std::string_view(text)); }
  std::string reveal(const char* text) const { return reveal(std::string_view(text)); }
  /// Returns the value with placeholders in place of known() secrets, in strings and in keys.
  Json conceal(Json value) const;
  std::string conceal(std::string_view text) const;
  std::string conceal(const std::string& text) const { return conceal(std::string_view(text)); }
  std::string conceal(const char* text) const { return conceal(std::string_view(text)); }
  /// Called by conceal() for a secret in another form, such as base64: keeps that text and returns
  /// a placeholder for it, so that reveal() puts it back unchanged. Without it such texts are
  /// masked, and lost.
  std::function<std::string(const std::string& name, const std::string& found)> keep_found;
  const Redactor& redactor() const { return redactor_; }
  /// Returns a stream that masks these secrets.
  Redactor::Stream masked_stream() const { return Redactor::Stream(redactor_); }
  /// Returns what Redactor::whole_length() does.
  std::size_t whole_length(std::string_view beginning) const {
    return redactor_.whole_length(beginning);
  }
  /// Returns the value as the journal has it: {"$secret": name} for each string that is a
  /// placeholder and nothing else.
  Json to_references(Json value) const;
  /// Returns the value with placeholders in place of such references, known or not.
  Json from_references(Json value) const;
  /// Returns a fingerprint by which a resume notices another value, and nobody learns this one. In
  /// another run the same value has another.
  std::string fingerprint(std::string_view value) const;

 private:
  /// A value or a placeholder in a text.
  struct Occurrence {
    std::size_t begin, end;
    const std::string* name;
  };
  /// The names "NAME", "NAME (2)" … that add_made() has found to be taken.
  struct Numbering {
    int taken = 0;
    std::map<std::string, std::string, std::less<>> made;  ///< value → name
  };
  /// Returns the leftmost longest values and placeholders. REQUIRES: `places` are the redactor's.
  std::vector<Occurrence> occurrences(std::string_view text,
                                      const std::vector<Redactor::Place>& places) const;
  std::string put(const std::string& name, std::string_view value);
  std::string conceal_forms(std::string_view text) const;

  std::string run_id_;
  Redactor& redactor_;
  std::map<std::string, std::optional<std::string>, std::less<>> values_;  ///< by name
  std::set<std::string, std::less<>> made_;                                ///< names of add_made()
  std::map<std::string, std::string, std::less<>> names_;                  ///< placeholder → name
  std::map<std::string, Numbering, std::less<>> numberings_;               ///< by first name
  /// Masked value or placeholder → names. Placeholders are in it so that a secret whose value is
  /// part of one ("secret") does not break it.
  std::map<std::string, std::set<std::string>, std::less<>> owners_;
};

/// Returns the value as the journal may hold it: without the value of any secret. A string that is
/// a placeholder becomes a reference; within a longer one it stays.
Json recordable(const SecretVault& vault, Json value);

/// Returns the text with the values of secrets masked, as the redactor does, but with the
/// placeholders as they are.
std::string redact_around_references(const Redactor& redactor, std::string_view text);

/// Returns what the secret file of a run has: the values of made secrets, by name; nothing if there
/// is none. The file is private and lies outside of the journal. Throws Error(json_invalid |
/// store_unreadable | encoding_invalid) if it is damaged, and fails as read_file() does.
std::map<std::string, std::string> read_secret_file(const std::string& path);
/// Replaces that file, and removes its log (secret_file.h). Fails as write_file_atomically() does.
void write_secret_file(const std::string& path, const std::map<std::string, std::string>& values);

}  // namespace runbook
