#include "mistakes/policy_mistakes.h"

#include <algorithm>
#include <cstring>
#include <functional>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "analysis/analysis.h"
#include "autogen/classic.h"
#include "autogen/failing_patches.h"
#include "base/join.h"
#include "base/strings.h"
#include "base/text.h"
#include "cel/syntax/access.h"
#include "cel/syntax/parser.h"
#include "doc/accessors.h"
#include "go/text.h"
#include "guide/cel_mistakes.h"
#include "guide/cel_trees.h"
#include "guide/untyped_items.h"
#include "guide/variable_help.h"
#include "json/json.h"
#include "match/match_resources.h"
#include "mistakes/background_rules.h"
#include "mistakes/cron_weekday.h"
#include "mistakes/debug_containers.h"
#include "mistakes/look_up_arguments.h"
#include "mistakes/matched_objects.h"
#include "mistakes/null_objects.h"
#include "mistakes/replaced_false.h"
#include "mistakes/undefined_names.h"
#include "model/cel_spec.h"
#include "model/expressions.h"
#include "model/field_names.h"
#include "pattern/anchor.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/classic/match.h"
#include "schema/kubernetes_version.h"
#include "schema/names.h"
#include "variables/template.h"
#include "world/hints/policy_notes.h"
#include "world/policy_reads.h"
#include "world/policy_sources.h"
#include "yaml/yaml.h"

namespace portcullis::mistakes {
namespace {

using doc::Value;
using guide::KnownVariables;
using guide::Members;
using match::Operation;

// A string value of a policy, with its path.
struct PolicyText {
  doc::Path path;
  std::string_view text;
  std::optional<model::Role> role;  // set if the text is a CEL expression

  std::string_view name() const { return path.back().key; }
  bool IsBelow(std::string_view member) const {
    return std::ranges::any_of(path, [&](const doc::PathStep& step) { return step.key == member; });
  }
  bool is_cel() const { return role.has_value(); }
};

doc::Path Extended(doc::Path path, std::initializer_list<doc::PathStep> steps) {
  path.insert(path.end(), steps);
  return path;
}

// Appends each string below `value`. The YAML and JSON readers limit the depth of the recursion.
void AddTexts(const Value& value, const doc::Path& path, std::vector<PolicyText>& out) {
  if (value.is_string()) out.push_back({path, value.as_string(), model::RoleAt(path)});
  for (std::size_t i = 0; value.is_list() && i < value.size(); ++i)
    AddTexts(value.as_list()[i], Extended(path, {static_cast<std::int64_t>(i)}), out);
  if (!value.is_map()) return;
  for (const doc::MapEntry& entry : value.as_map()) {
    if (entry.key.is_string())
      AddTexts(entry.value, Extended(path, {std::string(entry.key.as_string())}), out);
  }
}

// The expressions of a policy, or of a `validate.cel` rule.
struct CelPart {
  std::vector<PolicyText> texts;
  Members object;
  // One bit for each operation in which reading a null object is a mistake.
  std::uint8_t operations = 0;
  bool has_native_conditions = false;
  bool merges_atomics = false;
};

class MistakeFinder {
 public:
  MistakeFinder(const input::Document& document, const schema::TypeTable& types)
      : document_(document), types_(types) {}

  void CelPolicy(const Value& spec, const policy::PolicyKind& kind) {
    CelPart part{.texts = TextsAt({"spec"}), .object = {}};
    const model::CelSpec decoded(spec);
    if (decoded.constraints() && IsAboutRequests(document_.root)) {
      part.object = ObjectOfConstraints(spec, types_);
      for (const match::Rule& rule :
           match::MatchResources::FromValue(decoded.constraints().written()).rules)
        part.operations |= rule.operations;
      // Only validating policies get a null `object` on DELETE. The other kinds are not evaluated
      // then, or get the deleted object.
      if (kind.verb != policy::Verb::kValidate) part.operations &= BitOf(Operation::kCreate);
    }
    part.has_native_conditions = kind.family == policy::Family::kNative;
    part.merges_atomics = decoded.replaces_atomics();
    Expressions(part);
    if (const auto gap = FindUnseenDebugContainers(document_.root))
      Add({"spec", std::string(model::field::kMatchConstraints),
           std::string(model::field::kResourceRules)},
          gap->message, gap->hint);
    if (kind.family != policy::Family::kKyvernoCel) {
      for (const auto& patch : autogen::FindFailingPatches(spec, schema::TargetKubernetes()))
        Add(TextsAt(patch.path).front(), {{patch.problem, patch.hint, patch.position}});
      return;
    }
    ClassicAnnotation(spec);
    if (kind.verb == policy::Verb::kValidate && !decoded.audit_annotations().empty() &&
        decoded.declared_mode() == model::Mode::kJson) {
      Add({"spec", std::string(model::field::kAuditAnnotations)},
          "in JSON mode, these are neither compiled nor evaluated", "remove them");
    }
    const KnownVariables variables = VariablesOf(part);
    for (const PolicyText& text : part.texts) {
      if (!text.is_cel()) continue;
      if (kind.namespaced) ClusterLookUps(text);
      Add(text, MisplacedStrings(text.text, variables, kind.namespaced));
    }
  }

