#include "analysis/addresses.h"

#include <cstddef>
#include <utility>

#include "doc/accessors.h"

namespace portcullis::analysis {

NamePattern NamePattern::Text(std::string_view text) {
  NamePattern out;
  out.pieces_ = {{std::string(text)}};
  return out;
}

NamePattern NamePattern::Field(std::vector<std::string> path) {
  if (path.size() > 1 && path[0] == "request") {
    if (path.size() == 2 && (path[1] == "name" || path[1] == "namespace")) {
      path = {"object", "metadata", path[1]};
    } else {
      path.erase(path.begin());
    }
  }
  NamePattern out;
  if (path.size() > 1 && path[0] == "object") out.pieces_ = {{"", {path.begin() + 1, path.end()}}};
  return out;
}

void NamePattern::Append(const NamePattern& other) {
  // Each variable of a policy could double the size of a pattern.
  constexpr std::size_t kMaxPieces = 16;
  pieces_.insert(pieces_.end(), other.pieces_.begin(), other.pieces_.end());
  if (pieces_.size() > kMaxPieces) *this = {};
}

std::string NamePattern::For(const doc::Value& trigger) const {
  const std::vector<std::string> ns = {"metadata", "namespace"};
  std::string out;
  for (const Piece& piece : pieces_) {
    out += piece.text;
    if (piece.path.empty()) continue;
    doc::Value value = trigger;
    for (const std::string& step : piece.path) value = doc::FieldAt(value, {step});
    if (piece.path == ns && value.is_null() && trigger.StringAt("kind") == "Namespace")
      value = doc::FieldAt(trigger, {"metadata", "name"});
    out += value.is_string() ? value.as_string() : "*";
  }
  return out.empty() ? "*" : out;
}

std::string_view NamePattern::FieldIn(std::string_view name, std::string_view field) const {
  const std::vector<std::string> path = {"metadata", std::string(field)};
  std::string before;
  std::string after;
  bool is_found = false;
  for (const Piece& piece : pieces_) {
    if (!piece.path.empty() && (piece.path != path || std::exchange(is_found, true))) return {};
    if (piece.text.contains('*')) return {};
    (is_found ? after : before) += piece.text;
  }
  if (!is_found || !name.starts_with(before) || !name.substr(before.size()).ends_with(after))
    return {};
  return name.substr(before.size(), name.size() - before.size() - after.size());
}

}  // namespace portcullis::analysis
