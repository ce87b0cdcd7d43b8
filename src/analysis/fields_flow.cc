// Walks the fields of a policy rule to find what it reads, writes and looks up. Each expression,
// pattern and patch is passed to Tracker (flow.h). A Flow describes the values that one may have.

#include <algorithm>
#include <utility>

#include "analysis/flow.h"
#include "go/text.h"
#include "json/json.h"
#include "model/cel_spec.h"
#include "model/expressions.h"
#include "model/field_names.h"
#include "model/policy.h"
#include "model/template_entries.h"
#include "pattern/anchor.h"
#include "policy/kyverno/cel/generating.h"
#include "policy/kyverno/classic/mutate.h"
#include "schema/names.h"
#include "yaml/yaml.h"

namespace portcullis::analysis {
namespace {

using doc::Value;
using policy::Family;

constexpr std::size_t kMaxDepth = 100;

class RuleReader {
 public:
  explicit RuleReader(Rule& rule) : rule_(rule), tracker_(rule) {}

  void Read() {
    if (rule_.family != Family::kKyvernoClassic) return CelFields(rule_.spec);
    const Value hooks = model::DecodeSettings(FieldOf(rule_.document, "spec")).webhook;
    {
      const Inside inside(*this, model::field::kWebhookConfiguration, hooks);
      CelFields(hooks);
    }
    place_of_rule_ = "rules/";
    ClassicFields(rule_.spec);
    if (model::UsesTemplates(rule_.document, rule_.spec)) ReadAnything();
  }

 private:
  // Records that the rule may read any field, for rules whose expressions are not in the policy.
  // "request/namespace" is listed explicitly because callers look up that path.
  void ReadAnything() {
    const Inside inside(*this, "context", Value::String(model::kTemplatesAnnotation));
    rule_.has_unknown_reads = true;
    for (const std::string_view path :
         {"object/*", "oldObject/*", "request/*", "request/namespace"}) {
      const Flow anything = tracker_.At(path);
      tracker_.UseWhole(anything);
      tracker_.NoteOtherTest(anything);
    }
  }

  // Makes `key` the field of the rule that is being analysed, until this object is destroyed.
  class Inside {
   public:
    Inside(RuleReader& reader, std::string_view key, const Value& value)
        : reader_(reader), size_(reader.tracker_.place.size()) {
      reader.tracker_.place = Below(reader.tracker_.place, key);
      ++reader.depth_;
      if (!value.is_map() && !value.is_list()) reader.SetSource(value);
    }
    ~Inside() {
      reader_.tracker_.place.resize(size_);
      --reader_.depth_;
    }
    Inside(const Inside&) = delete;
    Inside& operator=(const Inside&) = delete;

   private:
    RuleReader& reader_;
    std::size_t size_;
  };

  void SetSource(const Value& value) {
    tracker_.source = std::hash<std::string>()(json::ToString(value));
  }

  // Calls `visit` for a map, or for each map of a list.
  template <typename Visit>
  void ForMaps(const Value& value, const Visit& visit) {
    if (depth_ > kMaxDepth) return;
    if (value.is_map()) visit(value);
    if (!value.is_list()) return;
    for (const Value& item : value.as_list()) {
      if (item.is_map()) visit(item);
    }
  }

  // Analyses a value that is plain data, in which only `{{ }}` variables are evaluated.
  Flow Data(const Value& value) {
    if (value.is_string()) {
      return rule_.family == Family::kKyvernoClassic ? tracker_.Template(value.as_string())
                                                     : tracker_.Constant(value);
    }
    if (!value.is_list() && !value.is_map()) return tracker_.Constant(value);
    Flow out;
    if (depth_ > kMaxDepth) return out;
    ++depth_;
    if (value.is_list()) {
      for (const Value& item : value.as_list()) out.Add(Data(item));
    } else {
      for (const auto& [key, member] : value.as_map()) {
        Data(key);
        out.Add(Data(member));
      }
      // Later selections from this map cannot be traced to the fields in it, so those fields count
      // as used whole.
      tracker_.UseWhole(out);
    }
    --depth_;
    return out;
  }

