#ifndef PORTCULLIS_VARIABLES_STORED_TEMPLATE_H_
#define PORTCULLIS_VARIABLES_STORED_TEMPLATE_H_

// A value of a ConfigMap whose `{{ }}` variables are filled in (docs/variables.md, "Templates in a
// ConfigMap"). With `host: "{{ request.namespace }}.example.com"`, the string
// `https://{{ settings.data.host }}/` becomes `https://shop.example.com/`.
//
// Only the stored text is scanned for variables. Their values are data, and so is the result.
// One object renders one value in one thread, and borrows its arguments.

#include <cstddef>
#include <initializer_list>
#include <string_view>

#include "base/arena.h"
#include "doc/path.h"
#include "jmespath/jmespath.h"
#include "variables/hole.h"

namespace portcullis::variables {

// Whether the expression is exactly `ENTRY.data.KEY`. Any of the three names may be quoted.
bool IsPlainDataKey(const jmespath::Expression& expression);

class StoredTemplate {
 public:
  // `name` is the expression that reads `key`, and `view` is where that expression stands.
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

  // `place` is the field of the object that `{{@}}` means.
  Filling Render(std::string_view text, const SharedField& place);

 private:
  // Why this template cannot be used by the chain that leads to it; empty if it can.
  std::string_view ChainProblem() const;
  // Counts a use of `bytes` against the limits. Returns the limit that is exceeded, or nothing.
  std::string_view Spend(std::size_t bytes);
  Filling Fail(std::initializer_list<std::string_view> why);

  const jmespath::KeyPath& key_;
  std::string_view name_;
  Scope& scope_;
  base::Arena& arena_;
  const StoredTemplate* user_;  // the template that names this one; null if the policy does
  StoredTemplate* outermost_;   // the template that the policy names

  std::size_t memory_ = 0;  // on the heap, for this template and those that lead to it
  // The outermost template keeps these for itself and for all that it uses.
  std::size_t uses_ = 0;
  std::size_t bytes_ = 0;
  std::string_view first_error_;
};

}  // namespace portcullis::variables

#endif  // PORTCULLIS_VARIABLES_STORED_TEMPLATE_H_
