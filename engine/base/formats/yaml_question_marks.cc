#include "engine/base/formats/yaml_question_marks.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace runbook {
namespace {

constexpr char kInnerQuestionMark = '\xF8';

/// A YAML::Node is a reference into its tree, so the assignment changes the tree.
void restore_question_marks(YAML::Node node) {
  if (node.IsScalar()) {
    node = with_question_marks_restored(node.Scalar());
    return;
  }
  for (const auto& entry : node) {
    if (node.IsMap()) {
      restore_question_marks(entry.first);
      restore_question_marks(entry.second);
    } else {
      restore_question_marks(entry);
    }
  }
}

}  // namespace

std::string with_inner_question_marks_replaced(std::string text) {
  constexpr std::string_view kBeforeWord = " \t\r\n[]{},\"'\\";
  for (std::size_t at = text.find('?', 1); at != std::string::npos; at = text.find('?', at + 1)) {
    if (kBeforeWord.find(text[at - 1]) == std::string_view::npos) {
      text[at] = kInnerQuestionMark;
    }
  }
  return text;
}

std::string with_question_marks_restored(std::string text) {
  std::ranges::replace(text, kInnerQuestionMark, '?');
  return text;
}

YAML::Node load_yaml_tree(std::string text) {
  YAML::Node tree = YAML::Load(with_inner_question_marks_replaced(std::move(text)));
  restore_question_marks(tree);
  return tree;
}

}  // namespace runbook