  void CelFields(const Value& fields) {
    ForMaps(fields, [&](const Value& map) {
      for (const Value& variable : model::CelSpec(map).variables()) {
        const Inside inside(*this, "variables", FieldOf(variable, "expression"));
        tracker_.scope["variables." + std::string(variable.StringAt("name"))] =
            tracker_.Cel(variable.StringAt("expression"));
      }
      for (const auto& [name, value] : map.as_map()) {
        const std::string_view key = name.as_string();
        if (key == "variables") continue;
        const Inside inside(*this, key, value);
        AddOutside(key, value);
        if (key == model::field::kTargetMatchConstraints) {
          for (const Value& rule : model::Constraints(value).rules())
            AddProducts(Data(FieldOf(rule, "resources")).constants);
        }
        if (const auto role = value.is_string()
                                  ? model::RoleOfPlace(place_of_rule_ + tracker_.place)
                                  : std::nullopt) {
          const Flow result = tracker_.Cel(value.as_string());
          if (role == model::Role::kTargets) tracker_.AddWritten(result, {});
        } else if (key == "template" && value.is_map()) {
          Documents(value);
        } else if (!Matching(key, value)) {
          Other(value, &RuleReader::CelFields);
        }
      }
    });
  }

  // Analyses a field that has no special meaning: its maps go to `read`, and the rest counts as
  // data.
  void Other(const Value& value, void (RuleReader::*read)(const Value&)) {
    (this->*read)(value);
    if (!value.is_list() && !value.is_map()) Data(value);
    if (!value.is_list()) return;
    for (const Value& item : value.as_list()) {
      if (!item.is_map()) Data(item);
    }
  }

  // Analyses the YAML documents in the template of a GeneratingPolicy.
  void Documents(const Value& written) {
    base::Arena arena;
    yaml::Splitter splitter(written.StringAt("value"));
    for (yaml::Chunk chunk; splitter.Next(&chunk).value_or(false);) {
      const Value document = yaml::Parse(chunk.text, arena).value_or({});
      AddProducts({std::string(document.StringAt("kind"))});
      const bool interpolates = written.StringAt("interpolate") == "cel";
      Placeholders(document, interpolates);
      if (!chunk.has_content) continue;
      rule_.written.insert(
          {.api_version = std::string(document.StringAt("apiVersion")),
           .kind = std::string(document.StringAt("kind", kUnknown)),
           .ns = std::string(FieldOf(document, "metadata").StringAt("namespace"))});
      const auto metadata = [&](std::string_view field) {
        return Placeholders(FieldOf(FieldOf(document, "metadata"), field), interpolates);
      };
      const std::string_view kind = document.StringAt("kind");
      const Flow name = metadata("name");
      rule_.addresses.insert({schema::IsLabelValue(kind) && !kind.empty() ? std::string(kind) : "*",
                              metadata("namespace").pattern, name.pattern, name.has_time});
      AddBoundRole(document);
    }
  }

  // `generation` is the `generate` of a classic rule, or an entry of its `foreach`.
  void AddAddress(const Value& generation) {
    const Flow ns = Data(FieldOf(generation, "namespace"));
    // A `cloneList` keeps the kinds and names of its sources.
    if (!doc::Items(model::CloneListOf(generation), "kinds").empty()) {
      rule_.addresses.insert({.ns = ns.pattern});
      return;
    }
    // A `generate` with loops names no object itself.
    if (FieldOf(generation, "name").is_null() && FieldOf(generation, "data").is_null()) return;
    const Flow name = Data(FieldOf(generation, "name"));
    const std::string kind = Data(FieldOf(generation, "kind")).OnlyText();
    const bool has_own_kind = doc::Member(FieldOf(generation, "data"), "kind") != nullptr;
    rule_.addresses.insert(
        {IsKnown(kind) && !has_own_kind ? kind : "*", ns.pattern, name.pattern, name.has_time});
  }

