#ifndef PORTCULLIS_MODEL_TEMPLATE_ENTRIES_H_
#define PORTCULLIS_MODEL_TEMPLATE_ENTRIES_H_

// The context entries that a classic policy lists in its annotation `portcullis/templates`
// (docs/variables.md, "Templates in a ConfigMap"). The variables of such an entry are not in the
// policy, so its rule may read anything. Pure functions, whose results borrow from the policy.

#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::model {

inline constexpr std::string_view kTemplatesAnnotation = "portcullis/templates";
inline constexpr std::string_view kTemplatesPath =
    R"(metadata.annotations["portcullis/templates"])";

// The names in the annotation. `policy` is the whole document.
std::vector<std::string_view> TemplateEntryNames(const doc::Value& policy);

// The context entries of a rule, of its loops and of its targets.
std::vector<doc::Value> ContextEntriesOf(const doc::Value& rule);

// Whether the annotation lists one of those entries.
bool UsesTemplates(const doc::Value& policy, const doc::Value& rule);

}  // namespace portcullis::model

#endif  // PORTCULLIS_MODEL_TEMPLATE_ENTRIES_H_