  void ClassicPolicy() {
    const autogen::ComputedRules computed = autogen::ClassicRules(document_.root, arena_);
    for (const std::string& warning : computed.warnings) Add({}, warning, {});
    // A cleanup policy has its `context` and its conditions in `spec` itself.
    if (computed.rules.empty()) Variables({"spec"});
    for (const autogen::ComputedRule& rule : computed.rules) {
      if (rule.generated) continue;
      const doc::Path path = {"spec", "rules", static_cast<std::int64_t>(rule.source)};
      Variables(path);
      const std::vector<PolicyText> texts = TextsAt(path);
      const bool is_moved = std::ranges::any_of(computed.rules, [&](const auto& other) {
        return other.generated && other.source == rule.source;
      });
      const bool has_targets = rule.decoded.type == model::RuleType::kMutateExisting;
      const bool has_cel = static_cast<bool>(rule.decoded.validate.cel);
      if (has_cel) CelRule(rule.rule, texts);
      for (const PolicyText& text : texts) {
        if (is_moved) MovedName(text, has_cel);
        CurrentValue(text);
        if (text.name() == model::field::kJsonPatch)
          ClassicPatch(text, has_targets ? Members() : ObjectOfRule(rule.rule, types_));
      }
    }
  }

  // Warns of lookups of a resource that no API server has, such as `ConfigMap` for `configmaps`.
  void UnknownLookUps() {
    world::RuleChecker checker(types_);
    std::int64_t number = 0;
    for (const analysis::Rule& rule : analysis::RulesOf(document_.root)) {
      const doc::Path path =
          rule.name.empty() ? doc::Path{"spec"} : doc::Path{"spec", "rules", number++};
      for (const world::ResourceRead& read : world::ResourcesOf(rule)) {
        if (read.resource.empty() || !analysis::IsKnown(read.group + read.resource)) continue;
        policy::IndexEntry entry;
        match::Rule& wanted = entry.rules.emplace_back();
        wanted.groups = {read.group};
        wanted.resources.emplace_back().resource = read.resource;
        std::vector<world::RuleChecker::Finding> found = checker.Check(entry);
        if (found.empty() && !schema::IsDns1123Label(read.resource))
          found.push_back(
              {"no resource \"" + read.resource + "\"", "write its plural in lower case"});
        for (world::RuleChecker::Finding& one : found)
          Add(path, "a lookup can never succeed: there is " + one.text, std::move(one.hint));
      }
    }
  }

  void CronWeekdays() {
    std::int64_t number = 0;
    for (const analysis::Rule& rule : analysis::RulesOf(document_.root)) {
      const doc::Path path =
          rule.name.empty() ? doc::Path{"spec"} : doc::Path{"spec", "rules", number++};
      if (!MaySplitSchedule(rule)) continue;
      for (const PolicyText& text : TextsAt(path)) {
        if (text.is_cel() ? CelReadsFifthItem(text.text)
                          : VariableReadsFifthItem(text.text) ||
                                (text.name() == "jmesPath" && JmesPathReadsFifthItem(text.text)))
          Add(text.path, "this seems to read the weekday of a cron schedule, which is always `*`",
              HintForWeekday(text.is_cel()));
      }
    }
  }

  std::vector<base::Error> Take() { return std::move(found_); }

 private:
  std::vector<PolicyText> TextsAt(const doc::Path& path) const {
    std::vector<PolicyText> out;
    if (const Value* value = doc::Lookup(document_.root, path)) AddTexts(*value, path, out);
    return out;
  }

  void Add(const doc::Path& path, std::string text, base::Hint hint) {
    base::Error error(base::ErrorCode::kInvalid, std::move(text), doc::RenderPath(path));
    base::SetHint(error, std::move(hint));
    error.span = world::LocateError(document_, error);
    found_.push_back(std::move(error));
  }

