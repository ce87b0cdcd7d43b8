#include <algorithm>
#include <unordered_map>

#include "base/hash.h"
#include "jmespath/program.h"

namespace portcullis::jmespath {
namespace {

using syntax::Kind;
using syntax::Node;
using Op = Code::Op;

constexpr doc::HostType kReferenceType{"expref"};

class Compiler {
 public:
  Compiler(Compiled& out, bool in_assertion)
      : out_(out), in_assertion_(in_assertion), arena_(out.arena) {}

  const Code* Run(const Node& node, bool at_root) {
    Code code;
    code.at_root = at_root;
    switch (node.kind) {
      case Kind::kIdentity:
      case Kind::kCurrentNode:
        return Add(code);
      case Kind::kLiteral:
        code.op = node.hole < 0 ? Op::kLiteral : Op::kText;
        code.value = node.literal;
        code.hole = node.hole;
        return Add(code);
      case Kind::kField:
      case Kind::kIndexExpression:
      case Kind::kSubexpression:
        return Path(node, at_root);
      case Kind::kPipe:
        return Pipe(node, at_root);
      case Kind::kOrExpression:
        return Operands(node, Op::kOr, at_root);
      case Kind::kAndExpression:
        return Operands(node, Op::kAnd, at_root);
      case Kind::kNotExpression:
        code.op = Op::kNot;
        break;
      case Kind::kComparator:
        code.op = Op::kCompare;
        code.comparison = node.comparison;
        break;
      case Kind::kFlatten:
        code.op = Op::kFlatten;
        break;
      case Kind::kProjection:
        return Projection(node, Op::kProjection, at_root);
      case Kind::kFilterProjection:
        return Projection(node, Op::kFilter, at_root);
      case Kind::kValueProjection:
        return Projection(node, Op::kValues, at_root);
      case Kind::kMultiSelectList:
        code.op = Op::kList;
        break;
      case Kind::kMultiSelectHash:
        return Map(node, at_root);
      case Kind::kFunctionExpression:
        return Call(node, at_root);
      case Kind::kExpRef:
        // Only as an argument has it a meaning; elsewhere it shows as an empty object.
        code.op = Op::kLiteral;
        code.value = doc::Value::EmptyMap();
        return Add(code);
      case Kind::kVariable:
        code.op = Op::kVariable;
        code.name = node.name;
        return Add(code);
      case Kind::kIndex:
      case Kind::kSlice:
      case Kind::kKeyValPair:
        break;  // parts of the above
    }
    code.parts = Parts(node.children, at_root);
    return Add(code);
  }

 private:
  const Code* Add(const Code& code) {
    // The members of the root are asked for by the first step of a path; all else takes it whole.
    if (code.at_root && code.op == Op::kCurrent) out_.reads_whole_root = true;
    if (code.op == Op::kList || code.op == Op::kMap) {
      constexpr std::size_t kHarmless = 4096;
      copies_ *= std::max<std::size_t>(code.parts.size(), 1);
      if (copies_ > kHarmless) out_.multiplies = true;
      copies_ = std::min(copies_, kHarmless + 1);
    }
    return arena_.New<Code>(code);
  }

  template <typename T>
  std::span<const T> Copy(const std::vector<T>& items) {
    T* copy = arena_.AllocateArray<T>(items.size());
    std::copy(items.begin(), items.end(), copy);
    return {copy, items.size()};
  }

  std::span<const Code* const> Parts(std::span<const Node* const> nodes, bool at_root) {
    std::vector<const Code*> parts;
    parts.reserve(nodes.size());
    for (const Node* node : nodes) parts.push_back(Run(*node, at_root));
    return Copy(parts);
  }

  static bool IsCurrent(const Node& node) {
    return node.kind == Kind::kIdentity || node.kind == Kind::kCurrentNode;
  }

  // `left.right`, `left[0]`, `left[0:1]` and single fields.
  const Code* Path(const Node& node, bool at_root) {
    std::vector<PathStep> steps;
    const Node* at = &node;
    for (;; at = at->children[0]) {
      if (at->kind == Kind::kField) {
        steps.push_back(Key(*at));
        at = nullptr;
        break;
      }
      const bool is_path = at->kind == Kind::kSubexpression || at->kind == Kind::kIndexExpression;
      const Node* last = is_path ? at->children[1] : nullptr;
      if (last != nullptr && last->kind == Kind::kField) {
        steps.push_back(Key(*last));
      } else if (last != nullptr && last->kind == Kind::kIndex) {
        PathStep step;
        step.index = last->index;
        step.hole = last->hole;
        steps.push_back(step);
      } else {
        break;
      }
    }
    if (at != nullptr && IsCurrent(*at)) at = nullptr;
    if (steps.empty()) return Then(node, at_root);
    std::reverse(steps.begin(), steps.end());
    Code code;
    code.op = Op::kPath;
    code.at_root = at_root && at == nullptr;
    code.steps = Copy(steps);
    if (at != nullptr) code.parts = Copy(std::vector{Run(*at, at_root)});
    if (code.at_root) AskForMember(steps);
    return Add(code);
  }

