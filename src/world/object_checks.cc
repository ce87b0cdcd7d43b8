#include "world/object_checks.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "apiserver/decode.h"
#include "base/join.h"
#include "base/strings.h"
#include "base/text.h"
#include "cel/kyverno/authz.h"
#include "doc/edit.h"
#include "doc/path.h"
#include "go/time.h"
#include "input/document.h"
#include "policy/kyverno/common/ttl.h"

namespace portcullis::world {
namespace {

using doc::Value;
using input::Severity;

// Of many mistakes of one kind in an object the first ones are shown.
constexpr std::size_t kMaxShown = 20;

std::string_view TypeName(const Value& value) {
  switch (value.tag()) {
    case doc::Tag::kBool:
      return "bool";
    case doc::Tag::kInt:
    case doc::Tag::kDouble:
      return "number";
    case doc::Tag::kList:
      return "array";
    case doc::Tag::kMap:
      return "object";
    default:
      return "string";
  }
}

// A map of text that holds something else: what a server refuses for every kind of object.
bool CheckTextMap(const input::Document& document, const doc::Path& path, input::Diagnostics& out) {
  const Value* map = doc::Lookup(document.root, path);
  if (map == nullptr || !map->is_map()) return true;
  std::vector<doc::Path> places;
  std::vector<base::Error> errors;
  std::size_t more = 0;
  for (const doc::MapEntry& entry : map->as_map()) {
    if (entry.value.is_string() || entry.value.is_null()) continue;
    if (errors.size() == kMaxShown) {
      ++more;
      continue;
    }
    doc::Path& place = places.emplace_back(path);
    place.emplace_back(std::string(entry.key.as_string()));
    base::Error& error =
        errors.emplace_back(base::ErrorCode::kInvalid,
                            "cannot unmarshal " + std::string(TypeName(entry.value)) + " into " +
                                doc::RenderPath(path) + " of type string",
                            doc::RenderPath(place));
    if (entry.value.is_bool() || entry.value.is_number()) error.hint = "write it in quotes";
  }
  if (errors.empty()) return true;
  places.push_back(path);
  const std::vector<base::SourceSpan> spans = document.LocateAll(places);
  for (std::size_t i = 0; i < errors.size(); ++i) {
    errors[i].span = spans[i];
    out.push_back({Severity::kError, errors[i]});
  }
  if (more != 0) {
    base::Error error(base::ErrorCode::kInvalid,
                      std::to_string(more) + (more == 1 ? " more value of " : " more values of ") +
                          doc::RenderPath(path) +
                          (more == 1 ? " is not a string" : " are not strings"),
                      doc::RenderPath(path));
    error.span = spans.back();
    out.push_back({Severity::kError, error});
  }
  return false;
}

// What was probably meant by a quantity that is none: `1Gb` is 1G or 1Gi.
std::string NearQuantity(const Value& value) {
  if (!value.is_string()) return {};
  const std::string_view text = value.as_string();
  const std::size_t end = text.find_first_not_of("0123456789.");
  if (end == 0 || end == std::string_view::npos) return {};
  std::string_view unit = text.substr(end);
  while (unit.starts_with(' ')) unit.remove_prefix(1);
  if (unit.empty() || unit.size() > 9) return {};
  constexpr std::string_view kLetters = "kmgtpe";
  const std::size_t at = kLetters.find(base::Lower(unit.front()));
  if (at == std::string_view::npos) return {};
  const std::string number(text.substr(0, end));
  const char upper = "KMGTPE"[at];
  return "did you mean " + number + (upper == 'K' ? 'k' : upper) + " or " + number + upper + "i?";
}

bool CheckDecodes(const input::Document& document, const schema::Kind& kind,
                  input::Diagnostics& out) {
  Value typed = document.root;
  std::optional<base::Arena> arena;
  if (kind.custom) {
    // Only the metadata of a custom resource has a Go type.
    const Value* metadata = typed.Find("metadata");
    if (metadata == nullptr) return true;
    typed = doc::WithEntry(arena.emplace(), Value::EmptyMap(), "metadata", *metadata);
  }
  const apiserver::DecodeCheck check = apiserver::CheckDecode(*kind.schema, typed);
  if (check.error.empty()) return true;
  base::Error error(base::ErrorCode::kInvalid, check.error);
  // The first of the findings is the one that the server names.
  if (!check.findings.errors.empty()) error.path = check.findings.errors.front().path;
  error.span = document.LocateField(error.path);
  error.hint = "the API server rejects the object before any policy sees it";
  if (check.error.starts_with("quantities must match")) {
    const auto path = doc::ParsePath(error.path);
    const Value* value = path.ok() ? doc::Lookup(document.root, *path) : nullptr;
    const std::string near = value == nullptr ? std::string() : NearQuantity(*value);
    if (!near.empty()) error.hint = near + " " + error.hint;
  }
  out.push_back({Severity::kError, error});
  return false;
}

// The first label or annotation that is no text.
std::string OddText(const Value& object) {
  for (const char* name : {"labels", "annotations"}) {
    const Value* map = doc::LookupKeys(object, {"metadata", name});
    if (map == nullptr || !map->is_map()) continue;
    for (const doc::MapEntry& entry : map->as_map()) {
      if (entry.value.is_string() || entry.value.is_null()) continue;
      const doc::Path path = {"metadata", name, std::string(entry.key.as_string())};
      return doc::RenderPath(path) + ": cannot unmarshal " + std::string(TypeName(entry.value)) +
             " into metadata." + name + " of type string";
    }
  }
  return {};
}

bool IsBooleanWord(const Value& key) {
  const std::string_view text = key.as_string();
  if (text.size() != 4 && text.size() != 5) return false;  // every key comes here
  return (text == "true" || text == "false") && (key.flags() & Value::kQuoted) == 0;
}

// Keys such as `y` and `on`, which YAML 1.1 reads as booleans, reach the server as "true".
void CheckKeys(const input::Document& document, input::Diagnostics& out) {
  std::vector<std::pair<Value, doc::Path>> pending;
  bool found = false;
  const auto scan = [&](auto&& self, const Value& value, int depth) -> void {
    constexpr int kMaxDepth = 512;
    if (found || depth > kMaxDepth) return;
    if (value.is_map()) {
      for (const doc::MapEntry& entry : value.as_map()) {
        if (IsBooleanWord(entry.key)) found = true;
        if (entry.value.is_map() || entry.value.is_list()) self(self, entry.value, depth + 1);
      }
    } else if (value.is_list()) {
      for (const Value& item : value.as_list()) {
        if (item.is_map() || item.is_list()) self(self, item, depth + 1);
      }
    }
  };
  scan(scan, document.root, 0);
  if (!found) return;
  pending.emplace_back(document.root, doc::Path());
  std::size_t shown = 0;
  while (!pending.empty() && shown < kMaxShown) {
    const auto [value, path] = std::move(pending.back());
    pending.pop_back();
    const auto add = [&](const Value& child, doc::PathStep step) {
      if (!child.is_map() && !child.is_list()) return;
      doc::Path place = path;
      place.push_back(std::move(step));
      pending.emplace_back(child, std::move(place));
    };
    if (value.is_list()) {
      for (std::size_t i = 0; i < value.size(); ++i) {
        add(value.as_list()[i], doc::PathStep(static_cast<std::int64_t>(i)));
      }
      continue;
    }
    for (const doc::MapEntry& entry : value.as_map()) {
      const std::string key(entry.key.as_string());
      add(entry.value, doc::PathStep(key));
      if (!IsBooleanWord(entry.key) || ++shown > kMaxShown) continue;
      doc::Path place = path;
      place.emplace_back(key);
      base::Error warning(
          base::ErrorCode::kInvalid,
          "a key that YAML reads as a boolean reaches the API server as \"" + key + "\"",
          doc::RenderPath(place));
      warning.span = document.Locate(place);
      warning.hint = "quote the key to keep it a string";
      out.push_back({Severity::kWarning, warning});
    }
  }
}

// A label that means nothing, or that says that the object is about to go.
void CheckTimeToLive(const input::Document& document, const provider::Clock* clock,
                     input::Diagnostics& out) {
  constexpr std::int64_t kNanoseconds = 1'000'000'000;
  const std::int64_t now = clock == nullptr ? 0 : clock->NowNanoseconds() / kNanoseconds;
  const auto ttl = policy::kyverno::ReadTimeToLive(document.root, now);
  if (!ttl || (ttl->error.empty() && (clock == nullptr || ttl->end > now))) return;
  const doc::Path path = {"metadata", "labels", std::string(policy::kyverno::kTtlLabel)};
  base::Error warning(base::ErrorCode::kInvalid, ttl->error, doc::RenderPath(path));
  if (ttl->error.empty()) {
    warning.message = "the object's TTL expired at " + go::FormatRfc3339({ttl->end, 0, 0}) +
                      ": Kyverno's cleanup controller would delete it immediately";
  } else {
    warning.hint = policy::kyverno::kTtlHint;
  }
  warning.span = document.Locate(path);
  out.push_back({Severity::kWarning, warning});
}

// Whether policies that are about objects of this kind mean those of versions that servers have, so
// that one of a version that is gone slips past them. Policies that name the old version are there
// to tell people that it is gone.
bool SlipsPastPolicies(const input::Document& document, const engine::Snapshot& snapshot) {
  const schema::TypeTable& types = *snapshot.types;
  const schema::GroupVersion old = schema::ParseApiVersion(document.api_version);
  const schema::Kind* now =
      types.FindKind(types.ClosestApiVersion(document.api_version, document.kind), document.kind);
  if (now == nullptr) return false;
  bool is_judged = false;
  const auto names = [](const std::vector<std::string>& list, std::string_view name) {
    return std::ranges::find(list, name) != list.end();
  };
  for (const engine::PolicySet::Member& member : snapshot.policies->families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      const policy::IndexEntry entry = member.set->index_entry(i);
      for (const match::Rule& rule : entry.rules) {
        if (names(rule.groups, old.group) && names(rule.versions, old.version)) return false;
        is_judged = is_judged || ((names(rule.groups, now->group) || names(rule.groups, "*")) &&
                                  std::ranges::any_of(rule.resources, [&](const auto& resource) {
                                    return resource.resource == now->plural;
                                  }));
      }
      for (const policy::IndexEntry::KindUse& use : entry.kinds) {
        if (use.kind != document.kind) continue;
        if (use.version != "*" && base::WildcardMatch(use.group, old.group) &&
            base::WildcardMatch(use.version, old.version)) {
          return false;
        }
        is_judged = true;
      }
    }
  }
  return is_judged;
}

// Whether objects of this shape hold a Pod or a template of Pods.
bool HoldsPods(const schema::Schema& schema, int depth) {
  constexpr int kMaxDepth = 4;  // spec.jobTemplate.spec.template.spec
  if (schema.type_name == "io.k8s.api.core.v1.PodSpec") return true;
  if (schema.kind != schema::NodeKind::kObject || depth > kMaxDepth) return false;
  return std::ranges::any_of(schema.fields(), [&](const schema::Field& field) {
    return field.schema != nullptr && HoldsPods(*field.schema, depth + 1);
  });
}

// The members on the way to containers that are required and not there. Of others the schema says
// so as well, and servers do not insist on all of them.
void FindMissing(const schema::Schema& schema, const Value& value, doc::Path& path,
                 std::vector<std::string>& out) {
  if (!value.is_map() || schema.kind != schema::NodeKind::kObject) return;
  for (const std::string_view name : {"containers", "jobTemplate", "spec", "template"}) {
    const schema::Field* field = schema.FindField(name);
    if (field == nullptr || field->schema == nullptr) continue;
    const Value* member = value.Find(name);
    const bool is_there =
        member != nullptr && !member->is_null() && !(member->is_list() && member->size() == 0);
    path.emplace_back(std::string(name));
    if (!is_there && field->required()) {
      out.push_back(doc::RenderPath(path));
    } else {
      // A `spec` that is not there is an empty one.
      FindMissing(*field->schema, is_there ? *member : Value::EmptyMap(), path, out);
    }
    path.pop_back();
  }
}

}  // namespace

