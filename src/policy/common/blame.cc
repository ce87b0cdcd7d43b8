#include "policy/common/blame.h"

#include <algorithm>
#include <optional>

#include "cel/eval/blame.h"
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
  std::string text = json::ToString(value);
  if (text.size() <= kMaxShownValue) return text;
  std::size_t cut = kMaxShownValue;
  while (cut > 0 && (static_cast<unsigned char>(text[cut]) & 0xC0U) == 0x80U) --cut;
  return text.substr(0, cut) + "...";
}

class Finder {
 public:
  Finder(PolicyActivation& activation, const Value& object, const Value& old_object,
         RequestContext& context)
      : activation_(activation),
        context_(context),
        root_(object.is_null() ? old_object : object),
        root_name_(object.is_null() ? "oldObject" : "object") {}

  std::optional<doc::Path> Find(const cel::Program& program, int depth = 0) {
    constexpr int kMaxVariables = 8;
    cel::EvalOptions options;
    options.host = &context_;
    options.interrupt = context_.interrupt;
    const cel::Blame blame = cel::FindBlame(program, activation_, context_.arena, options);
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

  const Value& root() const { return root_; }

 private:
  PolicyActivation& activation_;
  RequestContext& context_;
  const Value& root_;
  std::string_view root_name_;
};

}  // namespace

BlamedMember FindBlamedMember(const cel::Program& program, PolicyActivation& activation,
                              const Value& object, const Value& old_object,
                              RequestContext& context) {
  Finder finder(activation, object, old_object, context);
  const std::optional<doc::Path> path = finder.Find(program);
  if (!path) return {};
  BlamedMember out;
  out.path = context.arena.CopyString(doc::RenderPath(*path));
  if (const Value* value = doc::Lookup(finder.root(), *path); value != nullptr && !path->empty()) {
    out.value = context.arena.CopyString(Shown(*value));
  }
  return out;
}

}  // namespace portcullis::policy
