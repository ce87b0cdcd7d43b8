// Converts a cleanup policy into a DeletingPolicy. The result must agree with
// src/policy/kyverno/classic/cleanup.cc.

#include "convert/language/conditions.h"
#include "convert/rules/documents.h"
#include "convert/rules/spec_writer.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "doc/edit.h"
#include "policy/kyverno/classic/existing.h"

namespace portcullis::convert {
namespace {

// Returns a match block, or one of its filters, with each ambiguous kind qualified by the API group
// that a cleanup policy resolves it to.
doc::Value WithResolvedKinds(doc::Value block, Job& job) {
  base::Arena& arena = job.arena();
  for (const std::string_view list : {"any", "all"}) {
    doc::ListBuilder filters;
    for (const doc::Value& filter : doc::Items(block, list))
      filters.Add(WithResolvedKinds(filter, job));
    if (filters.size() != 0) block = doc::WithEntry(arena, block, list, filters.Build(arena));
  }
  const doc::Value resources = MapAt(block, "resources");
  doc::ListBuilder kinds;
  for (std::string text : doc::StringsAt(resources, "kinds")) {
    const auto written = policy::kyverno::classic::KindPattern::Parse(text);
    const auto meant = ResolveGroup(written, job.types());
    if (!meant.ok()) {
      job.Decline(meant.error().message);
    } else if (meant->group != written.group && written.subresource.empty() &&
               job.types().KindsNamed(written.kind).size() > 1) {
      text = meant->group + "/" + meant->version + "/" + meant->kind;
    }
    kinds.Add(doc::MakeString(arena, text));
  }
  if (kinds.size() == 0) return block;
  return doc::WithEntry(arena, block, "resources",
                        doc::WithEntry(arena, resources, "kinds", kinds.Build(arena)));
}

}  // namespace

void ConvertCleanup(const Source& source, Job& job, Drafts& out) {
  const Job::Place place(job, "spec", false);
  base::Arena& arena = job.arena();
  const doc::Value selected = WithResolvedKinds(MapAt(source.spec, "match"), job);
  Rule rule{source.spec, "spec", source.name, "", ForListing(ResourcesOf(selected, job), job)};
  for (const Resource& resource : rule.selection.resources) {
    if (!resource.subresource.empty()) job.Decline("a DeletingPolicy must name whole kinds");
  }
  BlockReading reading;
  reading.object = Name("object");
  reading.has_request = reading.has_requester = false;
  reading.has_own_labels = reading.emptied_lists_match_nothing = true;
  const Expr matches = InBlock(selected, rule.selection, reading, job);
  reading.has_own_labels = reading.emptied_lists_match_nothing = false;
  reading.selects_namespaces = true;
  const Expr is_excluded = InBlock(MapAt(source.spec, "exclude"), rule.selection, reading, job);

  // A cleanup runs on a schedule, so there is no admission request.
  Request request;
  request.object = request.object_in_braces = request.old_object = Always(State::kMissing);
  request.policy_namespace = source.ns;
  const Scope scope = Scope(job, request)
                          .With("request", Always(Map({})))
                          .With("target", ObjectOf(Name("object"), rule.selection.resources, job))
                          .WithContext(source.spec);
  // An object is not deleted if the conditions end in an error for it.
  const Verdict verdict = TranslateConditions(source.spec, "conditions", scope);

  SpecWriter writer(rule.selection, source, job);
  std::vector<doc::Value> conditions;
  for (const auto& [name, test] :
       {std::pair{"match", matches}, std::pair{"not-excluded", Not(is_excluded)},
        std::pair{"conditions", And(verdict.holds, Not(verdict.error))}}) {
    if (!IsTrue(Simplify(test)))
      conditions.push_back(writer.Named(name, writer.Write(test, Type::kBool)));
  }
  const SpecWriter::Members head{
      {"schedule", doc::FieldAt(source.spec, "schedule")},
      {"deletionPropagationPolicy", doc::FieldAt(source.spec, "deletionPropagationPolicy")}};
  out.push_back(writer.MakeDraft(
      "DeletingPolicy", "", {rule},
      writer.Finish({}, head, {{"conditions", doc::MakeList(arena, conditions)}})));
}

}  // namespace portcullis::convert
