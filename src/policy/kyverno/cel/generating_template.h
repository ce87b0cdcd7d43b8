#ifndef PORTCULLIS_POLICY_KYVERNO_CEL_GENERATING_TEMPLATE_H_
#define PORTCULLIS_POLICY_KYVERNO_CEL_GENERATING_TEMPLATE_H_

// Generation templates: YAML documents whose scalars may hold placeholders
// (docs/spec/kyverno-cel-policies.md 5.3). Compiled once; immutable, thread-safe.
//
// What a template with placeholders may not have where its values are no longer YAML: placeholders
// in keys, merge keys beside placeholders, keys that are no scalars
// (docs/spec/kyverno-cel-policies.md 5.3). Pure.

#include <cstdint>
#include <list>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/arena.h"
#include "cel/eval/program.h"
#include "doc/value.h"
#include "policy/kyverno/cel/load.h"

namespace portcullis::policy::kyverno {

class Template {
 public:
  // Null when it does not compile; `errors` says why, of the text at `path`. `arena` lives as long
  // as the template; `interpolate` false: placeholders are plain text.
  static std::shared_ptr<const Template> Compile(std::string_view text, bool interpolate,
                                                 const Scope& scope, base::Arena& arena,
                                                 const std::string& path, FieldErrors& errors);

  // Appends one object per document. False and `error` when a placeholder cannot be filled.
  bool Render(Activation& activation, base::Arena& arena, std::vector<doc::Value>& out,
              std::string& error) const;

  // Of the placeholders, in the order of the text. An alias does not repeat them.
  std::vector<const Expression*> expressions() const;

 private:
  friend class TemplateCompiler;
  friend class TemplateRenderer;

  // Text and expressions that make one scalar.
  struct Part {
    std::string text;
    Expression expression;  // without a program: `text`
  };
  struct Node {
    enum class Kind : std::uint8_t { kConstant, kMap, kList, kScalar };
    Kind kind = Kind::kConstant;
    doc::Value constant;           // kConstant
    std::vector<doc::Value> keys;  // kMap
    std::vector<Node> children;    // kMap, kList
    std::span<const Part> parts;   // kScalar
  };

  std::vector<Node> documents_;
  std::list<std::vector<Part>> scalars_;  // the aliases of a scalar share its parts
};

// The first problem of one YAML document that parses, or empty.
std::string CheckTemplateKeys(std::string_view text, std::uint32_t first_line);

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_CEL_GENERATING_TEMPLATE_H_