  void Add(const PolicyText& at, const std::vector<guide::Mistake>& mistakes) {
    for (const guide::Mistake& mistake : mistakes) {
      cel::Issues issues;
      issues.Add(mistake.position, mistake.text);
      Add(at.path, issues.Render(at.text), mistake.hint);
    }
  }

  // Returns the string field `name` of the map that contains `text`.
  std::string_view Beside(const PolicyText& text, std::string_view name) const {
    const doc::PathView parent(text.path.data(), text.path.size() - 1);
    return doc::ValueAt(document_.root, parent).StringAt(name);
  }

  variables::Template Compiled(std::string_view text) {
    return variables::Template::Compile(Value::String(text), {}, arena_);
  }

  // ---- CEL --------------------------------------------------------------------------------------

  static bool IsVariable(const PolicyText& text) { return text.role == model::Role::kVariable; }
  static bool IsCondition(const PolicyText& text) {
    return text.role == model::Role::kMatchCondition;
  }

  KnownVariables VariablesOf(const CelPart& part) const {
    KnownVariables variables = {{"object", part.object},
                                {"oldObject", part.object},
                                {"request.object", part.object},
                                {"request.oldObject", part.object}};
    for (const PolicyText& text : part.texts) {
      if (!IsVariable(text)) continue;
      Members value;
      guide::UnknownMembersOfCel(text.text, variables, &value);
      variables["variables." + std::string(Beside(text, "name"))] = value;
    }
    return variables;
  }

  void Expressions(const CelPart& part) {
    const KnownVariables variables = VariablesOf(part);
    for (const PolicyText& text : part.texts) {
      if (text.name() == "message") Message(text);
      if (!text.is_cel()) continue;
      Add(text, guide::QuantitiesAsText(text.text, variables));
      Add(text, guide::UnescapedPatchPaths(text.text, variables));
      if (text.role == model::Role::kApplyConfiguration) {
        if (!part.merges_atomics)
          Add(text, guide::AtomicFields(text.text, variables, !part.has_native_conditions));
        Add(text, guide::UntypedListItems(text.text, &part.object, part.merges_atomics));
      }
      if (text.role == model::Role::kMessage) MessageExpression(text);
      if (part.has_native_conditions && IsCondition(text)) NamespaceInCondition(text);
    }
    NullObject(part, Operation::kCreate, "oldObject");
    NullObject(part, Operation::kDelete, "object");
  }

  // Returns the text of each `{{ }}` variable (a hole) in `text` that has a valid expression.
  std::vector<std::string> HolesOf(std::string_view text) {
    const variables::Template compiled = Compiled(text);
    std::vector<std::string> out;
    for (const variables::Hole& hole : compiled.holes()) {
      if (hole.expression != nullptr) out.push_back(hole.text);
    }
    return out;
  }

  static constexpr std::string_view kBraces =
      "`{{ }}` is printed as it is in a CEL policy's message";

  void Message(const PolicyText& text) {
    const std::vector<std::string> holes = HolesOf(text.text);
    if (holes.empty() || !Beside(text, model::field::kMessageExpression).empty()) return;
    const std::string meant =
        guide::MessageExpressionFor(text.text, holes, Beside(text, "expression"));
    Add(text.path, std::string(kBraces),
        "write `messageExpression: " + json::ToString(Value::String(meant)) + "`");
  }

  void MessageExpression(const PolicyText& text) {
    cel::Ast ast;
    if (!cel::ParseWithAllMacros(text.text, ast)) return;
    for (cel::ExprId id = 1; id < ast.size(); ++id) {
      const std::string_view constant = cel::TextOfNode(ast, id).value_or("");
      const std::vector<std::string> holes = HolesOf(constant);
      if (holes.empty()) continue;
      const std::string meant =
          guide::MessageExpressionFor(constant, holes, Beside(text, "expression"));
      Add(text, {{std::string(kBraces), "write " + base::Edit(guide::Corrected(ast, id, meant)),
                  ast.node(id).position}});
    }
  }

