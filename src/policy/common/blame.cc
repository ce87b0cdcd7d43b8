#include "policy/common/blame.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "cel/eval/blame.h"
#include "cel/eval/field_tracer.h"
#include "doc/path.h"
#include "json/json.h"

namespace portcullis::policy {
namespace {

using doc::Value;

constexpr std::size_t kMaxShownValue = 200;

bool SameStorage(const Value& a, const Value& b) {
  if (!a.is_map() && !a.is_list() && !a.is_string()) return false;
  return a.tag() == b.tag() && a.size() != 0 && a.size() == b.size() && a.bits() == b.bits();
}

// Adds the steps from `root` to the very value `wanted`, the last one first.
bool AddStepsTo(const Value& root, const Value& wanted, std::size_t depth, doc::Path& path) {
  constexpr std::size_t kMaxDepth = 64;
  if (SameStorage(root, wanted)) return true;
  if (depth >= kMaxDepth) return false;
  if (root.is_map()) {
    for (const doc::MapEntry& entry : root.as_map()) {
      if (!AddStepsTo(entry.value, wanted, depth + 1, path)) continue;
      path.emplace_back(std::string(entry.key.as_string()));
      return true;
    }
  } else if (root.is_list()) {
    for (std::size_t i = 0; i < root.size(); ++i) {
      if (!AddStepsTo(root.as_list()[i], wanted, depth + 1, path)) continue;
      path.emplace_back(static_cast<std::int64_t>(i));
      return true;
    }
  }
  return false;
}

// Where in `root` the very value `wanted` is kept. `path` starts empty.
bool FindStorage(const Value& root, const Value& wanted, doc::Path& path) {
  if (!AddStepsTo(root, wanted, 0, path)) return false;
  std::ranges::reverse(path);
  return true;
}

std::string Shown(const Value& value) {
  std::string text = json::Excerpt(value, 2 * kMaxShownValue);
  if (text.size() <= kMaxShownValue) return text;
  std::size_t cut = kMaxShownValue;
  while (cut > 0 && (static_cast<unsigned char>(text[cut]) & 0xC0U) == 0x80U) --cut;
  return text.substr(0, cut) + "...";
}

// Whether the path leads to a scalar, or to a key that could be added to the object.
bool NamesOneField(const Value& object, doc::PathView path) {
  const Value* value = &object;
  for (; !path.empty() && !value->is_null(); path = path.subspan(1)) {
    const Value* next = doc::Lookup(*value, path.first(1));
    if (next == nullptr)
      return value->is_map() && std::ranges::none_of(path, &doc::PathStep::is_index);
    value = next;
  }
  return !value->is_map() && !value->is_list();
}

class Finder {
 public:
  Finder(PolicyActivation& activation, const Value& object, const Value& old_object,
         RequestContext& context)
      : activation_(activation),
        context_(context),
        root_(object.is_null() ? old_object : object),
        root_name_(object.is_null() ? "oldObject" : "object") {}

  // The quick search. Stored baselines depend on its answers, so they must not change.
  std::optional<doc::Path> Find(const cel::Program& program, int depth = 0) {
    constexpr int kMaxVariables = 8;
    const cel::Blame blame = cel::FindBlame(program, activation_, context_.arena, EvalOptions());
    if (depth == 0) is_error_ = blame.is_error;
    is_guess_ = depth != 0;
    if (blame.variable == root_name_) return blame.path;
    if (blame.variable != "variables" || blame.path.empty() || depth > kMaxVariables) return {};
    const std::string& name = blame.path.front().key;
    const NamedExpression* variable = activation_.FindVariable(name);
    if (variable == nullptr || !variable->expression) return {};
    Value value;
    doc::Path path;
    if (activation_.Variable(name, value) && FindStorage(root_, value, path)) {
      path.insert(path.end(), blame.path.begin() + 1, blame.path.end());
      return path;
    }
    // A computed list may hold parts of the object as they are: the deepest one on the way counts.
    const doc::PathView inside = doc::PathView(blame.path).subspan(1);
    for (std::size_t steps = inside.size(); steps != 0; --steps) {
      const Value* part = doc::Lookup(value, inside.first(steps));
      if (part == nullptr || !FindStorage(root_, *part, path)) continue;
      path.insert(path.end(), inside.begin() + static_cast<std::ptrdiff_t>(steps), inside.end());
      return path;
    }
    return Find(*variable->expression.program, depth + 1);
  }

  // A better field than `found`, which Find has returned. Empty if there is none.
  doc::Path Refine(const cel::Program& program, const doc::Path& found) {
    if (is_error_ || (!is_guess_ && NamesOneField(root_, found))) return {};
    const auto definition_of = [this](std::string_view name) -> const cel::Program* {
      const NamedExpression* variable = activation_.FindVariable(name);
      return variable != nullptr && variable->expression ? &*variable->expression.program : nullptr;
    };
    return cel::TraceToField(
        program, {root_name_, root_, definition_of, activation_, context_.arena, EvalOptions()});
  }

  const Value& root() const { return root_; }

 private:
  cel::EvalOptions EvalOptions() const {
    return {.host = &context_, .interrupt = context_.interrupt};
  }

  PolicyActivation& activation_;
  RequestContext& context_;
  const Value& root_;
  std::string_view root_name_;
  bool is_error_ = false;
  bool is_guess_ = false;  // Find has lost track of the value inside a variable
};

}  // namespace

BlamedMember FindBlamedMember(const cel::Program& program, PolicyActivation& activation,
                              const Value& object, const Value& old_object,
                              RequestContext& context) {
  Finder finder(activation, object, old_object, context);
  doc::Path path = finder.Find(program).value_or(doc::Path());
  BlamedMember out;
  if (doc::Path exact = finder.Refine(program, path); !exact.empty() && exact != path)
    out.coarse_path =
        context.arena.CopyString(doc::RenderPath(std::exchange(path, std::move(exact))));
  if (path.empty()) return out;
  out.path = context.arena.CopyString(doc::RenderPath(path));
  if (const Value* value = doc::Lookup(finder.root(), path)) {
    out.value = context.arena.CopyString(Shown(*value));
  }
  return out;
}

}  // namespace portcullis::policy
