#include "assert/assertion_tree.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "assert/cel_expressions.h"
#include "base/strings.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "jmespath/jmespath.h"
#include "json/json.h"

namespace portcullis::assertion {
namespace {

using doc::Value;

constexpr int kMaxDepth = 200;

// What a key of the tree asks for.
struct Key {
  std::string_view text;    // the name, or the expression without its parentheses
  bool expression = false;  // in parentheses
  bool each = false;        // ~: the assertion is about every item
  std::string_view index;   // ~index.: what the number or the key of the item is called below
  std::string_view name;    // ->name: what the value is called below
};

bool StripParentheses(std::string_view& text) {
  if (text.size() < 2 || text.front() != '(' || text.back() != ')') return false;
  text = text.substr(1, text.size() - 2);
  return true;
}

bool IsWord(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), base::IsWordCharacter);
}

Key ParseKey(std::string_view text) {
  Key out;
  if (text.starts_with('~')) {
    const std::size_t dot = text.find_first_of(".(");
    const bool has_dot = dot != std::string_view::npos && text[dot] == '.';
    out.each = true;
    if (has_dot) out.index = text.substr(1, dot - 1);
    text.remove_prefix(has_dot ? dot + 1 : 1);
  }
  const std::size_t arrow = text.rfind("->");
  if (arrow != std::string_view::npos && arrow != 0 && IsWord(text.substr(arrow + 2))) {
    out.name = text.substr(arrow + 2);
    text = text.substr(0, arrow);
    while (text.ends_with(' ')) text.remove_suffix(1);
  }
  // \name\ is a name that only looks like an expression.
  if (text.size() >= 2 && text.front() == '\\' && text.back() == '\\') {
    out.text = text.substr(1, text.size() - 2);
    return out;
  }
  out.expression = StripParentheses(text);
  out.text = text;
  return out;
}

std::string Shown(const Value& value) {
  constexpr std::size_t kMax = 200;
  return json::Excerpt(value, kMax + 3, {.sort_keys = true});
}

// What `->name` and `~index.` name, for the expressions below them.
class Bindings final : public jmespath::Host {
 public:
  const Value* Variable(std::string_view name) override {
    for (std::size_t i = bound_.size(); i > 0; --i) {
      if (bound_[i - 1].first == name) return &bound_[i - 1].second;
    }
    return nullptr;
  }
  void Bind(std::string_view name, const Value& value) {
    if (!name.empty()) bound_.emplace_back(name, value);
  }
  Value AsMap(base::Arena& arena) const {
    doc::MapBuilder out;
    for (const auto& [name, value] : bound_) out.Set(name, value);
    return out.Build(arena);
  }
  std::size_t size() const { return bound_.size(); }
  void Forget(std::size_t size) { bound_.resize(size); }

 private:
  std::vector<std::pair<std::string_view, Value>> bound_;
};

class Evaluator {
 public:
  Evaluator(base::Arena& arena, Outcome& outcome) : arena_(arena), outcome_(outcome) {}

  void Check(const Value& tree, const Value& subject, const std::string& tree_path,
             const std::string& path, int depth) {
    if (depth > kMaxDepth) {
      Fail(tree_path,
           base::Error(base::ErrorCode::kResourceLimit, "the assertion is nested too deeply"));
    } else if (tree.is_map()) {
      CheckMap(tree, subject, tree_path, path, depth);
    } else if (tree.is_list()) {
      CheckList(tree, subject, tree_path, path, depth);
    } else {
      CheckScalar(tree, subject, tree_path, path);
    }
  }

 private:
  void Fail(const std::string& tree_path, base::Error error) {
    error.path = tree_path;
    outcome_.errors.push_back(std::move(error));
  }

  // A missing key gives null in JMESPath, and an error in CEL.
  base::Result<Value> Ask(std::string_view text, const Value& subject) {
    const auto as_cel = [&] { return EvaluateCel(text, subject, bindings_.AsMap(arena_), arena_); };
    if (ReadsCelVariable(text)) return as_cel();
    auto parsed = jmespath::Expression::Parse(text, {.variables = true});
    // A CEL constant reads no variable. JMESPath either rejects it, like `(2 * 3)`, or takes it for
    // a field, like `("fail")` and `(true)`. Scalars and lists have no fields.
    const bool lacks_fields = !subject.is_map() && !subject.is_null();
    if (!parsed.ok() || (lacks_fields && !parsed->root_members().empty())) {
      auto constant = as_cel();
      if (constant.ok()) return constant;
    }
    if (!parsed.ok()) return parsed.TakeError();
    const jmespath::Answer answer = parsed->Evaluate(subject, bindings_, arena_);
    if (answer.state == jmespath::Answer::State::kError) {
      return base::Error(base::ErrorCode::kInvalid,
                         "(" + std::string(text) + "): " + std::string(answer.error));
    }
    return doc::DeepCopy(arena_, answer.value);
  }

