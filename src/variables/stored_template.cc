// Substitutes the `{{ }}` variables in a ConfigMap value that a Kyverno policy uses as a template,
// within limits on nesting and size. In the code, a "hole" is one `{{ }}` variable.

#include "variables/stored_template.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "base/shorten.h"
#include "doc/expansion.h"
#include "jmespath/shared_expressions.h"
#include "variables/scan.h"

namespace portcullis::variables {
namespace {

// The messages below and docs/variables.md state these limits.
constexpr std::size_t kLongestChain = 16;
constexpr std::size_t kMostTemplateUses = 1000;

// Upper bounds of the heap memory that a template takes while it is filled in.
constexpr std::size_t kBytesToScanByte = 24;
constexpr std::size_t kBytesToScanBrace = 200;
constexpr std::size_t kBytesToCompileByte = 512;  // between the braces

HoleCode CompileStoredHole(const ScannedHole& hole, const SharedField& place) {
  const jmespath::SharedExpressions shared;
  return HoleCode(hole, place);
}

}  // namespace

bool IsPlainDataKey(const jmespath::Expression& expression) {
  const auto paths = expression.root_paths();
  return paths.size() == 1 && paths[0].size() == 3 && paths[0][1] == "data" &&
         expression.SelectsOnlyFields();
}

Filling StoredTemplate::Render(std::string_view text, const SharedField& place) {
  if (!text.contains("{{")) return {doc::Value::String(text), {}, name_};
  if (const std::string_view problem = ChainProblem(); !problem.empty()) return Fail({problem});
  if (const std::string_view problem = Spend(text.size()); !problem.empty()) return Fail({problem});

  const auto braces = static_cast<std::size_t>(std::ranges::count(text, '{'));
  const std::size_t scanned_memory = (user_ == nullptr ? 0 : user_->memory_) +
                                     text.size() * kBytesToScanByte + braces * kBytesToScanBrace;
  if (!arena_.MayExpand(scanned_memory)) return Fail({doc::kTooLargeToExpand});
  ScopeView view(scope_, /*in_braces=*/true, this);
  const ScannedText scanned = ScanText(text);
  constexpr std::string_view kTooLong = "its result is longer than 1 MiB";
  std::vector<std::string_view> pieces;
  std::size_t size = 0;
  for (const Piece& piece : scanned.pieces) {
    if (piece.hole.empty()) {
      pieces.push_back(arena_.CopyString(piece.text));
    } else {
      memory_ = scanned_memory + piece.hole.front().source.size() * kBytesToCompileByte;
      if (!arena_.MayExpand(memory_)) return Fail({doc::kTooLargeToExpand});
      const HoleCode hole = CompileStoredHole(piece.hole.front(), place);
      const Filling filling = hole.FillEmbedded(view, arena_);
      if (!filling.ok())
        return Fail({"failed to resolve ", filling.expression, ": ", filling.error});
      const auto spliced = SplicedText(filling.value, kMaxTextSize, arena_);
      if (!spliced) return Fail({kTooLong});
      // Copy the text, because it may point to a literal in `hole`, which is destroyed at the end
      // of this block.
      pieces.push_back(arena_.CopyString(*spliced));
    }
    size += pieces.back().size();
    if (size > kMaxTextSize) return Fail({kTooLong});
    if (const std::string_view problem = scope_.host().Spend(1); !problem.empty())
      return Fail({problem});
  }
  return {JoinPieces(pieces, scope_, arena_), {}, name_};
}

std::string_view StoredTemplate::ChainProblem() const {
  std::size_t length = 1;
  for (const StoredTemplate* user = user_; user != nullptr; user = user->user_, ++length) {
    if (user->key_ != key_) continue;
    return user == user_ ? "it uses itself"
                         : arena_.Join({"it uses itself through ", user_->name_});
  }
  return length > kLongestChain ? "templates are nested more than 16 levels deep" : "";
}

std::string_view StoredTemplate::Spend(std::size_t bytes) {
  outermost_->bytes_ += bytes;
  if (++outermost_->uses_ > kMostTemplateUses) return "one variable uses more than 1000 templates";
  if (outermost_->bytes_ > kMaxTextSize) return "one variable uses more than 1 MiB of templates";
  // The template is compiled at each use, so its size counts against the policy's step limit.
  return scope_.host().Spend(static_cast<std::uint32_t>(bytes));
}

Filling StoredTemplate::Fail(std::initializer_list<std::string_view> why) {
  std::string_view& error = outermost_->first_error_;
  if (error.empty())
    error = arena_.Join({"in the template ", name_, ": ", base::JoinShortened(arena_, why)});
  return {{}, error, name_};
}

}  // namespace portcullis::variables
