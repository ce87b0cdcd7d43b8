#include "policy/kyverno/classic/author_notes.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "base/text.h"
#include "doc/accessors.h"
#include "jmespath/jmespath.h"
#include "model/field_names.h"
#include "policy/kyverno/classic/match.h"
#include "policy/kyverno/classic/policy_checks.h"
#include "variables/template.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

std::string Suggestion(std::string_view name) {
  return name.empty() ? std::string() : "did you mean " + std::string(name) + "?";
}

// ---- kinds --------------------------------------------------------------------------------------

// Nothing is known of groups such as `serving.knative.dev`, unless their definitions are there.
bool IsUnknownGroup(std::string_view group, const schema::TypeTable& types) {
  if (group.find('.') == std::string_view::npos) return false;
  const std::vector<const schema::Kind*> kinds = types.All();
  return std::ranges::none_of(
      kinds, [&](const schema::Kind* kind) { return base::WildcardMatch(group, kind->group); });
}

std::optional<LoadReport::Note> NoteOfKind(std::string_view text, const schema::TypeTable& types) {
  const KindPattern pattern = KindPattern::Parse(text);
  if (text.find("{{") != std::string_view::npos || base::HasWildcard(pattern.kind) ||
      FindKind(pattern, types) != FoundKind::kNothing || IsUnknownGroup(pattern.group, types)) {
    return std::nullopt;
  }
  LoadReport::Note note;
  note.error =
      base::Error(base::ErrorCode::kNotFound, "no kind \"" + std::string(text) + "\" is known");
  const bool any_group = pattern.group == "*";
  const std::string version =
      any_group ? std::string()
                : pattern.group + (pattern.group.empty() ? "" : "/") + pattern.version;
  const auto full = [&](std::string_view kind) {
    return types.ClosestApiVersion(version, kind) + "/" + std::string(kind);
  };
  const std::vector<const schema::Kind*> same = types.KindsNamed(pattern.kind);
  // `Scale` is what requests to a part of other objects hold.
  if (std::ranges::any_of(same, [](const schema::Kind* kind) { return kind->plural.empty(); })) {
    return std::nullopt;
  }
  if (!same.empty()) {
    if (!pattern.subresource.empty()) {
      note.error.message = pattern.kind + " has no subresource \"" + pattern.subresource + "\"";
      return note;
    }
    // Versions that are gone stand beside those that took their place: no mistake for sure.
    note.error.hint = Suggestion(full(pattern.kind));
    return note;
  }
  // `apps/Deployment` reads as the part `Deployment` of a kind `apps`.
  if (!types.KindsNamed(pattern.subresource).empty()) {
    note.error.hint = Suggestion(full(pattern.subresource));
    note.is_sure = true;
    return note;
  }
  // A plural, a short name, or other letter cases.
  const schema::Kind* named = types.FindByName(pattern.kind);
  const std::string_view near = named != nullptr ? named->kind : types.ClosestKind(pattern.kind);
  // It may be the kind of a definition that was not given, such as VerticalPodAutoscaler, or one
  // that older servers have.
  constexpr std::size_t kTypos = 2;
  if (near.empty() ||
      (named == nullptr && base::EditDistance(pattern.kind, near, kTypos) > kTypos)) {
    return std::nullopt;
  }
  note.error.hint = Suggestion(any_group ? std::string(near) : full(near));
  if (named == nullptr) note.error.hint += " If it is a custom kind, name its group or pass --crd.";
  // Short words resemble each other by chance: Release is a kind of its own, and no misspelt Lease.
  // So is App, though it is a short name of Application.
  const std::size_t letters = std::min(pattern.kind.size(), near.size());
  note.is_sure = named != nullptr ? !named->custom || pattern.kind.size() >= near.size()
                                  : 3 * base::EditDistance(pattern.kind, near, kTypos) <= letters;
  if (!note.is_sure) note.error.hint += " If it is a custom kind, pass its CRD with --crd";
  return note;
}

// `PodExecOptions` is what a request for `Pod/exec` holds. No filter matches by that name.
std::optional<LoadReport::Note> NoteOfRequestBody(std::string_view text,
                                                  const schema::TypeTable& types) {
  const KindPattern pattern = KindPattern::Parse(text);
  if (FindKind(pattern, types) != FoundKind::kNothing) return std::nullopt;
  std::vector<std::string> meant;
  for (const schema::Kind* kind : types.All()) {
    for (const schema::Subresource& part : kind->subresources()) {
      std::string name = std::string(kind->kind) + "/" + std::string(part.name);
      if (part.kind == pattern.kind && part.kind != kind->kind &&
          base::WildcardMatch(pattern.group, part.group) && std::ranges::count(meant, name) == 0)
        meant.push_back(std::move(name));
    }
  }
  // Not `Scale`, which several kinds have.
  if (meant.size() != 1) return std::nullopt;
  LoadReport::Note note;
  note.error = base::Error(
      base::ErrorCode::kNotFound,
      "\"" + std::string(text) + "\" is the body of a subresource, and matches nothing");
  note.error.hint = "write `kinds: [" + meant.front() + "]`";
  note.is_sure = pattern.group == "*";
  return note;
}

