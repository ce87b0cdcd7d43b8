#include <algorithm>

#include "base/text.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "doc/value.h"
#include "json/json.h"
#include "testfile/match.h"

namespace portcullis::testfile {
namespace {

using doc::Value;

constexpr int kMaxDepth = 200;
constexpr std::size_t kMaxLines = 12;

bool IsEmpty(const Value& value) {
  return value.is_null() || ((value.is_map() || value.is_list()) && value.size() == 0);
}

enum class EmptyItems : std::uint8_t { kDrop, kKeep };

Value Tidy(const Value& value, EmptyItems empty_items, base::Arena& arena, int depth) {
  if (depth > kMaxDepth) return value;
  if (value.is_map()) {
    doc::MapBuilder out;
    for (const doc::MapEntry& entry : value.as_map()) {
      const Value member = Tidy(entry.value, empty_items, arena, depth + 1);
      if (!IsEmpty(member)) out.Set(entry.key, member);
    }
    return out.Build(arena);
  }
  if (value.is_list()) {
    std::vector<Value> items;
    for (const Value& item : value.as_list()) {
      const Value tidied = Tidy(item, empty_items, arena, depth + 1);
      if (empty_items == EmptyItems::kKeep || !IsEmpty(tidied)) items.push_back(tidied);
    }
    return doc::MakeList(arena, items);
  }
  return value;
}

// Generated objects carry labels that an author does not write down, and an object without a
// namespace is in the default one.
Value WithoutImplied(const Value& object, base::Arena& arena) {
  constexpr std::string_view kManagedBy = "app.kubernetes.io/managed-by";
  const Value* metadata = object.Find("metadata");
  if (metadata == nullptr || !metadata->is_map()) return object;
  doc::MapBuilder out(*metadata);
  if (metadata->StringAt("namespace") == "default") out.Remove("namespace");
  const Value* labels = metadata->Find("labels");
  if (labels != nullptr && labels->is_map()) {
    doc::MapBuilder kept;
    for (const doc::MapEntry& entry : labels->as_map()) {
      const std::string_view name = entry.key.as_string();
      if (!name.starts_with("generate.kyverno.io/") && name != kManagedBy) {
        kept.Set(entry.key, entry.value);
      }
    }
    out.Set("labels", kept.Build(arena));
  }
  return doc::WithEntry(arena, object, "metadata", out.Build(arena));
}

std::string Shown(const Value* value) {
  constexpr std::size_t kMax = 120;
  if (value == nullptr) return "nothing";
  std::string text = json::ToString(*value, {.sort_keys = true});
  if (text.size() > kMax) text = text.substr(0, kMax) + "...";
  return text;
}

class Comparison {
 public:
  void Compare(const Value* expected, const Value* actual, const std::string& path, int depth) {
    if (expected != nullptr && actual != nullptr) {
      if (doc::DataEqual(*expected, *actual)) return;
      if (depth < kMaxDepth && expected->is_map() && actual->is_map()) {
        CompareMaps(*expected, *actual, path, depth);
        return;
      }
      if (depth < kMaxDepth && expected->is_list() && actual->is_list()) {
        CompareLists(*expected, *actual, path, depth);
        return;
      }
    }
    lines_.push_back((path.empty() ? "the object" : path) + ": expected " + Shown(expected) +
                     ", got " + Shown(actual));
  }

  std::vector<std::string> Take() {
    if (lines_.size() > kMaxLines) {
      const std::size_t more = lines_.size() - kMaxLines;
      lines_.resize(kMaxLines);
      lines_.push_back("and " + std::to_string(more) + " more");
    }
    return std::move(lines_);
  }

 private:
  static std::string Child(std::string path, const doc::PathStep& step) {
    doc::AppendStep(&path, step);
    return path;
  }

  void CompareMaps(const Value& expected, const Value& actual, const std::string& path, int depth) {
    for (const doc::MapEntry& entry : expected.as_map()) {
      const std::string name(entry.key.as_string());
      Compare(&entry.value, actual.Find(name), Child(path, doc::PathStep(name)), depth + 1);
    }
    for (const doc::MapEntry& entry : actual.as_map()) {
      const std::string name(entry.key.as_string());
      if (expected.Find(name) == nullptr) {
        Compare(nullptr, &entry.value, Child(path, doc::PathStep(name)), depth + 1);
      }
    }
  }

  void CompareLists(const Value& expected, const Value& actual, const std::string& path,
                    int depth) {
    const auto left = expected.as_list();
    const auto right = actual.as_list();
    for (std::size_t i = 0; i < left.size() || i < right.size(); ++i) {
      Compare(i < left.size() ? &left[i] : nullptr, i < right.size() ? &right[i] : nullptr,
              Child(path, doc::PathStep(static_cast<std::int64_t>(i))), depth + 1);
    }
  }

  std::vector<std::string> lines_;
};

std::vector<std::string> CompareObjects(const Value& expected, const Value& actual,
                                        EmptyItems empty_items, base::Arena& arena) {
  const Value left = Tidy(WithoutImplied(expected, arena), empty_items, arena, 0);
  const Value right = Tidy(WithoutImplied(actual, arena), empty_items, arena, 0);
  Comparison comparison;
  comparison.Compare(&left, &right, "", 0);
  return comparison.Take();
}

}  // namespace

std::vector<std::string> Differences(const Value& expected, const Value& actual,
                                     base::Arena& arena) {
  return CompareObjects(expected, actual, EmptyItems::kDrop, arena);
}

std::vector<std::string> ExactDifferences(const Value& expected, const Value& actual) {
  Comparison comparison;
  comparison.Compare(&expected, &actual, "", 0);
  return comparison.Take();
}

std::vector<std::string> DifferencesWithEmptyItems(const Value& expected, const Value& actual,
                                                   base::Arena& arena) {
  return CompareObjects(expected, actual, EmptyItems::kKeep, arena);
}

CaseSelector CaseSelector::Parse(std::string_view text, std::vector<std::string>& messages) {
  CaseSelector out;
  while (!text.empty()) {
    const std::size_t comma = text.find(',');
    const std::string_view part = text.substr(0, comma);
    text = comma == std::string_view::npos ? std::string_view() : text.substr(comma + 1);
    if (part.empty()) continue;
    const std::size_t equals = part.find('=');
    if (equals == std::string_view::npos || part.find('=', equals + 1) != std::string_view::npos) {
      messages.push_back("Invalid test-case-selector argument (" + std::string(part) +
                         "). Parameter must be in the form `<key>=<value>`.");
      continue;
    }
    const std::string_view key = part.substr(0, equals);
    std::string* target = key == "policy"     ? &out.policy_
                          : key == "rule"     ? &out.rule_
                          : key == "resource" ? &out.resource_
                                              : nullptr;
    if (target == nullptr) {
      messages.push_back("Invalid test-case-selector (" + std::string(part) +
                         "). Parameter can only be policy, rule or resource.");
      continue;
    }
    *target = std::string(part.substr(equals + 1));
  }
  return out;
}

bool CaseSelector::Select(Expectation& expectation) const {
  const auto matches = [](const std::string& pattern, std::string_view text) {
    return text.empty() || base::WildcardMatch(pattern, text);
  };
  if (!matches(policy_, expectation.policy) || !matches(rule_, expectation.rule)) return false;
  if (resource_ == "*" || expectation.resources.empty()) return true;
  auto& names = expectation.resources;
  names.erase(std::remove_if(names.begin(), names.end(),
                             [&](const std::string& name) { return !matches(resource_, name); }),
              names.end());
  return !names.empty();
}

}  // namespace portcullis::testfile