  void NamespaceInCondition(const PolicyText& text) {
    cel::Ast ast;
    if (!cel::ParseWithAllMacros(text.text, ast)) return;
    const cel::ExprId id = cel::FindPath(ast, "namespaceObject");
    if (id == cel::kNoExpr) return;
    const cel::ExprId name = cel::FindPath(ast, "namespaceObject.metadata.name");
    Add(text, {{"`namespaceObject` is always null in a match condition",
                name != cel::kNoExpr
                    ? "write " + base::Edit(guide::Corrected(ast, name, "request.namespace"))
                    : "replace it with a namespaceSelector, or move it into each validation: " +
                          base::Edit("!(" + guide::OneLineOf(ast, ast.root) + ") || (VALIDATION)"),
                ast.node(id).position}});
  }

  // Warns if an expression reads a field of the variable `absent`, which is null on `operation`.
  void NullObject(const CelPart& part, Operation operation, std::string_view absent) {
    if ((part.operations & BitOf(operation)) == 0) return;
    const std::string name(match::OperationName(operation));
    NullObjectReads reads(name, absent);
    for (const PolicyText& text : part.texts) {
      if (IsVariable(text)) reads.Declare(Beside(text, "name"), text.text);
    }
    for (const PolicyText& text : part.texts) {
      if (IsCondition(text) && reads.MayExclude(text.text)) return;
    }
    std::vector<std::string_view> others;
    for (const Operation other : {Operation::kCreate, Operation::kUpdate, Operation::kDelete}) {
      if (other != operation && (part.operations & BitOf(other)) != 0)
        others.push_back(match::OperationName(other));
    }
    if (others.empty()) others.emplace_back("UPDATE");
    for (const PolicyText& text : part.texts) {
      // Skip variables, which fail only where they are read, and messages, which are evaluated only
      // after their validation has failed.
      if (!text.is_cel() || IsVariable(text) || text.role == model::Role::kMessage) continue;
      const std::optional<std::uint32_t> position = reads.Find(text.text);
      cel::Ast ast;
      if (!position || !cel::ParseWithAllMacros(text.text, ast)) continue;
      base::Hint hint = "match only `operations: [" + base::Join(others) + "]`";
      if (text.role == model::Role::kValidation) {
        const NullObjectReads::Guarded guarded = reads.Guard(ast);
        hint = (guarded.is_whole ? hint + ", or " : "") + "write " + base::Edit(guarded.source);
      }
      // Report only the first expression, because matching fewer operations repairs the others too.
      return Add(text, {{"the policy matches " + name + ", where `" + std::string(absent) +
                             "` is null and this expression fails",
                         hint, *position}});
    }
  }

  void ClassicAnnotation(const Value& spec) {
    const doc::Path path = {"metadata", "annotations",
                            "pod-policies.kyverno.io/autogen-controllers"};
    const Value* written = doc::Lookup(document_.root, path);
    if (written == nullptr || !written->is_string() ||
        model::CelSpec(spec).configures_pod_controllers())
      return;
    const std::string names = "," + std::string(written->as_string()) + ",";
    std::vector<std::string> named;
    bool has_others = false;
    for (const autogen::Variant& variant : autogen::Generate(document_.root, arena_).variants) {
      for (const autogen::Target& target : variant.targets) {
        if (!names.contains("," + target.kind + ",")) {
          has_others = true;
        } else {
          named.push_back(target.resource);
        }
      }
    }
    if (!has_others || names == ",all,") return;
    Add(path, "only classic policies read this annotation: this one applies to all Pod controllers",
        "in spec, write `autogen: {podControllers: {controllers: [" + base::Join(named) + "]}}`");
  }

  // Warns if a namespaced policy lists cluster-scoped objects, as in `resource.List('v1',
  // 'namespaces')`.
  void ClusterLookUps(const PolicyText& text) {
    cel::Ast ast;
    if (!cel::ParseWithAllMacros(text.text, ast)) return;
    for (cel::ExprId id = 1; id < ast.size(); ++id) {
      const cel::Expr& call = ast.node(id);
      if (call.kind != cel::ExprKind::kCall || call.count < 2 || call.target == cel::kNoExpr ||
          cel::PathOfNode(ast, call.target) != "resource")
        continue;
      const auto argument = [&](std::size_t i) {
        return cel::TextOfNode(ast, ast.children(call)[i].expr).value_or("");
      };
      const schema::GroupVersion version = schema::ParseApiVersion(argument(0));
      const schema::Kind* kind = types_.FindResource(version.group, version.version, argument(1));
      const bool lists = call.name == "List" || call.name == "list";
      if (kind == nullptr || kind->namespaced || !lists) continue;
      std::string hint = kind->kind == "Namespace" ? "read `namespaceObject`, or " : "";
      hint.append("write `kind: ").append(document_.kind.substr(std::strlen("Namespaced")));
      hint += "`, which applies to all namespaces, and pass `''` as this list's namespace";
      const std::string plural(kind->plural);
      Add(text, {{"a namespaced policy cannot list " + plural, hint, call.position}});
    }
  }