  void AddBoundRole(const Value& object) {
    if (const Value role = FieldOf(object, "roleRef"); role.is_map()) {
      rule_.bound_roles.insert({.api_version = {},
                                .kind = std::string(role.StringAt("kind")),
                                .name = std::string(role.StringAt("name"))});
    }
  }

  Flow Placeholders(const Value& value, bool interpolates) {
    if (value.is_list()) {
      for (const Value& item : value.as_list()) Placeholders(item, interpolates);
    } else if (value.is_map()) {
      for (const doc::MapEntry& entry : value.as_map()) Placeholders(entry.value, interpolates);
    }
    std::vector<policy::kyverno::Segment> segments;
    std::string error;
    if (!value.is_string()) return {};
    if (!interpolates || !policy::kyverno::SplitPlaceholders(value.as_string(), segments, error))
      segments = {{false, std::string(value.as_string())}};
    Flow out{.pattern = NamePattern::Text("")};
    for (const policy::kyverno::Segment& segment : segments) {
      const Flow part = segment.is_expression ? tracker_.Cel(segment.text)
                                              : tracker_.Constant(Value::String(segment.text));
      out.pattern.Append(segment.is_expression ? part.pattern : NamePattern::Text(segment.text));
      out.has_time = out.has_time || part.has_time;
    }
    return out;
  }

  void ClassicFields(const Value& fields) {
    ForMaps(fields, [&](const Value& map) {
      if (map.Find("operator") != nullptr && map.Find("key") != nullptr) return Condition(map);
      // Variables that a `foreach` defines end with the loop, so the outer scope is restored later.
      std::optional<Tracker::Scope> outer;
      if (const Value list = FieldOf(map, "list"); list.is_string()) {
        outer = tracker_.scope;
        const Inside inside(*this, "list", list);
        const Flow elements = tracker_.Query(list.as_string(), nullptr);
        for (Flow::Entry* read : elements.reads) read->second.is_list = true;
        tracker_.scope["element"] = tracker_.scope["element" + std::to_string(loops_++)] =
            elements.Nested(-1);
      }
      for (const Value& entry : doc::Items(map, "context")) ContextEntry(entry);
      for (const auto& [name, value] : map.as_map()) {
        if (const std::string_view key = name.as_string(); key != "context" && key != "list") {
          const Inside inside(*this, key, value);
          ClassicField(key, value);
        }
      }
      if (!outer) return;
      tracker_.scope = *std::move(outer);
      --loops_;
    });
  }

  void ClassicField(std::string_view key, const Value& value) {
    AddOutside(key, value);
    if (key == "assert" || key == "manifests" || key == "imageExtractors" ||
        (key == "elementScope" && value.is_bool() && !value.as_bool()))
      rule_.has_unknown_reads = true;
    if (key == "generate" || key == model::field::kTargets || key == model::field::kCloneList ||
        tracker_.place == "generate/foreach") {
      ForMaps(value, [&](const Value& map) {
        AddProducts(Data(FieldOf(map, "kind")).constants);
        AddProducts(Data(FieldOf(map, "kinds")).constants);
      });
    }
    if (key == "generate" || tracker_.place == "generate/foreach")
      ForMaps(value, [&](const Value& map) { AddAddress(map); });
    if (key == "pattern" || key == model::field::kAnyPattern) {
      const Flow subject = tracker_.Variable(loops_ == 0 ? "object" : "element");
      if (!value.is_list()) return Pattern(value, subject);
      for (const Value& one : value.as_list()) Pattern(one, subject);
    } else if (key == model::field::kMerge) {
      Merge(value, {.path = "object", .op = "merge", .items = {}});
    } else if (key == model::field::kJsonPatch) {
      PatchText(value.is_string() ? value.as_string() : "");
    } else if (key == "cel" || key == "celPreconditions") {
      CelFields(value);
    } else if (key == "data" || key == "assert") {
      Data(value);
      AddBoundRole(value);
    } else if (key == "apiCall") {
      ApiCall(value);
    } else if (key == "kubernetesResource") {
      std::string version(value.StringAt("group"));
      version.append(version.empty() ? "" : "/").append(value.StringAt("version"));
      tracker_.AddLookUp({.api_version = std::move(version),
                          .resource = std::string(value.StringAt("resource")),
                          .ns = std::string(value.StringAt("namespace"))});
    } else if (!Matching(key, value)) {
      rule_.checks_pod_security = rule_.checks_pod_security || key == "podSecurity";
      Other(value, &RuleReader::ClassicFields);
    }
  }

