#ifndef PORTCULLIS_VARIABLES_STORED_TEMPLATE_H_
#define PORTCULLIS_VARIABLES_STORED_TEMPLATE_H_

// Substitutes the `{{ }}` variables in a ConfigMap's value (docs/variables.md, "Templates in a
// ConfigMap"). With `host: "{{ request.namespace }}.example.com"`, the string `https://{{
// settings.data.host }}/` becomes `https://shop.example.com/`.
//
// Only the stored text is scanned for variables. Their values and the result are never scanned
// again. A StoredTemplate renders one value on one thread, and borrows its arguments.

#include <cstddef>
#include <initializer_list>
#include <string_view>

#include "base/arena.h"
#include "doc/path.h"
#include "jmespath/jmespath.h"
#include "variables/hole.h"

namespace portcullis::variables {

// Returns true if the expression is exactly `ENTRY.data.KEY`. Any of the three names may be quoted.
bool IsPlainDataKey(const jmespath::Expression& expression);

class StoredTemplate {
 public:
  // `name` is the text of the expression that reads `key`, and `view` is the scope in which that
  // expression is evaluated.
  StoredTemplate(const jmespath::KeyPath& key, std::string_view name, ScopeView& view,
                 base::Arena& arena)
      : key_(key),
        name_(name),
        scope_(view.scope()),
        arena_(arena),
        user_(view.stored()),
        outermost_(user_ == nullptr ? this : user_->outermost_) {}
  StoredTemplate(const StoredTemplate&) = delete;
  StoredTemplate& operator=(const StoredTemplate&) = delete;

  // Substitutes the variables in `text`. `place` is the field of the object that `{{@}}` refers to.
  Filling Render(std::string_view text, const SharedField& place);

 private:
  // Returns an error message if this template uses itself or is nested too deeply, and otherwise an
  // empty string.
  std::string_view ChainProblem() const;
  // Counts one use of a template of `bytes` bytes. Returns an error message if a limit is exceeded,
  // and otherwise an empty string.
  std::string_view Spend(std::size_t bytes);
  Filling Fail(std::initializer_list<std::string_view> why);

  const jmespath::KeyPath& key_;
  std::string_view name_;
  Scope& scope_;
  base::Arena& arena_;
  const StoredTemplate* user_;  // the template that names this one; null if the policy does
  StoredTemplate* outermost_;   // the template that the policy names

  std::size_t memory_ = 0;  // the heap bytes of this template and those that enclose it
  // Only the outermost template uses these members. They cover it and all its nested templates.
  std::size_t uses_ = 0;
  std::size_t bytes_ = 0;
  std::string_view first_error_;
};

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_STORED_TEMPLATE_H_