  // A sub-expression or a slice that is no path.
  const Code* Then(const Node& node, bool at_root) {
    const Node& left = *node.children[0];
    const Node& right = *node.children[1];
    Code code;
    if (right.kind == Kind::kSlice) {
      code.op = Op::kSlice;
      code.slice = &right.slice;
      code.parts = Copy(std::vector{Run(left, at_root)});
      return Add(code);
    }
    if (IsCurrent(left)) return Run(right, at_root);
    code.op = Op::kThen;
    code.parts = Copy(std::vector{Run(left, at_root), Run(right, false)});
    return Add(code);
  }

  static PathStep Key(const Node& field) {
    const std::string_view name = field.name;
    PathStep step;
    step.hole = field.hole;
    step.key = name.data() != nullptr ? name : std::string_view("", 0);
    step.hash = base::HashBytes(name);
    return step;
  }

  void AskForMember(std::span<const PathStep> steps) {
    if (steps.front().is_index()) return;
    KeyPath& path = out_.root_paths.emplace_back();
    for (const PathStep& step : steps) {
      if (step.is_index() || step.hole >= 0) break;
      path.push_back(step.key);
    }
    if (!path.empty()) out_.root_members.emplace_back(path.front());
  }

  // `a | b | c` is a tree that leans to the left, and so are `a || b || c` and `a && b && c`.
  static std::vector<const Node*> Flat(const Node& node) {
    std::vector<const Node*> operands;
    const Node* at = &node;
    for (; at->kind == node.kind; at = at->children[0]) operands.push_back(at->children[1]);
    operands.push_back(at);
    std::reverse(operands.begin(), operands.end());
    return operands;
  }

  const Code* Operands(const Node& node, Op op, bool at_root) {
    Code code;
    code.op = op;
    code.parts = Parts(Flat(node), at_root);
    return Add(code);
  }

  const Code* Pipe(const Node& node, bool at_root) {
    std::vector<const Code*> stages;
    for (const Node* stage : Flat(node)) {
      if (IsCurrent(*stage)) continue;
      stages.push_back(Run(*stage, at_root && stages.empty()));
    }
    if (stages.empty()) return Run(*node.children[1], at_root);
    Code code;
    code.op = Op::kPipe;
    code.parts = Copy(stages);
    return Add(code);
  }

  const Code* Projection(const Node& node, Op op, bool at_root) {
    std::vector<const Code*> parts;
    for (const Node* child : node.children) {
      parts.push_back(Run(*child, at_root && parts.empty()));
    }
    Code code;
    code.op = op;
    code.parts = Copy(parts);
    return Add(code);
  }

  // Of members with the same name the last one stays.
  const Code* Map(const Node& node, bool at_root) {
    std::vector<doc::Value> keys;
    std::vector<const Code*> parts;
    std::unordered_map<std::string_view, std::size_t> places;
    for (const Node* member : node.children) {
      const Code* value = Run(*member->children[0], at_root);
      const auto [place, is_new] = places.emplace(member->name, parts.size());
      if (is_new) {
        keys.push_back(doc::Value::String(member->name));
        parts.push_back(value);
      } else {
        parts[place->second] = value;
      }
    }
    Code code;
    code.op = Op::kMap;
    code.keys = Copy(keys);
    code.parts = Copy(parts);
    return Add(code);
  }

  const Code* Call(const Node& node, bool at_root) {
    std::vector<const Code*> arguments;
    for (const Node* argument : node.children) {
      if (argument->kind != Kind::kExpRef) {
        arguments.push_back(Run(*argument, at_root));
        continue;
      }
      auto* reference = arena_.New<Reference>();
      reference->type = &kReferenceType;
      reference->node = argument->children[0];
      reference->code = Run(*argument->children[0], false);
      Code code;
      code.op = Op::kReference;
      code.value = doc::Value::Host(reference);
      arguments.push_back(Add(code));
    }
    Code code;
    code.op = Op::kCall;
    code.name = node.name;
    code.function = FindFunction(node.name);
    if (code.function == nullptr && in_assertion_) {
      code.function = FindAssertionFunction(node.name);
    }
    if (code.function == nullptr) out_.unknown_functions.emplace_back(node.name);
    if (code.function != nullptr && !code.function->TakesCount(arguments.size()))
      out_.wrong_calls.push_back(code.function->WrongCountText(arguments.size()));
    const Source source =
        code.function == nullptr ? Source::kArguments : code.function->row->source;
    out_.reads_clock = out_.reads_clock || source == Source::kClock;
    out_.is_random = out_.is_random || source == Source::kRandom;
    code.parts = Copy(arguments);
    return Add(code);
  }

  Compiled& out_;
  bool in_assertion_;
  base::Arena& arena_;
  std::size_t copies_ = 1;
};

}  // namespace

void Compile(const syntax::Tree& tree, bool in_assertion, Compiled& out) {
  out.code = Compiler(out, in_assertion).Run(tree.root(), true);
  std::vector<std::string>& members = out.root_members;
  std::sort(members.begin(), members.end());
  members.erase(std::unique(members.begin(), members.end()), members.end());
}

}  // namespace portcullis::jmespath
