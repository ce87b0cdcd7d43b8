#include "autogen/mover.h"

#include <algorithm>

#include "autogen/walker.h"
#include "cel/syntax/access.h"
#include "cel/syntax/lexer.h"
#include "cel/syntax/parser.h"

namespace portcullis::autogen {

bool SourceEdits::Add(const Edit& edit) {
  const auto [at, added] = edits_.try_emplace({edit.begin, edit.end}, edit.text);
  return added || at->second == edit.text;
}

std::string SourceEdits::Render(std::uint32_t begin, std::uint32_t end) const {
  std::string out;
  std::uint32_t at = begin;
  for (const auto& [range, text] : edits_) {
    if (range.first < at || range.second > end) continue;
    out += source_.substr(at, range.first - at);
    out += text;
    at = range.second;
  }
  out += source_.substr(at, end - at);
  return out;
}

void SourceEdits::Collapse(std::uint32_t begin, std::uint32_t end, std::string text) {
  for (auto at = edits_.begin(); at != edits_.end();) {
    const bool inside = at->first.first >= begin && at->first.second <= end;
    at = inside ? edits_.erase(at) : std::next(at);
  }
  edits_[{begin, end}] = std::move(text);
}

std::vector<cel::Token> Tokenize(std::string_view source) {
  std::vector<cel::Token> tokens;
  cel::Lexer lexer(source);
  do {
    tokens.push_back(lexer.NextVisible());
  } while (tokens.back().type != cel::TokenType::kEof);
  return tokens;
}

std::size_t TokenIndex(const std::vector<cel::Token>& tokens, std::uint32_t at) {
  const auto found = std::lower_bound(
      tokens.begin(), tokens.end() - 1, at,
      [](const cel::Token& token, std::uint32_t begin) { return token.begin < begin; });
  return static_cast<std::size_t>(found - tokens.begin());
}

namespace {

// Can it be followed by `.field` as it stands?
bool IsPlainOperand(const cel::Ast& ast, const cel::Expr& node) {
  switch (node.kind) {
    case cel::ExprKind::kIdent:
      return true;
    case cel::ExprKind::kSelect:
      return !node.test_only;
    case cel::ExprKind::kCall:
      return cel::AccessOf(ast, node) || node.name.front() != '_';
    default:
      return false;
  }
}

}  // namespace

Moved Mover::Define(std::string_view name, std::string_view text) {
  Alias found;
  const auto known = aliases_.find(name);
  if (known != aliases_.end()) found = known->second;
  found.name = name;
  Moved moved = Rewrite(text, &found);
  if (found.kind != Shape::Kind::kOther) {
    aliases_[found.name] = std::move(found);
  } else if (known != aliases_.end()) {
    aliases_.erase(known);
  }
  return moved;
}

Moved Mover::Rewrite(std::string_view text, Alias* alias) {
  Moved moved;
  moved.text = text;
  if (alias != nullptr) alias->kind = Shape::Kind::kOther;
  if (group_ == Group::kExtract) {
    moved.reason = "it is evaluated on each Pod template";
    return moved;
  }
  cel::Ast ast;
  if (!cel::ParseAny(text, ast)) {
    moved.reason = "it is not a CEL expression";
    return moved;
  }
  Walker walker(ast, group_, author_, aliases_);
  const Shape root = walker.Walk();
  if (author_ == Author::kException && walker.about_workloads()) {
    moved.is_for_controllers = true;
    moved.reason = "it already refers to the controller";
    return moved;
  }
  // A chain of variables that each use the last one twice would double the text at each step.
  constexpr std::size_t kMostPastedBytes = std::size_t{1} << 20;
  if (const std::size_t bytes = walker.MostPastedBytes();
      bytes != 0 && (pasted_bytes_ += bytes) > kMostPastedBytes) {
    moved.refused = true;
    moved.reason =
        "writing out the variables that stand for parts of the Pod would take more than 1 MiB";
    return moved;
  }
  if (alias != nullptr && (root.is_pod() || root.is_part())) {
    const cel::Expr& node = ast.node(ast.root);
    alias->kind = root.kind;
    alias->list = root.list;
    alias->optional = root.optional;
    alias->plain = IsPlainOperand(ast, node);
    alias->kept_text = walker.Render(root, true, true);
    alias->moved_text = walker.Render(root, false, true);
    walker.CastVotes(root);
    moved.text = walker.Render(root, alias->defined_kept, false);
  } else {
    walker.CastVotes({});
    moved.text = walker.Render(root, false, false);
  }
  moved.patch_paths_open = walker.patch_paths_open();
  moved.refused = !walker.refusal().empty();
  moved.reason = moved.refused ? walker.refusal() : walker.Reason();
  if (moved.refused) moved.text = text;
  return moved;
}

void Mover::Settle() {
  pasted_bytes_ = 0;
  for (auto& [name, alias] : aliases_) {
    // Mixed uses: metadata stays what its author wrote, spec moves.
    if (alias.use_kept && alias.use_moved) {
      alias.defined_kept = alias.kind == Shape::Kind::kMetadata;
    } else {
      alias.defined_kept = alias.use_kept;
    }
  }
}

base::Result<std::string> RewriteExpression(std::string_view text, Group group, Author author) {
  Mover mover(group, author);
  Moved moved = mover.Move(text);
  if (moved.refused) return base::Error(base::ErrorCode::kUnsupported, std::move(moved.reason));
  return std::move(moved.text);
}

}  // namespace portcullis::autogen
