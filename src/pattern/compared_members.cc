#include "pattern/compared_members.h"

#include <utility>

#include "base/shorten.h"
#include "doc/path.h"
#include "json/json.h"
#include "pattern/anchor.h"
#include "pattern/operators.h"

namespace portcullis::pattern {
namespace {

using doc::Value;

constexpr std::size_t kMaxMembers = 100;
constexpr std::size_t kMaxDepth = 100;

class Comparison {
 public:
  // `found` is null where the resource has nothing. `anchor` is that of the innermost key.
  void Compare(const Value& pattern, const Value& found, Anchor anchor) {
    if (out_.size() >= kMaxMembers || path_.size() > kMaxDepth) return;
    if (anchor == Anchor::kNegation) {
      Add("nothing", found, found.is_null());
    } else if (found.is_null() && (pattern.is_map() || pattern.is_list())) {
      if (anchor == Anchor::kEquality) return;
      AddShape(pattern, found);
    } else if (pattern.is_map()) {
      CompareMaps(pattern, found);
    } else if (pattern.is_list()) {
      CompareLists(pattern, found);
    } else if (found.is_list() && !pattern.is_null()) {
      // A scalar stands for each item.
      for (std::size_t i = 0; i < found.size(); ++i) {
        Below(static_cast<std::int64_t>(i), pattern, found.as_list()[i], Anchor::kNone);
      }
    } else {
      const bool optional = anchor == Anchor::kEquality;
      const bool fits = (optional && found.is_null()) || MatchScalar(pattern, found);
      Add(json::Excerpt(pattern, base::kLongestText) + (optional ? ", if present" : ""), found,
          fits);
    }
  }

  std::vector<ComparedMember> Take() { return std::move(out_); }

 private:
  void Add(std::string wanted, const Value& found, bool fits) {
    out_.push_back({doc::RenderPath(path_), std::move(wanted), found, fits});
  }

  void AddShape(const Value& pattern, const Value& found) {
    Add(pattern.is_map() ? "an object" : "a list", found, false);
    out_.back().is_shape = true;
  }

  void Below(doc::PathStep step, const Value& pattern, const Value& found, Anchor anchor) {
    path_.push_back(std::move(step));
    Compare(pattern, found, anchor);
    path_.pop_back();
  }

  void CompareMaps(const Value& pattern, const Value& found) {
    if (!found.is_map()) {
      AddShape(pattern, found);
      return;
    }
    for (const doc::MapEntry& entry : pattern.as_map()) {
      const AnchoredKey key = ReadAnchor(entry.key.as_string());
      bool has_match = false;
      if (HasWildcard(key.key)) {
        for (const doc::MapEntry& own : found.as_map()) {
          if (!MatchWildcard(key.key, own.key.as_string())) continue;
          has_match = true;
          Below(std::string(own.key.as_string()), entry.value, own.value, key.anchor);
        }
      }
      if (has_match) continue;
      const Value* member = found.Find(key.key);
      Below(std::string(key.key), entry.value, member == nullptr ? Value::Null() : *member,
            key.anchor);
    }
  }

  void CompareLists(const Value& pattern, const Value& found) {
    if (!found.is_list()) {
      AddShape(pattern, found);
      return;
    }
    if (pattern.size() == 0) return;
    for (std::size_t i = 0; i < found.size(); ++i) {
      // Every item must be as the first one of the pattern says.
      Below(static_cast<std::int64_t>(i), pattern.as_list()[0], found.as_list()[i], Anchor::kNone);
    }
  }

  doc::Path path_;
  std::vector<ComparedMember> out_;
};

}  // namespace

std::vector<ComparedMember> CompareMembers(const Value& pattern, const Value& resource) {
  Comparison comparison;
  comparison.Compare(pattern, resource, Anchor::kNone);
  return comparison.Take();
}

}  // namespace portcullis::pattern