// ---- expressions --------------------------------------------------------------------------------

// Members whose texts are no expressions of Kyverno.
bool IsForeign(std::string_view member) {
  constexpr std::string_view kForeign[] = {"match",
                                           "exclude",
                                           "pattern",
                                           model::field::kAnyPattern,
                                           "cel",
                                           "data",
                                           "podSecurity",
                                           "keys",
                                           "assert",
                                           model::field::kMerge,
                                           "celPreconditions"};
  return std::ranges::find(kForeign, member) != std::end(kForeign);
}

class AuthorNotes {
 public:
  // `is_stored`: the document has the defaults of its CRD, which its author did not write.
  AuthorNotes(const schema::TypeTable& types, base::Arena& arena,
              std::vector<LoadReport::Note>& notes, bool is_stored)
      : types_(types), arena_(arena), notes_(notes), is_stored_(is_stored) {}

  // `match`, `exclude` and the expressions of a rule, an exception or a clean-up policy.
  void Part(const Value& part, const std::string& path) {
    for (const char* name : {"match", "exclude"}) {
      if (const Value* block = doc::Member(part, name)) Block(*block, Child(path, name));
    }
    Holes(part, path);
    defined_ = {"request", "element", "target"};
    CollectNames(part);
    Walk(part, path);
  }

  void Rule(const model::Rule& rule, const std::string& path) {
    const auto at = [&](const model::Field& field) { return path + "." + field.path; };
    Part(rule.written, path);
    for (const model::Field& target : rule.targets) Object(target.value, at(target));
    Object(rule.generate.value, at(rule.generate));
    Kinds(doc::Items(rule.generate.clone_list.value, "kinds"),
          at(rule.generate.clone_list) + ".kinds");
    if (!is_stored_ && rule.validate.cel &&
        doc::BoolAt(rule.validate.value, "allowExistingViolations")) {
      Say(path + ".validate.allowExistingViolations",
          "allowExistingViolations has no effect on validate.cel rules",
          "compare with oldObject in the expression");
    }
    if (rule.validate.assertion) {
      Say(at(rule.validate.assertion), "Kyverno no longer evaluates `assert`: it checks nothing",
          "write a pattern, or a ValidatingPolicy; a cluster rejects a new rule with no other "
          "check");
    }
    if (const model::Field& empty = rule.switched_off_by) {
      Say(at(empty), "`" + empty.name() + "` is empty, which switches the rule off",
          "fill in the field, or remove it");
    }
    if (rule.validate) ImagesOfDeletions(rule, path);
    for (const model::ImageCheck& entry : rule.images) UnsignedAttestations(entry.value, at(entry));
  }

  // Warns of the variables that do not compile in the conditions of an exception or a cleanup
  // policy. Unlike a rule, such a document loads, and `any` may never reach the broken condition.
  void BrokenConditions(const Value& spec) {
    const variables::Template whole = variables::Template::Compile(spec, {}, arena_);
    for (const variables::Hole& hole : whole.holes()) {
      if (hole.error.empty() || !hole.path.starts_with("/conditions/")) continue;
      Say(Child("spec", FieldPath(spec, hole.path)), "invalid JMESPath expression: " + hole.error,
          {});
    }
  }

 private:
  void Say(std::string path, std::string text, std::string hint, bool is_sure = false) {
    LoadReport::Note note;
    note.error = base::Error(base::ErrorCode::kInvalid, std::move(text), std::move(path));
    note.error.hint = std::move(hint);
    note.is_sure = is_sure;
    notes_.push_back(std::move(note));
  }

  // An attestation takes its signers from its entry if it names none, also from the deprecated
  // fields `key` and `issuer`.
  void UnsignedAttestations(const Value& entry, const std::string& path) {
    if (!doc::Items(entry, "attestors").empty() || !entry.StringAt("key").empty() ||
        !entry.StringAt("issuer").empty())
      return;
    const auto attestations = doc::Items(entry, "attestations");
    for (std::size_t i = 0; i < attestations.size(); ++i) {
      if (!doc::Items(attestations[i], "attestors").empty()) continue;
      Say(Index(Child(path, "attestations"), i),
          "neither this attestation nor its entry has attestors, so every image fails",
          "name the signers in `attestors`");
    }
  }