  void Condition(const Value& condition) {
    Flow sides;
    for (const auto& [name, value] : condition.as_map()) {
      const Inside inside(*this, name.as_string(), value);
      SetSource(condition);
      const Flow side = Data(value);
      if (name.as_string() == "key" || name.as_string() == "value") sides.Add(side);
    }
    tracker_.UseWhole(sides);
    tracker_.Relate(sides);
  }

  void ContextEntry(const Value& entry) {
    if (!entry.is_map()) return;
    const Inside context(*this, "context", entry);
    Flow out;
    for (const auto& [name, source] : entry.as_map()) {
      if (!source.is_map()) continue;
      const std::string_view key = name.as_string();
      const Inside inside(*this, key, source);
      SetSource(entry);
      AddOutside(key, source);
      const Value given = FieldOf(source, "value");
      if (key == "variable") {
        if (!given.is_null()) out = Data(given);
      } else {
        if (key == "apiCall") ApiCall(source);
        if (key == "configMap") ConfigMap(source);
        out = key == "apiCall" || key == "configMap" ? tracker_.At("lookup")
                                                     : Flow{.is_computed = true};
        const std::string named =
            Data(FieldOf(source, key == "imageRegistry" ? "reference" : "name")).OnlyText();
        // In a reference such as "entry.projection", the GlobalContextEntry's name ends at the dot.
        if (key == "globalReference") rule_.global_entries.insert(named.substr(0, named.find('.')));
        const std::string_view credentials = "imageRegistryCredentials";
        AddOutside(credentials, FieldOf(source, credentials));
      }
      if (const std::string_view query = source.StringAt("jmesPath"); !query.empty())
        out = tracker_.Query(query, key == "variable" && given.is_null() ? nullptr : &out);
      if (const Value* fallback = doc::Member(source, "default")) out.Join(Data(*fallback));
    }
    tracker_.scope[std::string(entry.StringAt("name"))] = std::move(out);
  }

  void ConfigMap(const Value& reference) {
    const Flow names = tracker_.Template(reference.StringAt("name"));
    for (const std::string& ns : tracker_.Template(reference.StringAt("namespace")).texts) {
      for (const std::string& name : names.texts) rule_.config_maps.emplace(ns, name);
      tracker_.AddLookUp({"v1", {}, "configmaps", ns.empty() ? "default" : ns, names.OnlyText()});
    }
  }

  void ApiCall(const Value& call) {
    tracker_.UseWhole(Data(FieldOf(call, "data")));
    if (const Value service = FieldOf(call, "service"); service.is_map()) {
      Data(service);
      tracker_.AddUrl(tracker_.Template(service.StringAt("url")));
    }
    if (call.StringAt("urlPath").empty()) return;
    const Flow path = tracker_.Template(call.StringAt("urlPath"));
    (call.StringAt("method") == "POST" ? rule_.posts : rule_.api_paths)
        .insert(path.texts.begin(), path.texts.end());
  }

  // Records `kinds` as kinds or resources that the rule generates, or mutates as targets.
  void AddProducts(const std::vector<std::string>& kinds) {
    for (const std::string& kind : kinds) {
      if (!kind.empty()) rule_.products.insert(kind);
    }
  }

  void AddSecret(std::string_view name) {
    const std::size_t slash = name.find('/');
    if (schema::IsDns1123Subdomain(name.substr(slash + 1)) &&
        (slash == name.npos || schema::IsDns1123Label(name.substr(0, slash))))
      rule_.outside.secrets.emplace(name);
  }

