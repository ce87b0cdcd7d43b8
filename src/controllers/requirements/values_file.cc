#include "controllers/requirements/values_file.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "base/join.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "yaml/text_edits.h"
#include "yaml/yaml.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

// Comment lines. No character of `text` can end them early.
std::string CommentLines(std::string text, std::size_t indent = 0) {
  constexpr std::size_t kWidth = 110;
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  std::string out;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t end = std::min(rest.size(), rest.find(' ', kWidth));
    out.append(indent, ' ').append("# ").append(rest.substr(0, end)).append("\n");
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return out;
}

std::string NameOfGrant(const ChartGrant& grant) {
  const Requirement& one = grant.requirement;
  if (one.type == Requirement::Type::kRule) return one.permission.resource.resource;
  if (one.type == Requirement::Type::kController) return std::string(one.controller->value);
  return grant.is_switch() ? doc::RenderPath(grant.Path()) : one.entry;
}

// What the reader should know of a grant that is given.
std::vector<std::string> CautionsOf(const Requirement& one) {
  using enum Requirement::Type;
  const KindResource& resource = one.permission.resource;
  const bool is_limited = (one.type == kLookUp && one.entry.find('@') != std::string::npos) ||
                          (one.type == kRegistrySecret && one.entry.find('/') != std::string::npos);
  std::vector<std::string> out;
  if (resource.group.empty() && resource.resource == "secrets") {
    out.emplace_back(is_limited
                         ? "REVIEW: this gives policies access to all Secrets in that namespace."
                         : "REVIEW: this gives policies access to all Secrets in the cluster.");
  }
  if (one.type == kRegistrySecret)
    out.emplace_back("REVIEW: this lets Portcullis read that Secret.");
  if (one.type == kRule && resource.group == "rbac.authorization.k8s.io")
    out.emplace_back("REVIEW: this lets policies change RBAC, and so who may do what.");
  if (one.type == kRule &&
      (resource.group == "admissionregistration.k8s.io" || resource.group.ends_with("kyverno.io")))
    out.emplace_back("REVIEW: this gives policies access to objects that decide what is enforced.");
  if (one.type == kCloudProvider)
    out.emplace_back("REVIEW: all policies then log in to registries with this cloud identity.");
  if (is_limited) out.emplace_back("The namespace must exist before you install the chart.");
  if (one.type == kHost)
    out.emplace_back(
        "If that is a Service with another targetPort, allow that port in "
        "networkPolicy.extraEgress.");
  return out;
}

// Stands for a grant while the text is edited.
std::string MarkOfGrant(std::size_t number) {
  return "portcullis-grant-" + std::to_string(number) + "-mark";
}

// Puts each grant in the place of its mark, and its comment above that line.
std::string WithGrantsForMarks(std::string text, const std::vector<ChartGrant>& grants,
                               base::Arena& arena) {
  for (std::size_t i = 0; i < grants.size(); ++i) {
    const ChartGrant& grant = grants[i];
    const std::string mark = MarkOfGrant(i);
    const std::size_t at = text.find(mark);
    if (at == std::string::npos) continue;
    const std::size_t quote = at > 0 && (text[at - 1] == '"' || text[at - 1] == '\'') ? 1 : 0;
    const std::size_t line = text.rfind('\n', at) + 1;
    text.replace(at - quote, mark.size() + (2 * quote), FlowText(grant.ToValue(arena)));
    const std::size_t indent = text.find_first_not_of(' ', line) - line;
    std::string comment =
        CommentLines(NameOfGrant(grant) + ": for " + base::Join(grant.policies), indent);
    for (const std::string& caution : CautionsOf(grant.requirement))
      comment += CommentLines(caution, indent);
    text.insert(line, comment);
  }
  return text;
}

// Empty if the text cannot be changed in place, for example because of an alias.
std::string EditedText(const std::string& text, const Value& written, const Value& wanted) {
  if (written.is_null()) return text + yaml::ToString(wanted);
  const base::Result<yaml::TextEditor> editor = yaml::TextEditor::Read(text);
  std::vector<yaml::TextEdit> edits;
  if (!editor.ok() || !editor->Change(written, wanted, &edits).ok()) return {};
  return yaml::WithEdits(text, std::move(edits));
}

std::string WithheldGrant(const ChartGrant& grant, base::Arena& arena) {
  const std::string path = doc::RenderPath(grant.Path());
  return CommentLines("NOT GRANTED for " + base::Join(grant.policies)) +
         CommentLines(std::string(grant.requirement.risk)) +
         (grant.is_switch() ? "# If you accept that, set " + path + " to true.\n"
                            : "# If you accept that, add this to " + path + ":\n#   - " +
                                  FlowText(grant.ToValue(arena)) + "\n");
}

}  // namespace

