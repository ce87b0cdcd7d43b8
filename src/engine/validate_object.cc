#include "engine/validate_object.h"

#include "apiserver/complete.h"
#include "apiserver/stored.h"
#include "policy/native/common/webhook_configuration.h"
#include "policy/native/mutating/family.h"
#include "policy/native/validating/family.h"
#include "validation/node.h"

namespace portcullis::engine {
namespace {

// Admission policies, bindings and webhook configurations are validated by the code that loads
// them.
validation::Result ValidateAdmissionObject(const doc::Value& object, base::Arena& arena) {
  namespace native = policy::native;
  const policy::SourceDocument document{.value = object, .span = {}};
  const std::string_view kind = object.StringAt("kind");
  policy::LoadReport report;
  if (kind.ends_with("WebhookConfiguration")) {
    native::ValidateWebhookConfiguration(document, policy::LoadMode::kApiServer, arena, report);
  } else {
    const auto loader =
        kind.starts_with("Mutating") ? native::NewMutatingAdmissionLoader() : native::NewLoader();
    loader->Add(document, policy::LoadMode::kApiServer, arena, report);
  }
  validation::Context context(object, {}, arena);
  validation::Node(context).Adopt(report.errors);
  return {validation::RulesApplied::kFull, context.errors_in_arena()};
}

// Validates the request's object, which must already have its defaults.
validation::Result ValidateCompleted(const match::AdmissionRequest& request,
                                     const schema::TypeTable& types, base::Arena& arena) {
  if (request.kind.group == "admissionregistration.k8s.io") {
    const schema::Kind* kind = types.FindKindOf(request.object);
    if (kind != nullptr && !kind->custom && !kind->plural.empty())
      return ValidateAdmissionObject(request.object, arena);
  }
  return validation::Validate(request.object, request.old_object, types, arena);
}

}  // namespace

validation::Result ValidateObject(const match::AdmissionRequest& request, bool completed,
                                  const schema::TypeTable& types, base::Arena& arena) {
  const bool writes = request.operation == match::Operation::kCreate ||
                      request.operation == match::Operation::kUpdate;
  if (!writes || !request.sub_resource.empty()) return {};
  if (completed) return ValidateCompleted(request, types, arena);
  match::AdmissionRequest copy = request;
  copy.old_object = apiserver::AsStored(copy.old_object, {}, types, arena);
  copy.object = apiserver::CompleteForMutation(copy, types, {}, arena).object;
  copy.object = apiserver::CompleteForValidation(copy, types, arena,
                                                 apiserver::OfflineFacts(copy, {}, arena));
  return ValidateCompleted(copy, types, arena);
}

}  // namespace portcullis::engine
