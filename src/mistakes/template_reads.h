#ifndef PORTCULLIS_MISTAKES_TEMPLATE_READS_H_
#define PORTCULLIS_MISTAKES_TEMPLATE_READS_H_

// Finds out how a classic rule reads a ConfigMap that its policy lists in `portcullis/templates`. A
// template is a value of that ConfigMap with `{{ }}` variables, and only some ways of reading fill
// them in (docs/variables.md, "Templates in a ConfigMap"). The functions are pure.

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
    kFilled,      // inside a longer string, as in `https://{{ settings.data.host }}/`
    kShallow,     // as `{{- settings.data.host }}`, which asks for the unfilled text
    kWholeValue,  // as `{{ settings.data.host }}`, with no text around it
    kCopied,      // as the whole value of a `variable` entry; only Kyverno fills that copy in
    kExpression,  // through a default, a function or a computed key
    kUnknown,     // the expression may read any context entry
  };
  Way way = Way::kFilled;
  std::string text;  // the expression as the author wrote it
  std::string path;  // the field's path below the rule, or empty if it is unknown
};

// Returns the expressions of `rule`, and of the templates themselves, that may read a template of
// the context entry. `data` is the ConfigMap's data. If it is null, every key may hold a template.
std::vector<TemplateRead> TemplateReadsOf(const doc::Value& rule, std::string_view entry,
                                          const doc::Value& data);

// Returns the `data` of a ConfigMap, or null if it is not among the inputs.
using ConfigMapData = std::function<doc::Value(std::string_view ns, std::string_view name)>;

// Returns a warning, with its field path, for each expression that reads a template as a whole
// value or as part of a larger expression, so that its variables are not filled in. That needs the
// ConfigMap's data. It also warns if no rule fills in any template of a listed context entry.
base::ErrorList FindUnfilledTemplates(const doc::Value& policy, const ConfigMapData& data_of);

}  // namespace portcullis::mistakes

#endif  // PORTCULLIS_MISTAKES_TEMPLATE_READS_H_