base::Result<void> ValuesFile::Read(std::string text) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  text_ = std::move(text);
  if (text_.starts_with(kByteOrderMark)) text_.erase(0, kByteOrderMark.size());
  if (!text_.empty() && !text_.ends_with('\n')) text_ += '\n';
  PC_ASSIGN(values_, yaml::Parse(text_, arena_, {.strict = true, .overrides_merged = true}));
  const bool is_other_file =
      values_.Find("kind") != nullptr || values_.Find("portcullis") != nullptr;
  if (values_.is_null() || (values_.is_map() && !is_other_file)) return {};
  base::Error error(base::ErrorCode::kInvalid,
                    "expected the values of the Portcullis chart itself, and not a manifest or "
                    "those of a parent chart");
  error.span.line = error.span.column = 1;
  return error;
}

void ValuesFile::Add(const Value& document, const schema::TypeTable& types) {
  const Value metadata = doc::MapAt(document, "metadata");
  std::string name = std::string(document.StringAt("kind")) + " ";
  if (const std::string_view ns = metadata.StringAt("namespace"); !ns.empty())
    name.append(ns).append("/");
  name.append(metadata.StringAt("name"));
  const PolicyRequirements needs =
      RequirementsOf(document, types, doc::BoolAt(values_, {"controllers", "reports", "enabled"}));
  for (const Requirement& one : needs.all) {
    if (!IsMetByValues(one, values_)) grants_.Add(one, name);
  }
  for (const std::string& entry : needs.global_entries) entry_readers_[entry].insert(name);
  if (document.StringAt("kind") == "GlobalContextEntry")
    entries_.emplace(metadata.StringAt("name"));
  for (const std::string& clause : needs.unknown) unknown_[clause].insert(name);
}

// Returns the values that the text then has.
base::Result<Value> ValuesFile::AddGrants(Written& out) {
  std::vector<ChartGrant> grants = grants_.All();
  std::erase_if(grants, [](const ChartGrant& one) { return !one.requirement.risk.empty(); });
  Value wanted = values_;
  Value marked = values_;
  for (std::size_t i = 0; i < grants.size(); ++i) {
    PC_ASSIGN(wanted, grants[i].AddTo(wanted, grants[i].ToValue(arena_), arena_));
    PC_ASSIGN(marked, grants[i].AddTo(marked, doc::MakeString(arena_, MarkOfGrant(i)), arena_));
  }
  out.text = grants.empty()
                 ? text_
                 : WithGrantsForMarks(EditedText(text_, values_, marked), grants, arena_);
  if (doc::DataEqual(yaml::Parse(out.text, arena_).value_or({}), wanted)) return wanted;
  return base::Error(base::ErrorCode::kUnsupported,
                     "the values cannot be extended as they are written; use UTF-8, and no YAML "
                     "aliases for lookUp, registry and controllers");
}

base::Result<ValuesFile::Written> ValuesFile::Write() {
  Written out;
  base::Result<Value> values = AddGrants(out);
  if (!values.ok()) {
    base::Error error = values.TakeError();
    const doc::Path path = doc::ParsePath(error.path).value_or({});
    const doc::TextPosition at = doc::PositionAt(text_, doc::FindPlace(values_, 0, path).key);
    error.span = {{}, at.line, at.column};
    return error;
  }
  const auto append = [&out](const std::string& comment) {
    // An earlier run may have written it.
    if (out.text.find(comment) == std::string::npos)
      out.text.append(out.text.empty() ? "" : "\n").append(comment);
  };
  for (const ChartGrant& grant : grants_.All()) {
    if (grant.requirement.risk.empty() || IsMetByValues(grant.requirement, *values)) continue;
    append(WithheldGrant(grant, arena_));
    out.warnings.push_back(base::Join(grant.policies) + ": " + NameOfGrant(grant) + " in " +
                           doc::RenderPath(grant.Path()) +
                           " is only a comment, which states its risk");
  }
  for (const auto& [entry, policies] : entry_readers_) {
    if (!entries_.contains(entry))
      unknown_["it reads the GlobalContextEntry " + entry + "; pass that with the policies"] =
          policies;
  }
  for (const auto& [clause, policies] : unknown_) {
    out.warnings.push_back(base::Join(policies) + ": " + clause);
    append(CommentLines("NOT DERIVED for " + out.warnings.back()));
  }
  if (out.text.empty()) out.text = "# Values for the Portcullis chart.\n";
  return out;
}

}  // namespace portcullis::controllers