  // ---- classic rules ----------------------------------------------------------------------------

  void Variables(const doc::Path& rule) {
    const Members object = ObjectOfRule(doc::ValueAt(document_.root, rule), types_);
    std::ranges::move(FindUndefinedNames(document_, rule, object), std::back_inserter(found_));
    std::ranges::move(FindReplacedFalse(document_, rule, object), std::back_inserter(found_));
  }

  void CelRule(const Value& rule, const std::vector<PolicyText>& texts) {
    CelPart part{.texts = texts, .object = ObjectOfRule(rule, types_)};
    part.has_native_conditions = true;
    const auto block_of = [&](std::string_view name) {
      const Value* block = doc::Member(rule, name);
      return policy::kyverno::classic::Block::Compile(block == nullptr ? Value::EmptyMap()
                                                                       : *block);
    };
    const auto match = block_of("match");
    const auto exclude = block_of("exclude");
    constexpr std::uint8_t kEvery = (1U << match::kOperationCount) - 1;
    const bool needs_all = match.form() == policy::kyverno::classic::Block::Form::kAll;
    part.operations = needs_all ? kEvery : 0;
    for (const auto& filter : match.filters()) {
      std::uint8_t named = filter.operations.empty() ? kEvery : 0;
      for (const Operation operation : filter.operations) named |= BitOf(operation);
      // A request to a subresource is never a DELETE.
      if (!filter.kinds.empty() && std::ranges::none_of(filter.kinds, [](const auto& kind) {
            return kind.subresource.empty();
          }))
        named &= static_cast<std::uint8_t>(~BitOf(Operation::kDelete));
      part.operations = needs_all ? part.operations & named : part.operations | named;
    }
    // Preconditions or `exclude` may keep an operation from the rule, so do not warn of null
    // objects.
    if (doc::Member(rule, "preconditions") != nullptr ||
        std::ranges::any_of(exclude.filters(),
                            [](const auto& one) { return !one.operations.empty(); }))
      part.operations = 0;
    Expressions(part);
  }

  // Warns of a read of the object's name, and of a pattern for its name or namespace. On a Pod
  // controller, autogen moves those to the Pod template's metadata, which has neither.
  void MovedName(const PolicyText& text, bool has_cel) {
    if (text.name().starts_with("message") || text.IsBelow("reportProperties")) return;
    for (const std::string name : {"namespace", "name"}) {
      if (name == "namespace" && !IsMetadataPattern(text, name)) continue;
      const std::string problem =
          "on Pod controllers this reads the " + name + " of the Pod template, which has none";
      const std::string meant = "request." + name;
      const std::string variable = guide::VariableForMetadata(name);
      const std::string corrected =
          base::ReplaceAll(text.text, "request.object.metadata." + name, variable);
      if (has_cel && text.is_cel()) {
        cel::Ast ast;
        if (!cel::ParseWithAllMacros(text.text, ast)) return;
        const cel::ExprId id = cel::FindPath(ast, "object.metadata." + name);
        if (id == cel::kNoExpr) continue;
        const cel::Expr& node = ast.node(id);
        std::string part = node.test_only ? "has(" + meant + ")" : meant;
        if (node.kind == cel::ExprKind::kCall) part = "optional.of(" + meant + ")";
        const base::Hint edit = base::Edit(guide::Corrected(ast, id, part));
        Add(text, {{problem, "write " + edit, node.position}});
      } else if (!has_cel && corrected != text.text && ReadsMetadata(text, name)) {
        Add(text.path, problem, "write `" + LineOf(text, corrected) + "`");
      } else if (IsMetadataPattern(text, name)) {
        Add(text.path, problem,
            "compare `key: '{{ " + variable +
                " }}'` in preconditions or `deny`, or set the annotation "
                "`pod-policies.kyverno.io/autogen-controllers: none`");
      }
    }
  }

  bool ReadsMetadata(const PolicyText& text, std::string_view name) {
    const jmespath::KeyPath wanted = {"request", "object", "metadata", name};
    const auto reads = [&](const jmespath::Expression& expression) {
      return std::ranges::count(expression.root_paths(), wanted) != 0;
    };
    if (text.name() == "jmesPath") {
      const auto bare = jmespath::Expression::Parse(text.text);
      if (bare.ok()) return reads(*bare);
    }
    const variables::Template compiled = Compiled(text.text);
    return std::ranges::any_of(compiled.holes(), [&](const variables::Hole& hole) {
      return hole.expression != nullptr && reads(*hole.expression);
    });
  }