  // A deletion has no `images`. That surprises the author of a rule that names DELETE, and the
  // author of a `deny` that meets deletions by default and fails without `images`.
  void ImagesOfDeletions(const model::Rule& rule, const std::string& path) {
    bool names_delete = false;
    bool names_nothing = false;
    const auto block = classic::Block::Compile(BlockOf(rule.written, "match"));
    for (const Filter& filter : block.filters()) {
      names_delete =
          names_delete || std::ranges::count(filter.operations, match::Operation::kDelete) != 0;
      names_nothing = names_nothing || filter.operations.empty();
    }
    if (!names_delete && !(names_nothing && rule.validate.deny)) return;
    const variables::Template whole = variables::Template::Compile(rule.written, {}, arena_);
    const variables::Hole* reader = nullptr;
    for (const variables::Hole& hole : whole.holes()) {
      if (hole.expression == nullptr || hole.path.ends_with("/message")) continue;
      if (hole.expression->Reads("request", "operation")) return;  // the author has seen to it
      const auto names = hole.expression->root_members();
      if (reader != nullptr || std::ranges::count(names, "images") == 0) continue;
      jmespath::Host host;
      if (names_delete ||
          (names.size() == 1 && !hole.expression->Evaluate(Value::EmptyMap(), host, arena_).ok()))
        reader = &hole;
    }
    if (reader == nullptr) return;
    Say(Child(path, FieldPath(rule.written, reader->path)),
        "`images` is missing in a DELETE request, which this rule matches",
        names_delete ? "read the images from request.oldObject"
                     : "add `operations: [CREATE, UPDATE]` to the match, so that an object that "
                       "violates the rule can be deleted");
  }

  void Block(const Value& block, const std::string& path) {
    const auto filter = [&](const Value& one, const std::string& at) {
      const std::span<const Value> kinds = KindsOf(one);
      Kinds(kinds, at + ".resources.kinds");
      for (std::size_t i = 0; i < kinds.size(); ++i) {
        auto note = NoteOfRequestBody(kinds[i].is_string() ? kinds[i].as_string() : "", types_);
        if (!note) continue;
        note->error.path = Index(at + ".resources.kinds", i);
        // Beside other kinds, a server only warns.
        note->is_sure = note->is_sure && kinds.size() == 1;
        notes_.push_back(*std::move(note));
      }
    };
    filter(block, path);
    for (const char* form : {"any", "all"}) {
      const std::span<const Value> filters = doc::Items(block, form);
      for (std::size_t i = 0; i < filters.size(); ++i) {
        filter(filters[i], Index(Child(path, form), i));
      }
    }
  }

  void Kinds(std::span<const Value> kinds, const std::string& path) {
    for (std::size_t i = 0; i < kinds.size(); ++i) {
      if (kinds[i].is_string()) Kind(kinds[i].as_string(), Index(path, i));
    }
  }

  void Kind(std::string_view text, std::string path) {
    std::optional<LoadReport::Note> note = NoteOfKind(text, types_);
    if (!note) return;
    note->error.path = std::move(path);
    notes_.push_back(*std::move(note));
  }

  // An object that a rule writes, by apiVersion and kind.
  void Object(const Value& object, const std::string& path) {
    const std::string_view kind = object.StringAt("kind");
    std::string text(object.StringAt("apiVersion"));
    if (kind.empty()) return;
    if (!text.empty()) text += '/';
    Kind(text.append(kind), path + ".kind");
  }

  // What stands in braces, and braces that are no pair.
  void Holes(const Value& part, const std::string& path) {
    const variables::Template whole = variables::Template::Compile(part, {}, arena_);
    for (const std::string& place : whole.unterminated()) {
      Say(Child(path, FieldPath(part, place)), "`{{` is not closed: it is treated as literal text",
          "a variable ends with `}}`", true);
    }
    for (const variables::Hole& hole : whole.holes()) {
      std::string compact = hole.text;
      std::erase(compact, ' ');
      constexpr std::string_view kIndex = "[{{elementIndex";
      if (const std::size_t at = compact.find(kIndex);
          at != std::string::npos && base::IsDigit(compact[at + kIndex.size()])) {
        Say(Child(path, FieldPath(part, hole.path)),
            "not portable: Kyverno rejects a numbered elementIndex as an index inside a variable",
            "refer to the outer item as element0, element1, ...");
      }
      if (hole.expression != nullptr) {
        Functions(*hole.expression, Child(path, FieldPath(part, hole.path)));
      }
    }
  }

  void Functions(const jmespath::Expression& expression, const std::string& path) {
    for (const std::string& name : expression.unknown_functions()) {
      const std::string_view near = jmespath::ClosestFunction(name);
      Say(path, "there is no function " + name + "()",
          near.empty() ? "`portcullis jp function` lists them"
                       : Suggestion(std::string(near) + "()"),
          !near.empty());
    }
    // Not an error, because the policy must still load: its other rules work.
    for (const std::string& text : expression.wrong_calls())
      Say(path, text, "the call always fails; `portcullis jp function` shows the parameters");
  }

