#ifndef PORTCULLIS_MODEL_TEMPLATE_ENTRIES_H_
#define PORTCULLIS_MODEL_TEMPLATE_ENTRIES_H_

// Finds the context entries that a classic policy lists in its annotation `portcullis/templates`
// (docs/variables.md, "Templates in a ConfigMap"). The variables in such an entry are not part of
// the policy, so its rule may read anything. The functions are pure, and their results borrow from
// the policy.

#include <string_view>
#include <vector>

#include "doc/value.h"

namespace portcullis::model {

inline constexpr std::string_view kTemplatesAnnotation = "portcullis/templates";
inline constexpr std::string_view kTemplatesPath =
    R"(metadata.annotations["portcullis/templates"])";

// Returns the entry names in the `portcullis/templates` annotation. `policy` is the whole document.
std::vector<std::string_view> TemplateEntryNames(const doc::Value& policy);

// Returns the context entries of a rule, of its `foreach` entries and of its targets.
std::vector<doc::Value> ContextEntriesOf(const doc::Value& rule);

// Returns true if the `portcullis/templates` annotation lists one of the rule's context entries.
bool UsesTemplates(const doc::Value& policy, const doc::Value& rule);

}  // namespace portcullis::model

#endif  // PORTCULLIS_MODEL_TEMPLATE_ENTRIES_H_