ChangedObjectCheck CheckChangedObject(const Value& object, const schema::TypeTable& types) {
  ChangedObjectCheck out;
  if (!object.is_map()) return out;
  out.refusal = OddText(object);
  const schema::Kind* kind = types.FindKindOf(object);
  if (kind == nullptr || kind->custom || kind->schema == nullptr) return out;
  apiserver::DecodeCheck check = apiserver::CheckDecode(*kind->schema, object);
  if (out.refusal.empty()) out.refusal = std::move(check.error);
  out.dropped = std::move(check.unknown_fields);
  return out;
}

bool CheckObject(const input::Document& document, const engine::Snapshot& snapshot,
                 input::Diagnostics& out) {
  const schema::TypeTable& types = *snapshot.types;
  bool usable = true;
  const schema::Kind* kind = types.FindKind(document.api_version, document.kind);
  if (kind == nullptr) {
    if (auto problem = input::CheckType(document, types)) {
      usable = problem->severity != Severity::kError;
      // What can be evaluated is, so that its other mistakes are told, too.
      if (usable && SlipsPastPolicies(document, snapshot)) problem->severity = Severity::kError;
      out.push_back(*std::move(problem));
      if (!usable) return false;
    }
  }
  for (const char* field : {"labels", "annotations"}) {
    usable = CheckTextMap(document, {"metadata", field}, out) && usable;
  }
  if (document.api_version == "v1" && document.kind == "ConfigMap") {
    usable = CheckTextMap(document, {"data"}, out) && usable;
  }
  if (document.api_version == "v1" && document.kind == "Secret") {
    usable = CheckTextMap(document, {"stringData"}, out) && usable;
  }
  CheckKeys(document, out);
  if (usable) CheckTimeToLive(document, snapshot.providers.clock, out);
  if (usable && kind != nullptr && kind->schema != nullptr && !input::IsEncrypted(document.root)) {
    usable = CheckDecodes(document, *kind, out);
  }
  return usable;
}

