#include "engine/lua/globals/secret_sources.h"

#include <fmt/core.h>

#include <algorithm>

#include "engine/journal/records/kinds.h"

namespace runbook::lua {
namespace {

std::string slot_name(const std::string& name, std::size_t index) {
  return index == 0 ? name : fmt::format("{} (source {})", name, index + 1);
}

bool has_same_value(const Session& session, const std::string& vault_name,
                    const SecretSources::Declaration& declaration) {
  return records::kSecretFingerprint.find(session.state(), vault_name) == declaration.fingerprint;
}

/// Returns whether a step that may run again has made a once call with this secret.
bool is_in_unfinished_step(const Session& session, const std::string& name) {
  const RunState& state = session.state();
  const std::string placeholder = session.vault.placeholder(name);
  return std::ranges::any_of(state.calls, [&](const CallState& call) {
    const StepState* step = state.find_step(call.step);
    if (step != nullptr && has_result(step->state)) {
      return false;
    }
    const Json arguments = session.vault.from_references(call.arguments);
    return arguments.dump().find(placeholder) != std::string::npos;
  });
}

}  // namespace

SecretSources::Slots& SecretSources::slots_of(const Session& session, const std::string& name) {
  const auto [entry, is_new] = by_name_.try_emplace(name);
  Slots& slots = entry->second;
  if (!is_new) {
    return slots;
  }
  while (const auto record =
             records::kSecretSource.find(session.state(), slot_name(name, slots.list.size()))) {
    slots.was_shared = slots.was_shared || record->is_shared;
    slots.list.push_back({.vault_name = slot_name(name, slots.list.size()),
                          .source = record->source,
                          .step = record->step});
  }
  if (slots.list.empty()) {
    slots.was_shared = records::kSecretFingerprint.exists(session.state(), name);
  }
  return slots;
}

std::string SecretSources::vault_name(const Session& session, const Declaration& declaration) {
  const Slots& slots = slots_of(session, declaration.name);
  const std::vector<Slot>& list = slots.list;
  auto found = std::ranges::find_if(list, [&](const Slot& slot) {
    if (slot.declared_by == declaration.source) {
      return true;
    }
    return slot.source == declaration.source &&
           (slot.declared_by.empty() || has_same_value(session, slot.vault_name, declaration));
  });
  if (found != list.end()) {
    return found->vault_name;
  }
  // A retry may declare the same value from a new source, such as a temporary file.
  found = std::ranges::find_if(list, [&](const Slot& slot) {
    return !slot.step.empty() && slot.step == declaration.step &&
           has_same_value(session, slot.vault_name, declaration);
  });
  if (found != list.end()) {
    return found->vault_name;
  }
  // Under another name, the finished calls of that step would not be recognised and run again.
  if (slots.was_shared && is_in_unfinished_step(session, declaration.name)) {
    return declaration.name;
  }
  // The source may have been edited between sessions: it takes the place of one that its step has
  // not declared again, preferably of one with the same value.
  const auto is_vacant = [&](const Slot& slot) {
    return slot.declared_by.empty() && slot.step == declaration.step;
  };
  found = std::ranges::find_if(list, [&](const Slot& slot) {
    return is_vacant(slot) && has_same_value(session, slot.vault_name, declaration);
  });
  if (found == list.end()) {
    found = std::ranges::find_if(list, is_vacant);
  }
  return found == list.end() ? slot_name(declaration.name, list.size()) : found->vault_name;
}

void SecretSources::assign(Session& session, const Declaration& declaration,
                           const std::string& vault_name) {
  Slots& slots = slots_of(session, declaration.name);
  slots.latest = vault_name;
  auto slot = std::ranges::find(slots.list, vault_name, &Slot::vault_name);
  if (slot == slots.list.end()) {
    slot = slots.list.insert(slot, Slot{.vault_name = vault_name, .source = {}, .step = {}});
  }
  if (!slot->declared_by.empty()) {
    return;
  }
  slot->declared_by = declaration.source;
  // With the same value the recorded source keeps its claim: it may still be declared later.
  if (slot->source == declaration.source ||
      (!slot->source.empty() && has_same_value(session, vault_name, declaration))) {
    return;
  }
  slot->source = declaration.source;
  slot->step = declaration.step;
  const records::SecretSource record{
      .source = slot->source, .step = slot->step, .is_shared = slots.was_shared};
  if (!session.settings.replay_only) {
    session.journal.append(records::kSecretSource.event(record, vault_name));
  }
}

std::string SecretSources::latest(const std::string& name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? std::string() : found->second.latest;
}

}  // namespace runbook::lua