  void CollectNames(const Value& value) {
    if (value.is_list()) {
      for (const Value& item : value.as_list()) CollectNames(item);
    }
    if (!value.is_map()) return;
    for (const Value& entry : doc::Items(value, "context")) {
      if (entry.is_map()) defined_.emplace_back(entry.StringAt("name"));
    }
    for (const doc::MapEntry& entry : value.as_map()) {
      if (!IsForeign(entry.key.as_string())) CollectNames(entry.value);
    }
  }

  // Readers bound how deep documents are.
  void Walk(const Value& value, const std::string& path) {
    if (value.is_list()) {
      for (std::size_t i = 0; i < value.size(); ++i) Walk(value.as_list()[i], Index(path, i));
    }
    if (!value.is_map()) return;
    const bool is_condition = value.Find("key") != nullptr && value.Find("operator") != nullptr;
    if (is_condition) OperationValues(value, path);
    for (const doc::MapEntry& entry : value.as_map()) {
      const std::string_view name = entry.key.as_string();
      if (IsForeign(name)) continue;
      const std::string at = Child(path, name);
      if (!entry.value.is_string()) {
        Walk(entry.value, at);
      } else if (is_condition && (name == "key" || name == "value")) {
        Compared(entry.value.as_string(), at);
      } else if (name == "jmesPath" || name == "list") {
        const auto expression = jmespath::Expression::Parse(entry.value.as_string());
        if (expression.ok()) Functions(*expression, at);
        const bool has_variable = entry.value.as_string().find("{{") != std::string_view::npos;
        // Variables are substituted in `jmesPath`, but not in `list`.
        if (!expression.ok() && name == "list" && path.ends_with(']') &&
            path.substr(0, path.rfind('[')).ends_with(model::field::kForeach)) {
          Say(at, "invalid JMESPath expression: the rule fails on every request",
              has_variable ? "write the list without {{ }}" : expression.error().message);
        }
      }
    }
  }

  // Kyverno checks only the bare `{{request.operation}}`, and not in every kind of condition.
  void OperationValues(const Value& condition, const std::string& path) {
    std::string key(condition.StringAt("key"));
    std::erase(key, ' ');
    const Value* value = doc::Member(condition, "value");
    const bool has_default = key.starts_with("{{request.operation||'") && key.ends_with("'}}");
    if (value == nullptr || (key != "{{request.operation}}" && !has_default)) return;
    if (value->is_number() ||
        std::ranges::any_of(doc::Items(condition, "value"), &Value::is_number)) {
      Say(Child(path, "value"), "request.operation is never a number",
          "compare it with CREATE, UPDATE, DELETE or CONNECT", true);
    }
  }

  // A text of a condition that is an expression, but for its braces.
  void Compared(std::string_view text, const std::string& path) {
    if (text.find("{{") != std::string_view::npos) return;
    const std::size_t start = text.find_first_not_of("{ ");
    const std::size_t end = text.find_last_not_of("} ");
    if (start == std::string_view::npos || end == std::string_view::npos || end < start) return;
    const std::string bare(text.substr(start, end - start + 1));
    if (bare.find('.') == std::string::npos) return;
    const auto expression = jmespath::Expression::Parse(bare);
    if (!expression.ok()) return;
    const bool is_variable =
        std::ranges::any_of(expression->root_members(), [&](const std::string& name) {
          return std::ranges::find(defined_, name) != defined_.end();
        });
    if (!is_variable) return;
    Say(path, "\"" + std::string(text) + "\" is compared as a literal string",
        "for its value write \"{{ " + bare + " }}\"");
  }

  const schema::TypeTable& types_;
  base::Arena& arena_;
  std::vector<LoadReport::Note>& notes_;
  bool is_stored_;
  std::vector<std::string> defined_;  // variables
};

}  // namespace

void AddAuthorNotes(const SourceDocument& document, base::Arena& arena,
                    std::vector<LoadReport::Note>& notes) {
  const Value* spec = doc::Member(document.value, "spec");
  if (spec == nullptr) return;
  AuthorNotes author(document.types == nullptr ? schema::TypeTable::Builtin() : *document.types,
                     arena, notes, doc::LookupKeys(document.value, {"metadata", "uid"}) != nullptr);
  const std::vector<model::Rule> rules = model::DecodePolicy(*spec).rules;
  if (rules.empty()) {
    author.Part(*spec, "spec");
    author.BrokenConditions(*spec);
  }
  for (std::size_t i = 0; i < rules.size(); ++i) author.Rule(rules[i], Index("spec.rules", i));
}

}  // namespace portcullis::policy::kyverno::classic
