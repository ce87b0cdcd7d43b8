#include "differences/mismatch_facts.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <vector>

#include "autogen/classic.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "jmespath/jmespath.h"
#include "model/field_names.h"
#include "variables/query.h"
#include "variables/template.h"

namespace portcullis::differences {
namespace {

using doc::Value;

// A variable scope that reads a rule's variables from one map.
class MapScope final : public variables::Scope {
 public:
  explicit MapScope(const Value& values) : values_(values) {}

  jmespath::Answer Find(std::string_view name, base::Arena& /*arena*/) override {
    const Value* value = values_.Find(name);
    if (value == nullptr) return {jmespath::Answer::State::kNotFound, {}, "no such variable"};
    return {jmespath::Answer::State::kValue, *value, {}};
  }
  jmespath::Answer Whole(base::Arena& /*arena*/) override {
    return {jmespath::Answer::State::kValue, values_, {}};
  }
  jmespath::Host& host() override { return host_; }

 private:
  Value values_;
  jmespath::Host host_;
};

// Collects a rule's conditions with their values. It evaluates them without the policy engine,
// because the engine's answer is what is being tested.
class ConditionCollector {
 public:
  explicit ConditionCollector(base::Arena& arena) : arena_(arena) {}

  // Collects the conditions below `part`. The document parsers limit the recursion depth.
  void Visit(const Value& part, Value values) {
    if (part.is_list()) {
      for (const Value& item : part.as_list()) Visit(item, values);
    }
    if (!part.is_map()) return;
    for (const Value& entry : doc::Items(part, "context")) {
      values = doc::WithEntry(arena_, values, entry.StringAt("name"),
                              VariableOf(doc::MapAt(entry, "variable"), values));
    }
    if (!part.StringAt("operator").empty()) {
      const Value value = Rendered(doc::FieldAt(part, {"value"}), values);
      if (!value.is_null()) found_.Add(doc::WithEntry(arena_, part, "value", value));
    }
    for (const auto& [key, member] : part.as_map()) {
      if (key.as_string() == model::field::kForeach && member.is_list()) {
        for (const Value& loop : member.as_list()) VisitLoop(loop, values);
      } else {
        Visit(member, values);
      }
    }
  }

  Value Take() { return found_.Build(arena_); }

 private:
  void VisitLoop(const Value& loop, const Value& values) {
    const Value list = Queried(loop.StringAt("list"), nullptr, values);
    for (const Value& element : list.is_list() ? list.as_list() : std::span<const Value>(&list, 1))
      Visit(loop, doc::WithEntry(arena_, values, "element", element));
  }

  // Rendered, Queried and VariableOf return null if the evaluation fails.
  Value Rendered(const Value& written, const Value& values) {
    MapScope scope(values);
    const auto compiled = variables::Template::Compile(written, {}, arena_);
    const variables::Rendered result = compiled.Render(scope, arena_);
    return result.ok() ? doc::DeepCopy(arena_, result.value) : Value::Null();
  }
  Value Queried(std::string_view text, const Value* document, const Value& values) {
    MapScope scope(values);
    const auto compiled = variables::Query::Compile(text);
    const variables::QueryAnswer result = compiled.Run(scope, document, arena_);
    return result.ok() ? doc::DeepCopy(arena_, result.value) : Value::Null();
  }
  Value VariableOf(const Value& variable, const Value& values) {
    Value out = Rendered(doc::FieldAt(variable, {"value"}), values);
    if (const std::string_view query = variable.StringAt("jmesPath"); !query.empty())
      out = Queried(query, out.is_null() ? nullptr : &out, values);
    return out.is_null() ? Rendered(doc::FieldAt(variable, {"default"}), values) : out;
  }

  base::Arena& arena_;
  doc::ListBuilder found_;
};

// Returns true if a JSON pointer and the path of a write agree up to the end of the shorter one.
// The write's path has no list indexes. A write that adds list items shifts the others, so it
// matches all items.
bool MeetsWrite(std::span<const std::string> pointer, std::span<const std::string> path,
                bool adds_items) {
  for (const std::string& step : pointer) {
    if (path.empty()) break;
    if (std::size_t index = 0; step != path.front() && doc::ParseListToken(step, &index)) {
      if (adds_items) break;
      continue;
    }
    if (step != path.front() && path.front() != "*") return false;
    path = path.subspan(1);
  }
  return true;
}

bool IsWrittenBy(std::span<const std::string> pointer, const Value& rule) {
  // A rule for Pods also writes into the Pod template of a controller.
  constexpr std::string_view kRoots[] = {"", "/spec/template", "/spec/jobTemplate/spec/template"};
  constexpr std::string_view kObject = "object";
  const std::span roots(kRoots, doc::BoolAt(rule, "controllers") ? std::size(kRoots) : 1);
  for (const Value& write : doc::Items(rule, "writes")) {
    const std::string_view written = write.StringAt("path");
    if (!written.starts_with(kObject)) continue;
    for (const std::string_view root : roots) {
      const auto path = doc::ParsePointer(std::string(root).append(written.substr(kObject.size())));
      if (path.ok() && MeetsWrite(pointer, *path, !doc::Items(write, "items").empty())) return true;
    }
  }
  return false;
}

}  // namespace

Value ConditionValues(const Value& rule, const Value& mismatch, base::Arena& arena) {
  std::vector<Value> parts = {doc::MapAt(rule, "spec")};
  const Value document = doc::MapAt(rule, "document");
  const std::span<const Value> written = doc::Items(doc::MapAt(document, "spec"), "rules");
  for (const autogen::ComputedRule& computed : autogen::ClassicRules(document, arena).rules) {
    if (computed.generated && written[computed.source].StringAt("name") == rule.StringAt("name"))
      parts.push_back(computed.rule);
  }
  ConditionCollector collector(arena);
  const Value request = doc::MapAt(mismatch, "request");
  // Try every object that the rule may see: the one before mutations, the results after them, and
  // the old object if existing violations are allowed.
  for (const Value& object :
       {doc::FieldAt(request, {"object"}), doc::FieldAt(request, {"oldObject"}),
        doc::FieldAt(mismatch, {"ours", "object"}),
        doc::FieldAt(mismatch, {"kyverno", "object"})}) {
    if (object.is_null()) continue;
    const Value values = doc::WithEntry(arena, Value::EmptyMap(), "request",
                                        doc::WithEntry(arena, request, "object", object));
    for (const Value& part : parts) collector.Visit(part, values);
  }
  return collector.Take();
}

bool AreWrittenBy(std::span<const std::string> pointers, const Value& rules) {
  return std::ranges::all_of(pointers, [&](const std::string& text) {
    const auto pointer = doc::ParsePointer(text);
    return pointer.ok() && std::ranges::any_of(rules.as_list(), [&](const Value& rule) {
             return IsWrittenBy(*pointer, rule);
           });
  });
}

}  // namespace portcullis::differences
