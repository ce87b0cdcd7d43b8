#include "mistakes/template_reads.h"

#include <algorithm>
#include <utility>

#include "doc/accessors.h"
#include "model/policy.h"
#include "model/template_entries.h"
#include "policy/common/field_errors.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/scan.h"
#include "variables/stored_template.h"
#include "variables/template.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;

class TemplateReadFinder {
 public:
  TemplateReadFinder(std::string_view entry, const Value& data) : entry_(entry), data_(data) {}

  std::vector<TemplateRead> Find(const Value& rule) {
    AddVariables(rule, Way::kWholeValue);
    if (data_.is_map()) AddVariables(data_, Way::kFilled);
    for (const Value& part : model::DecodeRule(rule).Scopes()) {
      AddQuery(part.StringAt("list"));
      for (const Value& other : doc::Items(part, "context")) {
        const Value variable = doc::MapAt(other, "variable");
        AddQuery(variable.StringAt("jmesPath"));
        AddVariables(variable, Way::kCopied);
      }
    }
    return std::move(found_);
  }

 private:
  using Way = TemplateRead::Way;
  static constexpr std::string_view kComputedKey = "COMPUTED";

  bool LeadsToTemplate(const jmespath::KeyPath& path) const {
    const auto is_template = [](const Value& value) {
      return value.is_string() && value.as_string().contains("{{");
    };
    if (path.empty() || path[0] != entry_ || (path.size() > 1 && path[1] != "data")) return false;
    if (!data_.is_map()) return true;
    if (path.size() > 2 && path[2].find(kComputedKey) == std::string_view::npos)
      return is_template(doc::FieldAt(data_, path[2]));
    return std::ranges::any_of(data_.as_map(), is_template, &doc::MapEntry::value);
  }

  // Records `read` if the expression may read a template. Pass in `read.way` how a plain
  // `ENTRY.data.KEY` would be read at this place.
  void Add(const std::vector<variables::Piece>& pieces, TemplateRead read) {
    std::string text;
    bool is_computed = false;
    for (const variables::Piece& piece : pieces) {
      text += piece.hole.empty() ? std::string_view(piece.text) : kComputedKey;
      is_computed = is_computed || !piece.hole.empty();
    }
    const auto parsed = jmespath::Expression::Parse(text);
    const auto leads_there = [this](const jmespath::KeyPath& path) {
      return LeadsToTemplate(path);
    };
    if (parsed.ok() && std::ranges::any_of(parsed->root_paths(), leads_there)) {
      if (read.way != Way::kShallow && (is_computed || !variables::IsPlainDataKey(*parsed)))
        read.way = Way::kExpression;
    } else if (!parsed.ok() || is_computed || parsed->reads_whole_root()) {
      read.way = Way::kUnknown;
    } else {
      return;
    }
    found_.push_back(std::move(read));
  }

  void AddQuery(std::string_view query) {
    if (!query.empty())
      Add(variables::ScanText(query).pieces, {Way::kExpression, std::string(query), {}});
  }

  // Records the reads of the variables in `part`. `alone` is the way of reading for a variable that
  // has no text around it.
  void AddVariables(const Value& part, Way alone) {
    base::Arena arena;
    const auto compiled = variables::Template::Compile(part, {}, arena);
    for (const variables::Hole& hole : compiled.holes()) {
      // Way::kCopied means that `part` belongs to a `variable` context entry. Find has already
      // scanned the whole rule and recorded each `{{ }}` there that has text around it, so this
      // pass skips those.
      if (alone == Way::kCopied && hole.is_embedded) continue;
      const variables::ScannedText scanned = variables::ScanText(hole.text);
      for (const variables::Piece& piece : scanned.pieces) {
        if (piece.hole.empty()) continue;
        const variables::ScannedHole& variable = piece.hole.front();
        // `@` is a field of the object.
        if (variable.pieces.size() == 1 && variable.pieces[0].text == "@") continue;
        Way way = hole.is_embedded ? Way::kFilled : alone;
        if (variable.is_shallow) way = Way::kShallow;
        Add(variable.pieces,
            {way, hole.text,
             alone == Way::kWholeValue ? policy::kyverno::classic::FieldPath(part, hole.path)
                                       : ""});
      }
    }
  }

  std::string_view entry_;
  Value data_;
  std::vector<TemplateRead> found_;
};

base::Error UnfilledTemplateWarning(std::string message, std::string path, std::string_view entry) {
  base::Error warning(base::ErrorCode::kInvalid, std::move(message), std::move(path));
  warning.hint = "a template is filled in only by a plain `{{ " + std::string(entry) +
                 ".data.KEY }}` inside a longer string";
  return warning;
}

// Returns the warnings about one context entry that `portcullis/templates` names.
base::ErrorList UnfilledTemplatesOf(std::string_view name, std::span<const Value> rules,
                                    const ConfigMapData& data_of) {
  using Way = TemplateRead::Way;
  base::ErrorList out;
  bool has_effect = false;
  for (std::size_t i = 0; i < rules.size(); ++i) {
    for (const Value& entry : model::ContextEntriesOf(rules[i])) {
      if (entry.StringAt("name") != name) continue;
      const std::vector<TemplateRead> of_any_key = TemplateReadsOf(rules[i], name, {});
      has_effect =
          has_effect || std::ranges::count(of_any_key, Way::kFilled, &TemplateRead::way) != 0;
      const Value source = doc::MapAt(entry, "configMap");
      const Value data = data_of(source.StringAt("namespace"), source.StringAt("name"));
      // Without the ConfigMap, its templates cannot be told from its plain values, which may be
      // read in any way.
      if (!data.is_map()) continue;
      for (const TemplateRead& read : TemplateReadsOf(rules[i], name, data)) {
        if (read.way != Way::kWholeValue && read.way != Way::kExpression) continue;
        out.push_back(UnfilledTemplateWarning(
            "`" + read.text + "` reads a template as text, so its variables are not filled in",
            policy::Index("spec.rules", i) + (read.path.empty() ? "" : ".") + read.path, name));
      }
    }
  }
  if (out.empty() && !has_effect) {
    out.push_back(UnfilledTemplateWarning(
        "the annotation portcullis/templates has no effect: no rule fills in a template of " +
            std::string(name),
        std::string(model::kTemplatesPath), name));
  }
  return out;
}

}  // namespace

std::vector<TemplateRead> TemplateReadsOf(const Value& rule, std::string_view entry,
                                          const Value& data) {
  return TemplateReadFinder(entry, data).Find(rule);
}

base::ErrorList FindUnfilledTemplates(const Value& policy, const ConfigMapData& data_of) {
  base::ErrorList out;
  const std::span<const Value> rules = doc::Items(doc::MapAt(policy, "spec"), "rules");
  if (rules.empty()) return out;  // For kinds without rules, the loader warns of the annotation.
  for (const std::string_view name : model::TemplateEntryNames(policy)) {
    for (base::Error& warning : UnfilledTemplatesOf(name, rules, data_of))
      out.push_back(std::move(warning));
  }
  return out;
}

}  // namespace portcullis::mistakes
