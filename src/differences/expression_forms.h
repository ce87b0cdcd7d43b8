#ifndef PORTCULLIS_DIFFERENCES_EXPRESSION_FORMS_H_
#define PORTCULLIS_DIFFERENCES_EXPRESSION_FORMS_H_

// Describes how the variables and expressions in one field of a classic rule are written, for
// `rule.fields` of the table of differences (table/README.md). The functions are pure.

#include <string_view>

#include "analysis/analysis.h"
#include "doc/value.h"

namespace portcullis::differences {

// Returns the fields that the `{{ }}` variables in `text` select without a default, and which must
// therefore exist.
analysis::Texts RequiredBy(std::string_view text);

// Returns the names of the syntax forms in a field that Kyverno interprets differently.
analysis::Texts FormsOf(std::string_view key, const doc::Value& value);

}  // namespace portcullis::differences

#endif  // PORTCULLIS_DIFFERENCES_EXPRESSION_FORMS_H_
