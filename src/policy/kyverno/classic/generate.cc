#include "policy/kyverno/classic/generate.h"

#include <algorithm>
#include <vector>

#include "doc/edit.h"
#include "doc/metadata.h"
#include "model/field_names.h"
#include "patch/json_patch.h"
#include "policy/common/object_size.h"
#include "policy/kyverno/classic/existing.h"
#include "policy/kyverno/classic/loop.h"
#include "policy/kyverno/common/objects.h"
#include "policy/kyverno/common/produced.h"
#include "schema/schema.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::string_view kManagedBy = "app.kubernetes.io/managed-by";
constexpr std::string_view kCloneSource = "generate.kyverno.io/clone-source";
// What a stored object has and a copy of it must not claim.
constexpr std::string_view kStoredMembers[] = {"uid", "selfLink", "creationTimestamp",
                                               "managedFields", "resourceVersion"};

// Makes the objects of one rule for one trigger. What it returns is empty, or says why nothing may
// be made at all.
class Generator {
 public:
  Generator(RuleRun& run, bool synchronize)
      : run_(run), synchronize_(synchronize), made_(base::ArenaAllocator<Value>(run.arena())) {}

  // `spec` is what the author wrote, with all variables filled.
  std::string_view Make(const Value& spec) {
    ObjectName target{spec.StringAt("apiVersion"), spec.StringAt("kind"),
                      spec.StringAt("namespace"), spec.StringAt("name")};
    if (const std::string_view error = CheckNamespace(target.ns); !error.empty()) return error;
    const Value clone = MapAt(spec, "clone");
    if (!clone.StringAt("name").empty()) {
      ObjectName source = target;
      source.ns = clone.StringAt("namespace");
      source.name = clone.StringAt("name");
      return Clone(source, target);
    }
    const Value list = model::CloneListOf(spec);
    if (!doc::Items(list, "kinds").empty()) return CloneList(list, target.ns);
    if (target.kind.empty() || target.name.empty()) {
      return "the object to generate has no kind or no name";
    }
    if (!IsStorable(spec)) return kObjectTooLarge;
    Put(target, MapAt(spec, "data"), nullptr);
    return {};
  }

  std::span<const Value> made() const { return made_; }

 private:
  // A policy in a namespace makes objects there, and of what is there. The loader sees to it for
  // what is written out; a variable can say anything.
  std::string_view CheckNamespace(std::string_view ns) const {
    const std::string_view own = run_.policy.info.ns;
    if (own.empty() || own == ns) return {};
    return run_.Join(
        {"a policy of namespace ", own, " cannot generate from or into namespace \"", ns, "\""});
  }

  std::string_view Clone(const ObjectName& source, const ObjectName& target) {
    if (const std::string_view error = CheckNamespace(source.ns); !error.empty()) return error;
    if (source.ns == target.ns && source.name == target.name) return {};
    const provider::Lookup found = FindObject(source, run_.request);
    if (!found.found()) {
      return run_.Join({"source resource ", source.api_version, "/", source.kind, "/", source.ns,
                        "/", source.name, " not found: ", found.error});
    }
    Copy(found.object, target);
    return {};
  }

  // `cloneList`: everything of some kinds in a namespace, under the names that it has.
  std::string_view CloneList(const Value& list, std::string_view ns) {
    const std::string_view from = list.StringAt("namespace");
    if (const std::string_view error = CheckNamespace(from); !error.empty()) return error;
    for (const Value& entry : doc::Items(list, "kinds")) {
      if (!entry.is_string()) continue;
      const std::string_view text = entry.as_string();
      const std::size_t slash = text.rfind('/');
      const bool qualified = slash != std::string_view::npos;
      ObjectName source{qualified ? text.substr(0, slash) : std::string_view(),
                        qualified ? text.substr(slash + 1) : text,
                        from,
                        {}};
      const Objects found = ListObjects(source, doc::Member(list, "selector"), run_.request);
      if (!found.error.empty()) {
        return run_.Join({"failed to list resources of kind ", text, ": ", found.error});
      }
      for (const Value& item : found.items) {
        if (MetadataText(item, "namespace") == ns) continue;
        Copy(item, {item.StringAt("apiVersion", source.api_version),
                    item.StringAt("kind", source.kind), ns, MetadataText(item, "name")});
      }
    }
    return {};
  }

