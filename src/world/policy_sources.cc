#include "world/policy_sources.h"

#include <algorithm>
#include <charconv>

#include "base/text.h"
#include "doc/path.h"
#include "go/text.h"
#include "guide/error_help.h"
#include "model/exception.h"
#include "policy/common/kinds.h"
#include "schema/schema.h"
#include "world/lookups.h"

namespace portcullis::world {

std::string KeyOfObject(const input::Document& document, std::string_view ns) {
  std::string key(schema::ParseApiVersion(document.api_version).group);
  for (const std::string_view part : {document.kind, ns, document.name()}) {
    key += '\n';
    key += part;
  }
  return key;
}

bool ExceptionSettings::Trusts(std::string_view ns) const {
  if (is_default()) return trusts_by_default;
  return std::ranges::any_of(namespaces, [ns](const std::string& trusted) {
    return trusted == "*" || trusted == (ns.empty() ? "default" : ns);
  });
}

bool ExceptionSettings::ReadsNone() const {
  if (is_default()) return !trusts_by_default;
  return !self_service && std::ranges::all_of(namespaces, &std::string::empty);
}

bool ExceptionSettings::Distrusts(const input::Document& document) const {
  return document.kind == "PolicyException" && !Trusts(document.namespace_name());
}

bool ExceptionSettings::LeavesOut(const input::Document& document) const {
  return Distrusts(document) && !self_service;
}

policy::ExceptionUse ExceptionSettings::UseOf(const input::Document& document) const {
  if (document.kind != "PolicyException") return {};
  return {.is_tenants = self_service && !Trusts(document.namespace_name()), .is_weighed = weighs};
}

policy::kyverno::PolicyNames PolicySources::Names() const {
  policy::kyverno::PolicyNames out;
  for (const PolicySource& source : sources_) {
    if (source.loaded && policy::FindPolicyKind(source.document.kind) != nullptr)
      out.emplace(source.document.name(), source.document.kind);
  }
  return out;
}

std::vector<doc::Value> PolicySources::Attached(bool with_tenants) const {
  std::vector<doc::Value> out;
  for (const PolicySource& source : sources_) {
    if (source.loaded && (with_tenants || !source.use.is_tenants) &&
        policy::FindPolicyKind(source.document.kind) == nullptr)
      out.push_back(source.document.root);
  }
  return out;
}

std::vector<doc::Value> PolicySources::NamedBy(const model::PolicyReference& reference) const {
  std::vector<doc::Value> out;
  for (auto [one, end] = by_name_.equal_range(model::BareName(reference.name)); one != end; ++one) {
    const PolicySource& source = sources_[one->second];
    if (source.loaded && reference.Names(model::PolicyId::Of(source.document.root)))
      out.push_back(source.document.root);
  }
  return out;
}

std::string KeyOfPolicy(const input::Document& document) {
  const policy::PolicyKind* type = policy::FindPolicyKind(document.kind);
  const bool namespaced =
      document.role == input::DocumentRole::kException || (type != nullptr && type->namespaced);
  if (!namespaced) return KeyOfObject(document, {});
  const std::string_view ns = document.namespace_name();
  return KeyOfObject(document, ns.empty() ? "default" : ns);
}

PolicySource& PolicySources::Add(const input::Document& document, const base::SourceSpan& start) {
  by_start_[start.ToString()].push_back(sources_.size());
  if (document.role != input::DocumentRole::kException)
    by_name_.emplace(model::BareName(document.name()), sources_.size());
  PolicySource& source = sources_.emplace_back();
  source.document = document;
  return source;
}

PolicySource* PolicySources::Find(const base::SourceSpan& start) {
  const auto it = by_start_.find(start.ToString());
  return it == by_start_.end() ? nullptr : &sources_[it->second.back()];
}

const PolicySource* PolicySources::FindPolicy(const policy::PolicyInfo& policy) const {
  const auto it = by_start_.find(policy.span.ToString());
  if (it == by_start_.end()) return nullptr;
  const PolicySource* out = nullptr;
  for (const std::size_t number : it->second) {
    const PolicySource& source = sources_[number];
    const std::string_view ns = source.document.namespace_name();
    const bool is_named = source.document.kind == policy.kind &&
                          source.document.name() == policy.name &&
                          (policy.ns.empty() || policy.ns == (ns.empty() ? "default" : ns));
    if (source.loaded && (out == nullptr || is_named)) out = &source;
  }
  return out;
}

base::SourceSpan PolicySources::Locate(const policy::PolicyInfo& policy, std::string_view path) {
  if (policy.span.file.empty()) return {};  // a policy of the program itself
  const auto [it, is_new] = located_.try_emplace({&policy, std::string(path)});
  if (is_new) {
    const PolicySource* source = Find(policy.span);
    it->second =
        source == nullptr || path.empty() ? policy.span : LocateText(source->document, path);
  }
  return it->second;
}

namespace {

// The offset of a line and column, from 1, in code points.
std::size_t OffsetOf(std::string_view text, std::uint32_t line, std::uint32_t column) {
  std::size_t at = 0;
  for (; line > 1 && at < text.size(); --line) at = std::min(text.find('\n', at), text.size()) + 1;
  if (at > text.size()) return text.size();
  const std::size_t within = base::CodePointOffset(text.substr(at), column == 0 ? 0 : column - 1);
  return within == std::string_view::npos ? text.size() : at + within;
}

// Where the expression `source` stands that an error is about, if it is a placeholder in a longer
// text: `line 4: invalid placeholder expression "objct.x": ...`. npos: it is none.
std::size_t PlaceholderOffset(std::string_view text, std::string_view message,
                              std::string_view source) {
  constexpr std::string_view kMark = ": invalid placeholder expression ";
  const std::size_t end = message.find(kMark);
  if (end == std::string_view::npos || source.empty()) return std::string_view::npos;
  std::size_t begin = end;
  while (begin > 0 && message[begin - 1] >= '0' && message[begin - 1] <= '9') --begin;
  std::uint32_t line = 0;
  std::from_chars(message.data() + begin, message.data() + end, line);
  return text.find(source, OffsetOf(text, line, 1));
}

}  // namespace

base::SourceSpan LocateError(const input::Document& document, const base::Error& error) {
  const auto path = doc::ParsePath(error.path);
  std::size_t begin = 0;
  const auto found = guide::FindExpressionErrors(error.message, &begin);
  const doc::Value* value = path.ok() ? doc::Lookup(document.root, *path) : nullptr;
  if (found.empty() || value == nullptr || !value->is_string()) {
    return LocateText(document, error.path);
  }
  const std::string_view text = value->as_string();
  const std::size_t placeholder = PlaceholderOffset(
      text, std::string_view(error.message).substr(0, begin), found.front().source);
  if (placeholder != std::string_view::npos) {
    const std::size_t within = OffsetOf(found.front().source, 1, found.front().mark);
    return document.LocateCharacter(*path, placeholder + within);
  }
  // Some expressions are judged without the blanks around them.
  const std::string_view trimmed = go::TrimSpace(text);
  const auto line_starts = [&](std::string_view whole) {
    return whole.substr(OffsetOf(whole, found.front().line, 1)).starts_with(found.front().source);
  };
  const bool is_trimmed = !line_starts(text) && line_starts(trimmed);
  const std::size_t skipped =
      is_trimmed ? static_cast<std::size_t>(trimmed.data() - text.data()) : 0;
  const std::size_t offset =
      OffsetOf(is_trimmed ? trimmed : text, found.front().line, found.front().mark);
  return document.LocateCharacter(*path, skipped + offset);
}

base::SourceSpan LocateText(const input::Document& document, std::string_view path) {
  const auto parsed = doc::ParsePath(path);
  return document.Locate(parsed.ok() ? doc::PathView(parsed.value()) : doc::PathView());
}

}  // namespace portcullis::world
