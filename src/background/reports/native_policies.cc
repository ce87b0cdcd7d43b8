#include "background/reports/native_policies.h"

#include <string_view>
#include <utility>

#include "background/cluster/objects.h"
#include "json/json.h"

namespace portcullis::background {
namespace {

std::shared_ptr<const Catalog> CompileNative(Environment& env, const std::string& text) {
  world::Options options;
  options.unbound_deny = true;
  options.mode = policy::LoadMode::kApiServer;
  input::DocumentStream stream({input::TextInput("native policies", text)}, {input::kKeepAll});
  world::Builder builder(options);
  for (input::Document document; stream.Next(&document);)
    builder.Add(document, world::Given::kPolicyFolder);
  auto catalog = std::make_shared<const Catalog>(builder, builder.Build());
  for (const world::PolicySource& source : builder.policies().all()) {
    if (!source.report.errors.empty())
      env.Fail(Controller::kReports, std::string(source.document.name()),
               source.report.errors.front());
  }
  return catalog->policies().empty() ? nullptr : catalog;
}

}  // namespace

NativePolicies::NativePolicies(Environment& env, std::function<void()> changed)
    : changed_(std::move(changed)), jobs_(env) {
  for (const std::string_view plural :
       {"validatingadmissionpolicies", "validatingadmissionpolicybindings",
        "mutatingadmissionpolicies", "mutatingadmissionpolicybindings"}) {
    const ResourcePtr resource =
        env.client.resources()->Find("admissionregistration.k8s.io", {}, plural);
    if (resource == nullptr || env.has_native_policies ||
        (plural.starts_with("mutating") && !env.tuning.reports_native_mutations))
      continue;
    const auto store = [resource](const doc::Value& object, const std::string*) {
      base::Arena arena;
      doc::Value kept = doc::WithoutEntry(arena, resource->Typed(object, arena), "status");
      for (const std::string_view field : {"managedFields", "resourceVersion"})
        kept = WithMetadata(kept, field, {}, arena);
      return json::ToString(kept);
    };
    informers_.emplace_back(
        env.client.api(), env.complaints,
        kube::WatchTarget{.path = resource->Path(),
                          .label_selector = plural.ends_with("bindings")
                                                ? ""
                                                : "reports.kyverno.io/enabled=true"},
        store, [this] { Load(); });
  }
  is_ready_ = informers_.empty();
}

void NativePolicies::Load() {
  std::string text = "---\n";
  for (const auto& informer : informers_) {
    if (!informer.is_synced() && informer.problem_status() != 403) return;
    for (const auto& [key, entry] : informer.entries()) text += entry.stored + "\n---\n";
  }
  if (text == std::exchange(loaded_, text)) return;
  jobs_.Run([text](Environment& env) { return CompileNative(env, text); },
            [this, text](std::shared_ptr<const Catalog> catalog) {
              if (text != loaded_) return;
              catalog_ = std::move(catalog);
              is_ready_ = true;
              changed_();
            });
}

}  // namespace portcullis::background