  void Copy(const Value& source, const ObjectName& target) {
    doc::MapBuilder metadata(MapAt(source, "metadata"));
    for (const std::string_view member : kStoredMembers) metadata.Remove(member);
    // Owners are looked for in the namespace of what they own.
    if (MetadataText(source, "namespace") != target.ns) metadata.Remove("ownerReferences");
    const Value copy =
        doc::WithEntry(run_.arena(), source, "metadata", metadata.Build(run_.arena()));
    Put(target, copy, &source);
  }

  // Adds the object `target` with this content, if the cluster would write it.
  void Put(const ObjectName& target, const Value& content, const Value* source) {
    base::Arena& arena = run_.arena();
    doc::MapBuilder metadata(MapAt(content, "metadata"));
    metadata.Set("name", Value::String(target.name));
    if (target.ns.empty()) {
      metadata.Remove("namespace");
    } else {
      metadata.Set("namespace", Value::String(target.ns));
    }
    metadata.Set("labels", Labels(MapAt(content, "metadata"), source));
    doc::MapBuilder object;
    object.Set("apiVersion", Value::String(target.api_version));
    const std::string_view kind = content.StringAt("kind");
    object.Set("kind", Value::String(kind.empty() ? target.kind : kind));
    object.Set("metadata", metadata.Build(arena));
    for (const doc::MapEntry& entry : content.as_map()) {
      if (entry.key.is_string() && object.Find(entry.key.as_string()) == nullptr) {
        object.Set(entry.key, entry.value);
      }
    }
    const Value made = object.Build(arena);
    if (run_.request.reconciling != nullptr) return made_.push_back(made);
    // Whoever cannot say whether the object exists does not keep it from being made.
    const provider::Lookup existing = FindObject(target, run_.request);
    if (existing.found()) {
      if (!synchronize_) return;
      if (doc::DataEqual(patch::ApplyMergePatch(arena, existing.object, made), existing.object)) {
        return;
      }
    }
    made_.push_back(made);
  }

  // Who made the object, and of what.
  Value Labels(const Value& metadata, const Value* source) {
    doc::MapBuilder labels(MapAt(metadata, "labels"));
    labels.Remove(kCloneSource);
    const auto set = [&](std::string_view name, std::string_view value) {
      labels.Set(name, Value::String(value));
    };
    set(kManagedBy, "kyverno");
    set("generate.kyverno.io/policy-name", run_.policy.info.name);
    set("generate.kyverno.io/policy-namespace", run_.policy.info.ns);
    set("generate.kyverno.io/rule-name", run_.rule.name);
    const Value& trigger = run_.resource();
    schema::GroupVersion version = schema::ParseApiVersion(trigger.StringAt("apiVersion"));
    std::string_view ns = MetadataText(trigger, "namespace");
    // Parts of objects, such as the options of `exec`, name no namespace. A Namespace is in none,
    // whatever its request says.
    const match::AdmissionRequest& request = run_.request.request;
    if (ns.empty() && request.resource.resource != "namespaces") ns = request.ns;
    set("generate.kyverno.io/trigger-group", version.group);
    set("generate.kyverno.io/trigger-kind", trigger.StringAt("kind"));
    set("generate.kyverno.io/trigger-namespace", ns);
    set("generate.kyverno.io/trigger-uid", MetadataText(trigger, "uid"));
    set("generate.kyverno.io/trigger-version", version.version);
    if (source != nullptr) {
      version = schema::ParseApiVersion(source->StringAt("apiVersion"));
      set("generate.kyverno.io/source-group", version.group);
      set("generate.kyverno.io/source-kind", source->StringAt("kind"));
      set("generate.kyverno.io/source-namespace", MetadataText(*source, "namespace"));
      set("generate.kyverno.io/source-uid", MetadataText(*source, "uid"));
      set("generate.kyverno.io/source-version", version.version);
    }
    return labels.Build(run_.arena());
  }

