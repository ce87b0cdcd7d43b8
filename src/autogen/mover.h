#ifndef PORTCULLIS_AUTOGEN_MOVER_H_
#define PORTCULLIS_AUTOGEN_MOVER_H_

// Moves the expressions of one policy from Pods to workloads: what they say about a Pod, they then
// say about the Pod template of a workload (docs/spec/kyverno-cel-policies.md 9.5, 9.6). The syntax
// tree tells what has to change, and the change is made in the author's text, so that formatting
// and comments survive.
//
// Borrows the texts that it is given. One mover belongs to one thread.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "autogen/generate.h"
#include "cel/syntax/lexer.h"

namespace portcullis::autogen {

// The text from `begin` up to `end` is replaced by `text`.
struct Edit {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
  std::string text;
};

// Changes to the text of an expression, by their places.
class SourceEdits {
 public:
  explicit SourceEdits(std::string_view source) : source_(source) {}

  // False if other text was to stand at the same place.
  bool Add(const Edit& edit);
  // The changed text of a part of the source.
  std::string Render(std::uint32_t begin, std::uint32_t end) const;
  // Replaces a part of the source, and forgets the edits inside it.
  void Collapse(std::uint32_t begin, std::uint32_t end, std::string text);

 private:
  std::string_view source_;
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::string> edits_;
};

// The tokens of the source without blanks and comments, ended by kEof.
std::vector<cel::Token> Tokenize(std::string_view source);

// Behind a comment at the end of an expression nothing else may follow on its line.
inline std::string Parenthesised(std::string_view expression) {
  const bool comment = expression.find("//") != std::string_view::npos;
  return "(" + std::string(expression) + (comment ? "\n)" : ")");
}

// The first token that begins at or behind `at`.
std::size_t TokenIndex(const std::vector<cel::Token>& tokens, std::uint32_t at);

// What is known of the value of a part of an expression: is it the Pod, or a part of the Pod that
// may have to be read from the Pod template?
struct Shape {
  enum class Kind : std::uint8_t {
    kOther,
    kNeutral,    // null, an empty literal: says nothing beside another shape
    kPod,        // the object of the request, or the old one
    kMaybePod,   // sometimes the Pod, sometimes something else
    kMetadata,   // its metadata
    kSpec,       // its spec
    kRequest,    // `request`
    kVariables,  // `variables`
  };
  Kind kind = Kind::kOther;
  bool list = false;                   // a list of such values
  bool optional = false;               // an optional of one
  std::vector<std::uint32_t> origins;  // kMetadata, kSpec: the places that read it

  bool is_pod() const { return kind == Kind::kPod || kind == Kind::kMaybePod; }
  bool is_part() const { return kind == Kind::kMetadata || kind == Kind::kSpec; }
};

// A policy variable whose value is the Pod or a part of it.
struct Alias {
  std::string name;
  Shape::Kind kind = Shape::Kind::kOther;
  bool list = false;
  bool optional = false;
  bool plain = false;      // the definition needs no parentheses as an operand
  std::string kept_text;   // the definition as a part of the workload
  std::string moved_text;  // and as a part of its template
  bool use_kept = false;   // some use wants the former
  bool use_moved = false;
  bool defined_kept = false;  // which of the two the variable will be
};

struct Moved {
  std::string text;
  std::string reason;               // in words: what was moved, what stays and why
  bool refused = false;             // `reason` says why it cannot be moved
  bool patch_paths_open = false;    // a path of a patch is known only after evaluation
  bool is_for_controllers = false;  // of an exception: it reads `object.kind` or the template
};

// How a variable such as `md: object.metadata` is best defined depends on its uses: for `md.labels`
// it has to be the metadata of the Pod template, for `md.name` that of the workload. So all
// expressions are given to a mover twice, in the same order. The first time it learns the uses;
// Settle() decides on the definitions; the second time the results are right.
class Mover {
 public:
  Mover(Group group, Author author) : group_(group), author_(author) {}

  Moved Move(std::string_view text) { return Rewrite(text, nullptr); }
  // The definition of `variables.<name>`; definitions come in the order of the policy.
  Moved Define(std::string_view name, std::string_view text);
  void Settle();

 private:
  friend class Walker;
  Moved Rewrite(std::string_view text, Alias* alias);

  Group group_;
  Author author_;
  std::map<std::string, Alias, std::less<>> aliases_;
  std::size_t pasted_bytes_ = 0;  // the sum of Walker::MostPastedBytes in this pass
};

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_MOVER_H_
