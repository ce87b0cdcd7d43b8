#ifndef PORTCULLIS_MISTAKES_TEMPLATE_READS_H_
#define PORTCULLIS_MISTAKES_TEMPLATE_READS_H_

// How a classic rule reads a ConfigMap that its policy lists in `portcullis/templates`. Only some
// ways of reading fill in a template (docs/variables.md, "Templates in a ConfigMap"). Pure.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "doc/value.h"

namespace portcullis::mistakes {

struct TemplateRead {
  enum class Way : std::uint8_t {
    kFilled,      // `https://{{ settings.data.host }}/`
    kShallow,     // `{{- settings.data.host }}`, which asks for the text
    kWholeValue,  // `{{ settings.data.host }}` with nothing around it
    kCopied,      // the same in a `variable` entry, whose copy only Kyverno fills in later
    kExpression,  // with a default, a function or a computed key
    kUnknown,     // the expression may read any entry
  };
  Way way = Way::kFilled;
  std::string text;  // as the author wrote it
  std::string path;  // of the field, below the rule; empty if it is not known
};

// The expressions of `rule`, and of the templates themselves, that may lead to a template of the
// context entry. `data` is that of the ConfigMap. If it is null, every key may hold a template.
std::vector<TemplateRead> TemplateReadsOf(const doc::Value& rule, std::string_view entry,
                                          const doc::Value& data);

// Returns the `data` of a ConfigMap, or null if it is not among the inputs.
using ConfigMapData = std::function<doc::Value(std::string_view ns, std::string_view name)>;

// Warnings, with their paths, about listed templates that stay text.
base::ErrorList FindUnfilledTemplates(const doc::Value& policy, const ConfigMapData& data_of);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_TEMPLATE_READS_H_