void CheckPodMembers(const input::Document& document, const schema::TypeTable& types,
                     input::Diagnostics& out) {
  const schema::Kind* kind = types.FindKindOf(document.root);
  if (kind == nullptr || kind->custom || kind->schema == nullptr) return;
  if (!HoldsPods(*kind->schema, 0)) return;
  std::vector<std::string> missing;
  doc::Path path;
  FindMissing(*kind->schema, document.root, path, missing);
  if (missing.empty()) return;
  constexpr std::size_t kMost = 3;
  const std::string text = base::JoinSome(missing, kMost);
  base::Error warning(base::ErrorCode::kRequired,
                      text + (missing.size() == 1 ? " is required" : " are required"));
  warning.span = document.LocateField(missing.front());
  warning.hint = "the API server rejects the object regardless of policies";
  out.push_back({Severity::kWarning, std::move(warning)});
}

void CheckPayload(const input::Document& document, policy::DocumentForm form,
                  input::Diagnostics& out) {
  if (form == policy::DocumentForm::kAny) return;
  const auto mode =
      form == policy::DocumentForm::kHttpRequest ? cel::AuthzMode::kHttp : cel::AuthzMode::kEnvoy;
  const doc::FieldFindings found = cel::CheckAuthzRequest(mode, document.root);
  for (std::size_t i = 0; i < found.unknown.size() && i < kMaxShown; ++i) {
    base::Error error(base::ErrorCode::kUnknownField,
                      "unknown field \"" + found.unknown[i] + "\": no policy sees it",
                      found.unknown[i]);
    if (!found.hints[i].empty()) error.hint = "did you mean \"" + found.hints[i] + "\"?";
    error.span = document.LocateField(found.unknown[i]);
    out.push_back({Severity::kError, std::move(error)});
  }
}

}  // namespace portcullis::world
