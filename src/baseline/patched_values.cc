#include "baseline/patched_values.h"

#include <algorithm>
#include <cctype>
#include <functional>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "base/strings.h"
#include "doc/accessors.h"
#include "doc/path.h"
#include "go/regex.h"
#include "go/text.h"
#include "json/json.h"
#include "project/graph/changes.h"
#include "yaml/yaml.h"

namespace portcullis::baseline {
namespace {

// This placeholder replaces each template action, such as `{{ .x }}`, while the text is parsed.
constexpr const char* kActionWord = "__action__";

std::string WithActionsAsWords(std::string_view text) {
  static const auto action = go::Regex::Compile(R"((?s)\{\{.*?\}\}|\{%.*?%\}|<%.*?%>)").value();
  std::string out;
  const std::string_view rest =
      action->ForEachMatch(text, -1, [&](std::string_view before, const std::vector<go::Group>&) {
        out.append(before).append(kActionWord);
        return true;
      });
  return out.append(rest);
}

// Returns the offsets at which `piece` occurs in the text without being part of a longer word.
std::vector<std::size_t> PlacesOfPiece(const std::string& text, const std::string& piece) {
  const auto is_word = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  std::vector<std::size_t> places;
  for (std::size_t at = text.find(piece); at != std::string::npos;
       at = text.find(piece, at + piece.size())) {
    if ((at == 0 || !is_word(at - 1)) && !is_word(at + piece.size())) places.push_back(at);
  }
  return places;
}

}  // namespace

std::string KeyOfTarget(const doc::Value& target) {
  return json::ToString(target, {.sort_keys = true});
}

PatchedValues::PatchedValues(std::string text, const doc::Value& target) : text_(std::move(text)) {
  SearchText(WithActionsAsWords(text_), target);
}

void PatchedValues::SearchText(std::string_view text, const doc::Value& target) {
  // Drop lines that hold only template actions, such as `{{ end }}`, because they are not valid
  // YAML.
  std::string plain;
  for (const std::string_view line : base::SplitNonEmpty(text, '\n')) {
    if (!go::TrimSpace(absl::StrReplaceAll(std::string(line), {{kActionWord, ""}})).empty())
      plain.append(line).append("\n");
  }
  yaml::Splitter splitter(plain);
  for (yaml::Chunk chunk; splitter.Next(&chunk).value_or(false);) {
    base::Arena arena;
    const doc::Value root = yaml::Parse(chunk.text, arena).value_or(doc::Value::Null());
    if (!root.is_string()) Search(root, target);
  }
}

void PatchedValues::Search(const doc::Value& value, const doc::Value& target) {
  if (value.is_string() && value.as_string().find_first_of("\n{") != std::string_view::npos)
    SearchText(value.as_string(), target);
  if (value.is_list()) {
    for (const doc::Value& item : value.as_list()) Search(item, target);
  }
  if (!value.is_map()) return;
  // A merge patch without a target names its own kind.
  const doc::Value& patched =
      target.is_map() && target.size() == 0 && value.Find("kind") != nullptr ? value : target;
  const bool may_be_secret = patched.is_map() && project::MaySelectSecrets(patched);
  const auto path = doc::ParsePointer(value.StringAt("path")).value_or({});
  for (const auto& [key, member] : value.as_map()) {
    const std::string_view name = key.as_string();
    const std::string_view field =
        name == "value" && !path.empty() ? std::string_view(path.front()) : name;
    if (may_be_secret && TakeField(field, member, patched)) continue;
    const bool is_patch = name == "patch" || name == "jsonOp" || name == "patchesStrategicMerge";
    Search(member, is_patch ? doc::MapAt(value, "target") : doc::Value::Null());
  }
}

bool PatchedValues::TakeField(std::string_view field, const doc::Value& value,
                              const doc::Value& target) {
  if (field != "data" && field != "stringData") return false;
  if (field == "data" && target.StringAt("kind") != "Secret")
    vague_targets_.insert(KeyOfTarget(target));
  Collect(value);
  return true;
}

void PatchedValues::Collect(const doc::Value& value) {
  if (value.is_map()) {
    for (const doc::MapEntry& entry : value.as_map()) Collect(entry.value);
  }
  if (!value.is_string()) return;
  const std::string lines =
      absl::StrReplaceAll(std::string(value.as_string()), {{kActionWord, "\n"}});
  for (const std::string_view line : base::SplitNonEmpty(lines, '\n')) {
    if (const std::string_view piece = go::TrimSpace(line); !piece.empty())
      ++pieces_[std::string(piece)];
  }
}

std::string PatchedValues::Masked() const {
  std::vector<std::pair<std::string, std::size_t>> pieces(pieces_.begin(), pieces_.end());
  // Mask the longest pieces first, because a URL may contain a password that also occurs alone.
  std::ranges::stable_sort(pieces, std::greater(),
                           [](const auto& one) { return one.first.size(); });
  std::string text = text_;
  for (const auto& [piece, count] : pieces) {
    const std::vector<std::size_t> places = PlacesOfPiece(text, piece);
    if (places.size() > count) continue;
    for (auto at = places.rbegin(); at != places.rend(); ++at)
      text.replace(*at, piece.size(), "hidden");
  }
  return text;
}

}  // namespace portcullis::baseline