  RuleRun& run_;
  bool synchronize_;
  base::ArenaVector<Value> made_;
};

// The members that say what is made, of the rule itself or of a loop.
variables::Template CompileSpec(const Value& generate, base::Arena& arena) {
  std::vector<doc::MapEntry> members;
  for (const std::string_view name : model::field::kOfGeneratedObjects) {
    if (const Value* member = doc::Member(generate, name)) {
      members.push_back({Value::String(name), *member});
    }
  }
  return variables::Template::Compile(doc::MakeMap(arena, members), {.path = {}}, arena);
}

class GenerateBody final : public RuleBody {
 public:
  GenerateBody(const model::Generation& generate, CompileContext& compile)
      : spec_(CompileSpec(generate.value, compile.arena)),
        has_loops_(generate.has_loops),
        synchronize_(generate.synchronizes) {
    for (const model::Generation& loop : generate.loops) {
      loops_.push_back(
          {Loop::Compile(loop.value, loop.path, compile), CompileSpec(loop.value, compile.arena)});
    }
  }

  void Run(RuleRun& run, RuleResults& out) const override {
    // A dry run makes nothing.
    if (run.request.request.dry_run) return;
    Generator generator(run, synchronize_);
    const std::string_view error =
        has_loops_ ? MakeAll(run, generator) : Make(spec_, run, generator);
    if (!error.empty()) {
      out.push_back(RuleResult::Error(error));
      out.back().rule_path = "generate";
      if (run.request.reconciling != nullptr) out.back().produced = generator.made();
      return;
    }
    RuleResult result;
    result.produced = generator.made();
    TextPairs properties{base::ArenaAllocator<TextPair>(run.arena())};
    TellProduced(kGeneratedProperty, result.produced, properties);
    result.properties = properties;
    out.push_back(result);
  }

 private:
  struct Entry {
    Loop loop;
    variables::Template spec;
  };

  static std::string_view Make(const variables::Template& spec, RuleRun& run,
                               Generator& generator) {
    const variables::Rendered rendered = spec.RenderToApply(run.context, run.arena());
    if (!rendered.ok()) return run.Join({"variable substitution failed: ", rendered.error});
    // Empty, they would stand for all namespaces, or for an object without content.
    for (const auto& [part, field] :
         {std::pair{model::field::kCloneList, "namespace"}, {"clone", "name"}}) {
      if (!MapAt(spec.document(), part).StringAt(field).empty() &&
          MapAt(rendered.value, part).StringAt(field).empty())
        return run.Join({part, ".", field, " is empty"});
    }
    return generator.Make(rendered.value);
  }

  std::string_view MakeAll(RuleRun& run, Generator& generator) const {
    // In a cluster, one missing source does not hold up the other objects.
    const bool continues = run.request.reconciling != nullptr;
    std::string_view error;
    for (const Entry& entry : loops_) {
      const LoopEnd end = entry.loop.Run(run, /*result=*/nullptr, [&](const Element& element) {
        const std::string_view own =
            element.error.empty() ? Make(entry.spec, run, generator)
                                  : run.Join({"failed to evaluate preconditions: ", element.error});
        if (error.empty()) error = own;
        return error.empty() || continues;
      });
      if (!end.error.empty()) {
        return run.Join({"failed to evaluate list ", entry.loop.list(), ": ", end.error});
      }
      if (!error.empty() && !continues) break;
    }
    return error;
  }

  variables::Template spec_;
  std::vector<Entry> loops_;
  bool has_loops_;
  bool synchronize_;
};

}  // namespace

std::unique_ptr<const RuleBody> CompileGenerate(const model::Rule& rule, CompileContext& compile) {
  return std::make_unique<GenerateBody>(rule.generate, compile);
}

}  // namespace portcullis::policy::kyverno::classic