  // Records the use of registries, Secrets and cloud providers, if the field `key` names any.
  void AddOutside(std::string_view key, const Value& value) {
    if (constexpr std::string_view kScheme = "k8s://";
        value.is_string() && go::TrimSpace(value.as_string()).starts_with(kScheme))
      AddSecret(go::TrimSpace(value.as_string()).substr(kScheme.size()));
    ForMaps(value, [&](const Value& map) {
      if (key == model::field::kVerifyImages || key == "attestors" || key == "imageRegistry")
        rule_.outside.images = true;
      if (key == "imageRegistryCredentials" || key == "credentials") {
        for (const std::string& name : Flow::Of(FieldOf(map, "secrets")).constants) AddSecret(name);
        for (const std::string& name : Flow::Of(FieldOf(map, "providers")).constants)
          rule_.outside.providers.insert(name);
      }
      if (const Value secret = FieldOf(map, "secret"); key == "keys" && secret.is_map())
        AddSecret(std::string(secret.StringAt("namespace")) + "/" +
                  std::string(secret.StringAt("name")));
      if (key == "signaturePullSecrets") AddSecret(map.StringAt("name"));
    });
  }

  // Analyses a field that selects requests, such as a label selector. Returns false if `key` is not
  // such a field.
  bool Matching(std::string_view key, const Value& value) {
    if (key == "selector" || key == "objectSelector" || key == "namespaceSelector") {
      const Flow labels = tracker_.At(key == "namespaceSelector" ? "namespaceObject/metadata/labels"
                                                                 : "object/metadata/labels");
      if (const Value* exact = doc::Member(value, "matchLabels")) Pattern(*exact, labels);
      for (const Value& term : doc::Items(value, "matchExpressions")) {
        SetSource(term);
        const Flow label = tracker_.Select(labels, term.StringAt("key"));
        for (const Value& one : doc::Items(term, "values")) Pattern(one, label);
      }
    } else if (key == "annotations" && tracker_.place.ends_with("resources/annotations")) {
      Pattern(value, tracker_.At("object/metadata/annotations"));
    } else if (key == "namespaces") {
      Compare(value, "object/metadata/namespace");
    } else if (key == "names" || key == "resourceNames" ||
               tracker_.place.ends_with("resources/name")) {
      Compare(value, "object/metadata/name");
    } else if (key == "roles" || key == "clusterRoles") {
      Compare(value, Below("request", key));
    } else if (key == "imageReferences" || key == "skipImageReferences" || key == "glob") {
      SetSource(value);
      Pattern(value, tracker_.Variable("images"));
    } else if (key == "subjects") {
      ForMaps(value, [&](const Value& subject) {
        std::string name(subject.StringAt("name"));
        if (subject.StringAt("kind") == "ServiceAccount")
          name.insert(0,
                      "system:serviceaccount:" + std::string(subject.StringAt("namespace")) + ":");
        Compare(Value::String(name), subject.StringAt("kind") == "Group"
                                         ? "request/userInfo/groups"
                                         : "request/userInfo/username");
      });
    } else {
      return false;
    }
    return true;
  }

  void Compare(const Value& values, std::string_view path) {
    SetSource(values);
    Flow sides = Data(values);
    sides.Add(tracker_.At(path));
    tracker_.Relate(sides);
  }

  // Returns the name of a map key, with the marker kUnknown in place of each `{{ }}` variable.
  std::string KeyOf(std::string_view key) { return Data(Value::String(key)).texts.front(); }

