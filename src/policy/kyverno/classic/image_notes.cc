#include "policy/kyverno/classic/image_notes.h"

#include <string_view>

#include "doc/edit.h"
#include "json/json.h"
#include "policy/common/object_size.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;

constexpr std::string_view kPlainNotes = "kyverno.io/verify-images";
constexpr std::string_view kScopedNotes = "kyverno.io/verify-images-scoped";

// The map that an annotation holds as JSON. Anyone may write annotations: what is no map says
// nothing.
Value ReadNotes(const Value& annotations, std::string_view name, base::Arena& arena) {
  auto parsed = json::Parse(annotations.StringAt(name), arena);
  return parsed.ok() && parsed->is_map() ? parsed.value() : Value::EmptyMap();
}

Value AsText(const Value& notes, base::Arena& arena) {
  const auto text = json::WriteWithin(notes, kLargestObject, arena);
  if (!text) arena.set_refused(true);
  return Value::String(text.value_or("{}"));
}

// "/p" for a ClusterPolicy, "ns/p" for a Policy.
std::string_view ScopeOf(const RuleRun& run) {
  return run.Join({run.policy.info.ns, "/", run.policy.info.name});
}

}  // namespace

Value ReadImageNotes(const Value& object, const RuleRun& run) {
  if (!object.is_map()) return Value::EmptyMap();
  const Value annotations = MapAt(MapAt(object, "metadata"), "annotations");
  const Value scoped = ReadNotes(annotations, kScopedNotes, run.arena());
  return MapAt(MapAt(MapAt(scoped, "policies"), ScopeOf(run)), run.rule.name);
}

Value WithImageNotes(const Value& object, const Value& notes, const RuleRun& run) {
  const bool has_notes = notes.size() != 0;
  if (!has_notes && ReadImageNotes(object, run).size() == 0) return object;
  base::Arena& arena = run.arena();
  const Value metadata = MapAt(object, "metadata");
  doc::MapBuilder annotations(MapAt(metadata, "annotations"));
  const Value before = annotations.Build(arena);
  if (has_notes) {
    doc::MapBuilder plain(ReadNotes(before, kPlainNotes, arena));
    for (const doc::MapEntry& note : notes.as_map()) plain.Set(note.key, note.value);
    annotations.Set(kPlainNotes, AsText(plain.Build(arena), arena));
  }
  const Value policies = MapAt(ReadNotes(before, kScopedNotes, arena), "policies");
  const std::string_view scope = ScopeOf(run);
  const Value rules = MapAt(policies, scope);
  doc::MapBuilder scoped;
  scoped.Set("version", Value::Int(1));
  scoped.Set("policies",
             doc::WithEntry(arena, policies, scope,
                            has_notes ? doc::WithEntry(arena, rules, run.rule.name, notes)
                                      : doc::WithoutEntry(arena, rules, run.rule.name)));
  annotations.Set(kScopedNotes, AsText(scoped.Build(arena), arena));
  return doc::WithEntry(arena, object, "metadata",
                        doc::WithEntry(arena, metadata, "annotations", annotations.Build(arena)));
}

}  // namespace portcullis::policy::kyverno::classic
