#include "policy/kyverno/classic/shown_variables.h"

#include <algorithm>
#include <string>
#include <string_view>

#include "doc/path.h"
#include "model/field_names.h"

namespace portcullis::policy::kyverno::classic {
namespace {

// "/validate/message" as a path; `\/` is a slash in a key.
doc::Path ReadPlace(std::string_view text) {
  doc::Path out;
  std::string key;
  const auto add = [&] {
    std::size_t index = 0;
    if (doc::ParseListToken(key, &index)) {
      out.emplace_back(static_cast<std::int64_t>(index));
    } else {
      out.emplace_back(std::move(key));
    }
    key.clear();
  };
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == '\\' && i + 1 < text.size() && text[i + 1] == '/') {
      key += text[++i];
    } else if (text[i] == '/') {
      add();
    } else {
      key += text[i];
    }
  }
  if (!key.empty()) add();
  return out;
}

}  // namespace

void ShowVariables(const Policy& policy, const Rule& rule, Context& context,
                   ExpressionObserver& observer) {
  base::Arena& arena = context.arena();
  const base::IgnoredRefusals ignored(arena);
  const variables::Template whole = variables::Template::Compile(rule.computed.rule, {}, arena);
  for (const variables::Hole& hole : whole.holes()) {
    const doc::Path place = ReadPlace(hole.path);
    const bool in_loop = std::any_of(place.begin(), place.end(), [](const doc::PathStep& step) {
      return step.key == model::field::kForeach || step.key == "context" ||
             step.key == model::field::kTargets;
    });
    if (in_loop) continue;
    const doc::Value text = doc::MakeString(arena, hole.text);
    // The value may point into the template, so the template must outlive it.
    const variables::Template single = variables::Template::Compile(
        text, {.path = std::string(hole.path), .is_embedded = hole.is_embedded}, arena);
    const variables::Rendered value = single.Render(context, arena);
    observer.ObserveVariable(policy.info,
                             rule.path + "." + doc::RenderPath(rule.computed.SourcePath(place)),
                             hole.text, value.value, value.error);
  }
  const std::span<const doc::Value> entries = doc::Items(rule.computed.rule, "context");
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const std::string_view name = entries[i].StringAt("name");
    const jmespath::Answer value = context.Find(name, arena);
    observer.ObserveVariable(policy.info, Index(rule.path + ".context", i), name, value.value,
                             value.error);
  }
}

}  // namespace portcullis::policy::kyverno::classic