  // Returns the index of the path's first step inside a pattern or merge patch, or the path's size
  // if the text is in neither.
  static std::size_t StartOfShape(const PolicyText& text) {
    for (std::size_t i = 0; i < text.path.size(); ++i) {
      const std::string& key = text.path[i].key;
      if (key == "pattern" || key == model::field::kMerge) return i + 1;
      if (key == model::field::kAnyPattern) return std::min(i + 2, text.path.size());
    }
    return text.path.size();
  }

  static bool IsMetadataPattern(const PolicyText& text, std::string_view name) {
    const std::size_t start = StartOfShape(text);
    return text.IsBelow("validate") && !text.IsBelow(model::field::kForeach) &&
           start + 2 == text.path.size() &&
           pattern::ReadAnchor(text.path[start].key).key == "metadata" &&
           pattern::ReadAnchor(text.name()).key == name;
  }

  // Warns of `{{@}}` in a list. It reads the object at the list index that it has in the policy.
  void CurrentValue(const PolicyText& text) {
    std::string list = "request.object";
    std::string element;
    for (std::size_t i = StartOfShape(text); i < text.path.size(); ++i) {
      if (text.path[i].is_index()) {
        list += element.empty() ? "" : "[]" + element.substr(std::string_view("element").size());
        element = "element";
      } else {
        (element.empty() ? list : element) +=
            "." + std::string(pattern::ReadAnchor(text.path[i].key).key);
      }
    }
    if (element.empty()) return;
    const variables::Template compiled = Compiled(text.text);
    for (const variables::Hole& hole : compiled.holes()) {
      if (go::TrimSpace(std::string_view(hole.text).substr(2, hole.text.size() - 4)) != "@")
        continue;
      return Add(text.path, "`{{@}}` in a list reads the same item for every item that matches",
                 "use `foreach` with `list: " + list + "`, and write `" +
                     LineOf(text, base::ReplaceAll(text.text, hole.text, "{{ " + element + " }}")) +
                     "`");
    }
  }

  void ClassicPatch(const PolicyText& text, const Members& object) {
    // Replace each variable with a plain word, so that the patch parses as YAML.
    std::string plain(text.text);
    for (const std::string& hole : HolesOf(text.text))
      plain = base::ReplaceAll(plain, hole, "INDEX");
    const base::Result<Value> patch = yaml::Parse(arena_.CopyString(plain), arena_);
    if (!patch.ok() || !patch->is_list()) return;
    for (const Value& operation : patch->as_list()) {
      for (const std::string member : {"path", "from"}) {
        std::optional<std::string> meant =
            guide::EscapedPointer(operation.StringAt(member), object);
        if (!meant) continue;
        Add(text.path, "a `/` in a key of a JSON Patch path must be written `~1`",
            "write `" + member + ": " + *meant + "`");
      }
    }
  }

  // Returns the YAML line of `text` with `value` in place of its string.
  static std::string LineOf(const PolicyText& text, const std::string& value) {
    return (text.name().empty() ? "- " : std::string(text.name()) + ": ") +
           json::ToString(Value::String(value));
  }

  const input::Document& document_;
  const schema::TypeTable& types_;
  base::Arena arena_;
  std::vector<base::Error> found_;
};

}  // namespace

std::vector<base::Error> FindMistakes(const input::Document& policy,
                                      const schema::TypeTable& types) {
  const Value* spec = doc::Member(policy.root, "spec");
  const policy::PolicyKind* kind = policy::FindPolicyKind(policy.kind);
  if (spec == nullptr || !spec->is_map()) return {};
  MistakeFinder finder(policy, types);
  finder.UnknownLookUps();
  finder.CronWeekdays();
  if (kind == nullptr) return finder.Take();
  if (kind->family == policy::Family::kKyvernoClassic) {
    finder.ClassicPolicy();
  } else {
    finder.CelPolicy(*spec, *kind);
  }
  std::vector<base::Error> out = finder.Take();
  for (base::Error& warning : FindTimesInNames(policy.root)) {
    warning.span = world::LocateError(policy, warning);
    out.push_back(std::move(warning));
  }
  return out;
}

}  // namespace portcullis::mistakes
