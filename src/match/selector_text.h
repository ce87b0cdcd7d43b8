#ifndef PORTCULLIS_MATCH_SELECTOR_TEXT_H_
#define PORTCULLIS_MATCH_SELECTOR_TEXT_H_

// Parses a label selector in the text form that kubectl, Kustomize and list requests use. The
// function is pure.

#include <optional>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::match {

// Turns `env=prod,tier in (a,b),!legacy` into the object that LabelSelector::Compile takes. The
// first equality of each key goes to `matchLabels`, and every other requirement to
// `matchExpressions`. Both members are always present. Returns nullopt if the text is not a
// selector, or if it compares numbers with `<` or `>`.
std::optional<doc::Value> ParseLabelSelector(std::string_view text, base::Arena& arena);

}  // namespace portcullis::match

#endif  // PORTCULLIS_MATCH_SELECTOR_TEXT_H_