  void Pattern(const Value& pattern, const Flow& at) {
    if (depth_ > kMaxDepth) return;
    ++depth_;
    if (pattern.is_list()) {
      for (Flow::Entry* read : at.reads) read->second.is_list = !read->second.is_image;
      for (const Value& item : pattern.as_list()) Pattern(item, at);
    } else if (pattern.is_map()) {
      for (const auto& [key, value] : pattern.as_map()) {
        SetSource(value);
        tracker_.source ^= std::hash<std::string_view>()(key.as_string());
        Pattern(value, tracker_.Select(at, KeyOf(pattern::ReadAnchor(key.as_string()).key)));
      }
    } else {
      Flow sides = Data(pattern);
      sides.Add(at);
      tracker_.UseWhole(sides);
      tracker_.Relate(sides);
    }
    --depth_;
  }

  // Records the writes of a strategic merge patch. `at` holds the path and the list items that lead
  // to `patch`.
  void Merge(const Value& patch, Write at) {
    if (depth_ > kMaxDepth) return;
    ++depth_;
    if (patch.is_list() && std::ranges::any_of(patch.as_list(), &Value::is_map)) {
      for (const Value& item : patch.as_list()) MergeItem(item, at);
    } else if (patch.is_map() && patch.size() != 0) {
      for (const auto& [key, value] : patch.as_map()) MergeField(key.as_string(), value, at);
    } else {
      tracker_.here = at.path;
      at.value = ConstantOf(patch);
      at.constants = Data(patch).constants;
      tracker_.here.clear();
      rule_.writes.push_back(std::move(at));
    }
    --depth_;
  }

  void MergeItem(const Value& item, Write at) {
    if (!item.is_map()) return;
    const std::string name = KeyOf(item.StringAt("name", item.StringAt("(name)", "*")));
    const bool is_one = IsKnown(name) && name.find_first_of("*?|!") == name.npos;
    at.items.push_back(
        {at.path, is_one ? name : std::string(kAnyStep), is_one && item.Find("name") != nullptr});
    for (const auto& [key, value] : item.as_map()) {
      // `name` only identifies the list item, so it counts as a write only if it is the only field.
      if (key.as_string() != "name" || item.size() == 1) MergeField(key.as_string(), value, at);
    }
  }

  void MergeField(std::string_view written, const Value& value, Write at) {
    const pattern::AnchoredKey key = pattern::ReadAnchor(written);
    if (written != "$patch") at.path = Below(at.path, KeyOf(key.key));
    if (key.anchor == pattern::Anchor::kCondition || key.anchor == pattern::Anchor::kGlobal) {
      SetSource(value);
      return Pattern(value, tracker_.At(at.path));
    }
    at.is_default = at.is_default || key.anchor == pattern::Anchor::kAddIfMissing;
    Merge(value, std::move(at));
  }

  // Returns `value` as JSON if it is a constant, or else nullopt. Also records the fields that it
  // reads.
  std::optional<std::string> ConstantOf(const Value& value) {
    SetSource(value);
    const Flow flow = Data(value);
    const bool is_computed = !flow.reads.empty() || (value.is_string() && !IsKnown(flow.texts[0]));
    if (is_computed) return std::nullopt;
    return json::ToString(value.is_string() ? Value::String(flow.texts[0]) : value);
  }

  void PatchText(std::string_view text) {
    base::Arena arena;
    const Value operations =
        policy::kyverno::classic::PatchText::Compile(text, {}, arena).written();
    if (operations.is_string()) tracker_.AddPatchOperation({}, Data(operations), {});
    ForMaps(operations, [&](const Value& operation) {
      const Flow op = Data(FieldOf(operation, "op"));
      const Flow path = Data(FieldOf(operation, "path"));
      tracker_.AddPatchOperation(op, path, ConstantOf(FieldOf(operation, "value")));
      if (const Value* from = doc::Member(operation, "from"))
        tracker_.AddPatchOperation({.texts = {"test"}}, Data(*from), {});
    });
  }

  Rule& rule_;
  // The place in the `spec` at which `tracker_.place` starts: "rules/" inside a classic rule.
  std::string place_of_rule_;
  Tracker tracker_;
  std::size_t depth_ = 0;
  int loops_ = 0;
};

}  // namespace

void ReadFields(Rule& rule) { RuleReader(rule).Read(); }

}  // namespace portcullis::analysis
