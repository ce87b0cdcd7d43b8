#include "policy/kyverno/crds/outdated.h"

#include <algorithm>
#include <cstddef>
#include <set>
#include <vector>

#include "base/arena.h"
#include "base/join.h"
#include "doc/accessors.h"
#include "policy/kyverno/crds/crds.h"

namespace portcullis::policy::kyverno {
namespace {

class CrdComparison {
 public:
  void AddVersions(const doc::Value& ours, const doc::Value& installed) {
    const auto spec_of = [](const doc::Value& version) {
      return doc::MapAt(version, {"schema", "openAPIV3Schema", "properties", "spec"});
    };
    for (const doc::Value& own : doc::Items(doc::MapAt(ours, "spec"), "versions")) {
      for (const doc::Value& other : doc::Items(doc::MapAt(installed, "spec"), "versions")) {
        if (own.StringAt("name") == other.StringAt("name") &&
            (doc::BoolAt(other, "served") || doc::BoolAt(other, "storage")))
          Compare(spec_of(own), spec_of(other), "spec");
      }
    }
  }

  std::string Text() const {
    constexpr std::size_t kNamed = 12;
    std::vector<std::string> parts;
    const auto add = [&](const char* verb, const std::set<std::string>& items) {
      if (!items.empty())
        parts.push_back(verb + base::JoinSome(std::vector(items.begin(), items.end()), kNamed));
    };
    add("it drops ", dropped_);
    add("it refuses ", refused_);
    return base::Join(parts, ", and ");
  }

 private:
  // Records the fields of our schema that the installed schema drops or refuses. The recursion goes
  // only as deep as our own schema.
  void Compare(const doc::Value& ours, const doc::Value& theirs, const std::string& path) {
    const std::string_view type = ours.StringAt("type");
    if (type.empty() || theirs.StringAt("type").empty()) return;
    if (type != theirs.StringAt("type")) {
      refused_.insert(path);
      return;
    }
    const std::vector<std::string> allowed = doc::StringsAt(theirs, "enum");
    for (const std::string& value : doc::StringsAt(ours, "enum")) {
      if (!allowed.empty() && std::ranges::count(allowed, value) == 0)
        refused_.insert(std::string(path).append("=").append(value));
    }
    Compare(doc::MapAt(ours, "items"), doc::MapAt(theirs, "items"), path + "[]");
    Compare(doc::MapAt(ours, "additionalProperties"), doc::MapAt(theirs, "additionalProperties"),
            path + ".*");
    for (const auto& [key, schema] : doc::MapAt(ours, "properties").as_map()) {
      const std::string field = std::string(path).append(".").append(key.as_string());
      doc::Value other = doc::FieldAt(theirs, {"properties", key.as_string()});
      if (other.is_null()) other = doc::FieldAt(theirs, "additionalProperties");
      if (other.is_null()) {
        AddUndeclared(ours, theirs, field);
      } else {
        Compare(schema, other, field);
      }
    }
  }

  // Handles a field that the installed CRD does not declare. `ours` and `theirs` are the schemas of
  // the object that has the field.
  void AddUndeclared(const doc::Value& ours, const doc::Value& theirs, const std::string& field) {
    if (!doc::BoolAt(theirs, "x-kubernetes-preserve-unknown-fields")) {
      dropped_.insert(field);
      return;
    }
    // The field is preserved. But it may replace a field that the installed CRD still requires, and
    // a policy would then be refused.
    const std::vector<std::string> required = doc::StringsAt(ours, "required");
    for (const std::string& name : doc::StringsAt(theirs, "required")) {
      if (std::ranges::count(required, name) == 0)
        refused_.insert(std::string(field).append(" without ").append(name));
    }
  }

  std::set<std::string> dropped_;
  std::set<std::string> refused_;
};

}  // namespace

std::string WhyCrdIsOutdated(const doc::Value& installed) {
  const std::string_view name = doc::MapAt(installed, "metadata").StringAt("name");
  if (!name.ends_with(".kyverno.io")) return {};
  base::Arena arena;
  CrdComparison comparison;
  for (const doc::Value& ours : PolicyCrds(arena)) {
    if (doc::MapAt(ours, "metadata").StringAt("name") == name)
      comparison.AddVersions(ours, installed);
  }
  return comparison.Text();
}

}  // namespace portcullis::policy::kyverno