  void Violate(const std::string& path, std::string message) {
    outcome_.violations.push_back({path, std::move(message)});
  }

  static std::string Child(std::string path, const doc::PathStep& step) {
    doc::AppendStep(&path, step);
    return path;
  }

  void CheckMap(const Value& tree, const Value& subject, const std::string& tree_path,
                const std::string& path, int depth) {
    for (const doc::MapEntry& entry : tree.as_map()) {
      const std::string_view name = entry.key.as_string();
      const Key key = ParseKey(name);
      const std::string below_tree = Child(tree_path, doc::PathStep(std::string(name)));
      const std::string below = Child(path, doc::PathStep(std::string(key.text)));
      Value value;
      if (key.expression) {
        auto evaluated = Ask(key.text, subject);
        if (!evaluated.ok()) {
          Fail(below_tree, evaluated.TakeError());
          continue;
        }
        value = *evaluated;
      } else {
        const Value* member = subject.Find(key.text);
        if (member == nullptr) {
          Violate(below, "is not set, expected " + Shown(entry.value));
          continue;
        }
        value = *member;
      }
      const std::size_t bound = bindings_.size();
      bindings_.Bind(key.name, value);
      if (key.each) {
        CheckEach(entry.value, value, key.index, below_tree, below, depth + 1);
      } else {
        Check(entry.value, value, below_tree, below, depth + 1);
      }
      bindings_.Forget(bound);
    }
  }

  void CheckEach(const Value& tree, const Value& subject, std::string_view index,
                 const std::string& tree_path, const std::string& path, int depth) {
    const std::size_t bound = bindings_.size();
    const auto check = [&](const Value& item, const Value& place, const doc::PathStep& step) {
      bindings_.Bind(index, place);
      Check(tree, item, tree_path, Child(path, step), depth);
      bindings_.Forget(bound);
    };
    if (subject.is_list()) {
      const auto items = subject.as_list();
      for (std::size_t i = 0; i < items.size(); ++i) {
        const auto number = static_cast<std::int64_t>(i);
        check(items[i], Value::Int(number), doc::PathStep(number));
      }
    } else if (subject.is_map()) {
      for (const doc::MapEntry& entry : subject.as_map()) {
        check(entry.value, entry.key, doc::PathStep(std::string(entry.key.as_string())));
      }
    } else {
      Violate(path, "is " + Shown(subject) + ", expected a list or an object");
    }
  }

  void CheckList(const Value& tree, const Value& subject, const std::string& tree_path,
                 const std::string& path, int depth) {
    if (!subject.is_list()) {
      Violate(path, "expected a list, got " + Shown(subject));
      return;
    }
    const auto wanted = tree.as_list();
    const auto items = subject.as_list();
    if (wanted.size() != items.size()) {
      Violate(path, "expected " + std::to_string(wanted.size()) + " items, got " +
                        std::to_string(items.size()));
      return;
    }
    for (std::size_t i = 0; i < items.size(); ++i) {
      const doc::PathStep step(static_cast<std::int64_t>(i));
      Check(wanted[i], items[i], Child(tree_path, step), Child(path, step), depth + 1);
    }
  }

  void CheckScalar(const Value& tree, const Value& subject, const std::string& tree_path,
                   const std::string& path) {
    Value wanted = tree;
    if (tree.is_string()) {
      std::string_view text = tree.as_string();
      if (StripParentheses(text)) {
        auto evaluated = Ask(text, subject);
        if (!evaluated.ok()) {
          Fail(tree_path, evaluated.TakeError());
          return;
        }
        wanted = *evaluated;
      }
    }
    if (doc::DataEqual(wanted, subject)) return;
    Violate(path, "expected " + Shown(wanted) + ", got " + Shown(subject));
  }

  base::Arena& arena_;
  Outcome& outcome_;
  Bindings bindings_;
};

}  // namespace

Outcome Evaluate(const Value& tree, const Value& subject, base::Arena& arena) {
  Outcome out;
  if (!tree.is_null()) Evaluator(arena, out).Check(tree, subject, "", "", 0);
  return out;
}

}  // namespace portcullis::assertion
