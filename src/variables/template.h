#ifndef PORTCULLIS_VARIABLES_TEMPLATE_H_
#define PORTCULLIS_VARIABLES_TEMPLATE_H_

// `{{ }}` and `$( )` in classic policies (docs/spec/variable-substitution.md).
//
//   const Template labels = Template::Compile(policy_text, {}, policy_arena);  // {"team": "{{ x
//   }}"} const Rendered now = labels.Render(scope, arena);                          // {"team":
//   "core"}
//
// A part of a policy is read once, when the policy is loaded: into text that stays and holes that
// are filled. Only what the author of the policy wrote has holes. What fills them is data, and is
// never looked at again, whatever braces it holds. Scope::HoldsTemplates is the one exception.
//
// A Template never changes and is shared by threads. Rendering shares with the policy all parts
// that have no holes.

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"
#include "jmespath/jmespath.h"

namespace portcullis::variables {

// What the holes of one rule are filled from. Used by one thread.
class Scope : public jmespath::Root {
 public:
  virtual jmespath::Host& host() = 0;
  // The object that `{{@}}` is about: "request.object", or "target" while a rule changes existing
  // objects.
  virtual std::string_view current_object() const { return "request.object"; }
  // A request that deletes: in braces, `request.object` then means `request.oldObject`.
  virtual bool deletes() const { return false; }
  // Whether the member `name` was written by someone who also writes policies or configuration.
  // Only such text may be a part of an expression as it stands: `{{ request.object.{{ path }} }}`.
  virtual bool IsAuthored(std::string_view /*name*/) const { return false; }
  // Grows whenever a member that is not authored is read. An expression that is put together
  // during the evaluation can read members that its text does not name.
  virtual std::size_t unauthored_reads() const { return 0; }
  // Whether the member `name` is a ConfigMap whose values may have variables (stored_template.h).
  virtual bool HoldsTemplates(std::string_view /*name*/) const { return false; }
};

// A document without holes, or why there is none: `failed to resolve request.x at path /spec/a:
// JMESPath query failed: Unknown key "x" in path`. Both live in the arena or in the policy.
struct Rendered {
  doc::Value value;
  std::string_view error;
  // When a variable was undefined or failed: what the author wrote between the braces, and where in
  // the document.
  std::string_view expression;
  std::string_view path;

  bool ok() const { return error.empty(); }
};

// One hole, for the checks of a policy.
struct Hole {
  std::string text;  // what the author wrote, with its braces
  // Of the text that holds it: "/spec/containers/0/image". It lives as long as the template, and a
  // very long one is shortened.
  std::string_view path;
  bool in_key = false;
  // Null: it holds holes itself, or does not compile, and `error` says why.
  const jmespath::Expression* expression = nullptr;
  std::string error;
  bool is_embedded = false;  // in a longer string
};

struct CompileOptions {
  // Where `document` stands in the whole that the paths of messages count from:
  // "/mutate/patchStrategicMerge".
  std::string path = {};
  // The document was read from one text, which stands at `path`: messages name that alone.
  bool one_text = false;
  // Where in `document` the part begins that has the shape of the object. In it `{{@}}` is the same
  // place of the object, elsewhere the object itself.
  std::string shape = {};
  // The texts are paths of URLs: what the sender of a request wrote fills one step of a path, and
  // never adds another, nor a query.
  bool is_url = false;
  // The document was cut out of a longer string, so none of its variables is a whole value.
  bool is_embedded = false;
};

class Template {
 public:
  Template() = default;
  // References `$(./../x)` are replaced at once. One that leads nowhere is an error of Render, as
  // is an expression that does not compile. `document` must outlive the template.
  static Template Compile(const doc::Value& document, const CompileOptions& options,
                          base::Arena& arena);

  // Whether there is nothing to fill: then Render gives document().
  bool constant() const;
  // The policy's text with references replaced and escapes removed, where there are no holes.
  const doc::Value& document() const;
  std::span<const Hole> holes() const;
  // Why there is never a document, as Render says it; empty if there can be one.
  std::string_view error() const;
  // Where `{{` stands that begins no variable, and stays in the text: "/spec/containers/0/image".
  std::span<const std::string> unterminated() const;

  Rendered Render(Scope& scope, base::Arena& arena) const;
  // For a pattern, a patch or other settings, which are rebuilt value by value. A result that is
  // too large for that is an error (doc/expansion.h).
  Rendered RenderToApply(Scope& scope, base::Arena& arena) const;
  // For messages: a string that grows too long is cut, and is no error.
  Rendered RenderForPeople(Scope& scope, base::Arena& arena) const;
  // Whether everything in the result was written by authors of policies; see Scope.
  bool IsAuthored(const Scope& scope) const;

 private:
  std::shared_ptr<const struct TemplateProgram> program_;
};

// How a value stands inside of a text: strings as they are, everything else as compact JSON with
// sorted keys. Nothing if that is longer than `limit`.
std::optional<std::string_view> SplicedText(const doc::Value& value, std::size_t limit,
                                            base::Arena& arena);
// The same for people, cut at base::kLongestText.
std::string_view ShownText(const doc::Value& value, base::Arena& arena);

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_TEMPLATE_H_
