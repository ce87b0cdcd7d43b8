#include <algorithm>
#include <vector>

#include "base/text.h"
#include "jmespath/evaluator.h"
#include "jmespath/jmespath.h"
#include "jmespath/program.h"
#include "jmespath/shared_expressions.h"
#include "jmespath/syntax.h"

namespace portcullis::jmespath {

namespace {

thread_local SharedExpressions* shared_expressions = nullptr;

bool IsPathOfFields(const syntax::Node* node) {
  return node->kind == syntax::Kind::kField ||
         (node->kind == syntax::Kind::kSubexpression &&
          std::ranges::all_of(node->children, IsPathOfFields));
}

}  // namespace

SharedExpressions::SharedExpressions() {
  if (shared_expressions == nullptr) shared_expressions = this;
}

SharedExpressions::~SharedExpressions() {
  if (shared_expressions == this) shared_expressions = nullptr;
}

struct Expression::Program {
  std::shared_ptr<const syntax::Tree> tree;
  Compiled compiled;
};

base::Result<Expression> Expression::Parse(std::string_view text, const ParseOptions& options) {
  const bool is_plain = !options.variables && options.request_arena == nullptr;
  SharedExpressions* const shared = is_plain ? shared_expressions : nullptr;
  if (shared != nullptr) {
    if (const auto known = shared->by_text_.find(text); known != shared->by_text_.end())
      return known->second;
  }
  auto program = std::make_shared<Program>();
  PC_ASSIGN(program->tree, syntax::Parse(text, options));
  Compile(*program->tree, options.variables, program->compiled);
  Expression expression;
  expression.program_ = std::move(program);
  if (shared != nullptr) shared->by_text_.emplace(expression.text(), expression);
  return expression;
}

Answer Expression::Evaluate(const doc::Value& document, Host& host, base::Arena& arena,
                            std::span<const doc::Value> holes) const {
  return Evaluator(program_->compiled, nullptr, host, arena, holes).Run(document);
}

Answer Expression::Evaluate(Root& root, Host& host, base::Arena& arena,
                            std::span<const doc::Value> holes) const {
  return Evaluator(program_->compiled, &root, host, arena, holes).Run(doc::Value());
}

const std::string& Expression::text() const { return program_->tree->text(); }

bool Expression::Reads(std::string_view member, std::string_view below) const {
  return std::ranges::any_of(root_paths(), [&](const KeyPath& path) {
    return !path.empty() && path[0] == member &&
           (path.size() > 1 ? path[1] : std::string_view()) == below;
  });
}

std::span<const KeyPath> Expression::root_paths() const { return program_->compiled.root_paths; }

bool Expression::reads_clock() const { return program_->compiled.reads_clock; }

bool Expression::is_random() const { return program_->compiled.is_random; }

std::span<const std::string> Expression::root_members() const {
  return program_->compiled.root_members;
}

std::span<const std::string> Expression::unknown_functions() const {
  return program_->compiled.unknown_functions;
}

std::span<const std::string> Expression::wrong_calls() const {
  return program_->compiled.wrong_calls;
}

std::string_view ClosestFunction(std::string_view name) {
  std::vector<std::string_view> names;
  for (const Function& function : AllFunctions()) names.push_back(function.row->name);
  return base::ClosestName(name, names);
}

bool Expression::SelectsOnlyFields() const { return IsPathOfFields(&program_->tree->root()); }

bool Expression::reads_whole_root() const { return program_->compiled.reads_whole_root; }

}  // namespace portcullis::jmespath
