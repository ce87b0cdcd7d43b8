// Data survives what operators and their tools do. The histories of operator_history.h have led to
// these examples.

#include <string>

#include "json/json.h"
#include "promise_cluster.h"

namespace portcullis::simulation {
namespace {

// Without a pause, the rule draws a new password before the tool writes the saved one over it.
// With `loses_label`, the trigger stops matching before it can take the restored password over.
void APasswordThatIsRestoredOverANewOneStays(PromiseCluster& c, bool is_namespace,
                                             bool keeps_managed_fields, bool loses_label) {
  const Trigger trigger{.kind = is_namespace ? "Namespace" : "Team", .ns = ""};
  c.Apply({.objects = {kPassword, kBinding}, .triggers = {trigger.kind}});
  c.Add(trigger);
  const std::string password = c.ValueOf(kPassword.Key());
  Value saved = c.Find(kPassword.Key());
  for (const char* field : {"uid", "resourceVersion", keeps_managed_fields ? "" : "managedFields"})
    saved = background::WithMetadata(saved, field, {}, c.server().arena());
  c.Remove(trigger.Key());
  c.Rest();
  c.Add(trigger);
  Expect(c.ValueOf(kPassword.Key()) != password);
  c.Patch(kPassword.Key(), json::ToString(saved), {}, "velero");
  if (loses_label) {
    c.Edit(trigger.Key(), R"({"metadata":{"labels":{"on":"no"}}})");
    c.Rest();
    c.Edit(trigger.Key(), R"({"metadata":{"labels":{"on":"yes"}}})");
  }
  c.Rest();
  Expect(c.ValueOf(kPassword.Key()) == password && c.Has(kBinding.Key()));
  Expect(TriggerUidOf(c.Find(kPassword.Key())) == c.Uid(trigger.Key()));
}

// The annotation `deployment.kubernetes.io/revision` starts again at 1 in a new Deployment.
void ADeploymentIsUnchangedInSpiteOfItsRevision(PromiseCluster& c) {
  const Manifest database = kDatabase.In("vault");
  c.Apply({{database}});
  c.Add(Trigger{.spec = R"("template":{"metadata":{"labels":{"v":"1"}}})"});
  const Trigger rolled_out{.spec = R"("template":{"metadata":{"labels":{"v":"2"}}})"};
  c.Edit(rolled_out.Key(), Fill(R"({"spec":{%1}})", {rolled_out.spec}));
  const std::string before = c.Uid(database.Key());
  c.Remove(rolled_out.Key());
  c.Add(rolled_out);
  Expect(!before.empty() && c.Uid(database.Key()) == before);
  Expect(TriggerUidOf(c.Find(database.Key())) == c.Uid(rolled_out.Key()));
}

}  // namespace

void RunOperatorExamples() {
  for (const bool is_namespace : {false, true}) {
    for (const bool keeps_managed_fields : {false, true}) {
      for (const bool loses_label : {false, true})
        Try<APasswordThatIsRestoredOverANewOneStays>(ClusterWide(), is_namespace,
                                                     keeps_managed_fields, loses_label);
    }
  }
  Try<ADeploymentIsUnchangedInSpiteOfItsRevision>(ClusterWide());
}

}  // namespace portcullis::simulation
