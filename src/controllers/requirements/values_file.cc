// Adds what policies need to a Helm values file, and keeps the file's comments and layout. Each
// addition (a "grant") gets a comment that names its policies. A risky one is written only as a
// comment.

#include "controllers/requirements/values_file.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "base/join.h"
#include "controllers/requirements/secret_exposure.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "signature/kms_address.h"
#include "yaml/text_edits.h"
#include "yaml/yaml.h"

namespace portcullis::controllers {
namespace {

using doc::Value;

constexpr std::size_t kCommentWidth = 110;
constexpr yaml::ReadOptions kValuesSyntax{.strict = true, .overrides_merged = true};

// Returns `text` as wrapped YAML comment lines. It replaces each character that could end a comment
// early.
std::string CommentLines(std::string text, std::size_t indent = 0) {
  std::ranges::replace_if(text, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  std::string out;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t end = std::min(rest.size(), rest.find(' ', kCommentWidth));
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

// Returns the cautions that are written as comments above a granted value.
std::vector<std::string> CautionsOf(const Requirement& one) {
  using enum Requirement::Type;
  const KindResource& resource = one.permission.resource;
  const bool is_limited = (one.type == kLookUp && one.entry.contains('@')) ||
                          (one.type == kRegistrySecret && one.entry.contains('/'));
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
  if (one.controller == &kCleanupController && one.permission.is_for_cleanup &&
      !CleanupAccountNeeds(one.permission, "watch", /*kyverno_compat=*/true))
    out.emplace_back(
        "REVIEW: with kyvernoCompat and the ttl controller, this also lets a TTL label delete a "
        "Namespace.");
  if (one.type == kCloudProvider)
    out.emplace_back("REVIEW: all policies then log in to registries with this cloud identity.");
  if (one.type == kKmsKey) {
    if (const std::string caution = signature::KmsHostCaution(one.entry); !caution.empty())
      out.push_back("REVIEW: " + caution + ".");
    if (signature::ParseKmsAddress(one.entry)->service == signature::KmsAddress::Service::kGoogle)
      out.emplace_back("REVIEW: Portcullis then logs in through Google's metadata server.");
  }
  if (is_limited)
    out.emplace_back(
        "Helm fails while that namespace does not exist, also in a rollback. Remove this entry "
        "before you delete the namespace.");
  if (one.type == kHost)
    out.emplace_back(
        "If that is a Service with another targetPort, allow that port in "
        "networkPolicy.extraEgress.");
  return out;
}

// Returns a placeholder that stands for a grant while the text is edited.
std::string MarkOfGrant(std::size_t number) {
  return "portcullis-grant-" + std::to_string(number) + "-mark";
}

// Replaces each placeholder of MarkOfGrant with its grant, and puts the grant's comment above that
// line.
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

// Maps the NameOfGrant of each grant on one line of the file to the policies that need it.
using UsersOfGrants = std::map<std::string, std::set<std::string>>;

// Returns whether a list of policies, each written as "Kind name", continues on the next line.
bool ListContinuesAfter(std::string_view line) {
  return line.size() >= kCommentWidth &&
         (line.ends_with(',') ||
          absl::ascii_isupper(static_cast<unsigned char>(line[line.rfind(' ') + 1])));
}

// Adds policies to the comments "NAME: for ..." that stand directly above `lines[end]`. It removes
// none, because the command may have been given only some of the policies.
void AddUsersToComments(std::vector<std::string>& lines, std::size_t end,
                        const UsersOfGrants& users) {
  constexpr std::string_view kFor = ": for ";
  const auto trimmed = [&](std::size_t at) {
    return std::string(absl::StripAsciiWhitespace(lines[at]));
  };
  for (std::size_t at = end; at-- > 0 && trimmed(at).starts_with('#');) {
    std::string comment = trimmed(at);
    const std::size_t colon = comment.find(kFor);
    if (!comment.starts_with("# ") || colon == std::string::npos) continue;
    const auto found = users.find(comment.substr(2, colon - 2));
    if (found == users.end()) continue;
    std::size_t last = at;
    while (last + 1 < end && ListContinuesAfter(trimmed(last)))
      comment += trimmed(++last).substr(1);
    end = at;
    std::set<std::string> names = absl::StrSplit(comment.substr(colon + kFor.size()), ", ");
    if (std::ranges::includes(names, found->second)) continue;
    names.insert(found->second.begin(), found->second.end());
    lines[at] =
        CommentLines(found->first + std::string(kFor) + base::Join(names), lines[at].find('#'));
    lines[at].pop_back();
    lines.erase(lines.begin() + static_cast<std::ptrdiff_t>(at + 1),
                lines.begin() + static_cast<std::ptrdiff_t>(last + 1));
  }
}

// Returns whether this one switch or list entry meets at least a part of the requirement.
bool ContributesTo(const Requirement& needed, const Value& entry) {
  base::Arena arena;
  const Value alone = ChartGrant{needed, {}}.AddTo({}, entry, arena).value_or({});
  if (needed.type != Requirement::Type::kRule) return IsMetByValues(needed, alone);
  return std::ranges::any_of(needed.permission.verbs, [&](std::string_view verb) {
    Requirement part = needed;
    part.permission.verbs = {verb};
    return IsMetByValues(part, alone) && !IsMetByValues(part, {});
  });
}

// Returns the comments of a file that has no values. It drops a `{}` or `null` that stands for the
// empty file.
std::string CommentsOfEmptyFile(const std::string& text) {
  std::string out;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n') + 1);
    rest.remove_prefix(line.size());
    const std::size_t comment = std::min(line.find('#'), line.size());
    out += line.substr(line.find_first_not_of(" \t\r\n-") < comment ? comment : 0);
  }
  return out;
}

// Returns `text` with its values changed from `written` to `wanted`. Returns an empty string if the
// text cannot be changed in place, for example because of a YAML alias.
std::string EditedText(const std::string& text, const Value& written, const Value& wanted) {
  if (written.is_null() || written.size() == 0)
    return CommentsOfEmptyFile(text) + yaml::ToString(wanted);
  const base::Result<yaml::TextEditor> editor = yaml::TextEditor::Read(text);
  std::vector<yaml::TextEdit> edits;
  if (!editor.ok() || !editor->Change(written, wanted, &edits).ok()) return {};
  return yaml::WithEdits(text, std::move(edits));
}

// Returns the comment that describes a grant which is not added because of its risk.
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
  text_ = std::move(text);
  if (!text_.empty() && !text_.ends_with('\n')) text_ += '\n';
  PC_ASSIGN(values_, yaml::Parse(text_, arena_, kValuesSyntax));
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
  PolicyRequirements needs =
      RequirementsOf(document, types, doc::BoolAt(values_, {"controllers", "reports", "enabled"}));
  if (document.StringAt("kind") == "PolicyException") {
    const Requirement trust{.type = Requirement::Type::kExceptionNamespace,
                            .entry = std::string(metadata.StringAt("namespace", "default"))};
    if (!IsMetByValues(trust, values_)) MarkAsUntrustedException(needs);
  }
  for (const Requirement& one : needs.all) {
    needs_.emplace_back(name, one);
    if (!IsMetByValues(one, values_)) grants_.Add(one, name);
  }
  for (const std::string& entry : needs.global_entries) entry_readers_[entry].insert(name);
  if (document.StringAt("kind") == "GlobalContextEntry")
    entries_.emplace(metadata.StringAt("name"));
  for (const std::string& clause : needs.unknown) unknown_[clause].insert(name);
}

// Writes the text with all grants that have no risk into `out`, and returns the values of that
// text.
base::Result<Value> ValuesFile::AddGrants(Written& out) {
  std::vector<ChartGrant> grants = grants_.All();
  std::erase_if(grants, [](const ChartGrant& one) { return !one.requirement.risk.empty(); });
  Value wanted = values_;
  Value marked = values_;
  for (std::size_t i = 0; i < grants.size(); ++i) {
    if (const Value* given = doc::Lookup(values_, grants[i].Path());
        given != nullptr && given->is_bool()) {
      const ControllerName* controller = grants[i].requirement.controller;
      out.warnings.push_back(base::Join(grants[i].policies) + ": " +
                             doc::RenderPath(grants[i].Path()) + " was false, and is now true" +
                             (controller != nullptr && controller->deletes
                                  ? ", so that controller will delete objects"
                                  : ""));
    }
    if (const std::string caution = signature::KmsHostCaution(grants[i].requirement.entry);
        !caution.empty())
      out.warnings.push_back(base::Join(grants[i].policies) + ": " + caution);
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

base::Result<void> ValuesFile::RefreshComments(std::string& text) {
  PC_ASSIGN(const Value values, yaml::Parse(text, arena_, kValuesSyntax));
  // The map is sorted from the last line to the first, so that no edit moves a line that is still
  // to be edited.
  std::map<std::size_t, UsersOfGrants, std::greater<>> users;
  for (const auto& [name, needed] : needs_) {
    const ChartGrant grant{needed, {}};
    const Value* given = doc::Lookup(values, grant.Path());
    if (given == nullptr) continue;
    for (std::size_t i = 0; i < (given->is_list() ? given->size() : 1); ++i) {
      const Value entry = given->is_list() ? given->as_list()[i] : *given;
      if (!ContributesTo(needed, entry)) continue;
      doc::Path path = grant.Path();
      if (given->is_list()) path.emplace_back(static_cast<std::int64_t>(i));
      const std::string_view before =
          std::string_view(text).substr(0, doc::FindPlace(values, 0, path).key);
      UsersOfGrants& of_line = users[static_cast<std::size_t>(std::ranges::count(before, '\n'))];
      of_line[entry.is_string() ? std::string(entry.as_string()) : NameOfGrant(grant)].insert(name);
    }
  }
  std::vector<std::string> lines = absl::StrSplit(text, '\n');
  for (const auto& [line, of_line] : users) AddUsersToComments(lines, line, of_line);
  text = base::Join(lines, "\n");
  return {};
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
  PC_TRY(RefreshComments(out.text));
  const auto append = [&out](const std::string& comment) {
    // An earlier run of the command may have written the same comment.
    if (!out.text.contains(comment)) out.text.append(out.text.empty() ? "" : "\n").append(comment);
  };
  for (const ChartGrant& grant : grants_.All()) {
    if (grant.requirement.risk.empty() || IsMetByValues(grant.requirement, *values)) continue;
    append(WithheldGrant(grant, arena_));
    out.warnings.push_back(base::Join(grant.policies) + ": " + NameOfGrant(grant) +
                           " was not added to " + doc::RenderPath(grant.Path()) +
                           ". It is only a comment in the values: read its risk there, and add it "
                           "if you accept that");
  }
  if (ExposesSecrets(*values)) out.warnings.emplace_back(kSecretExposureAdvice);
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
