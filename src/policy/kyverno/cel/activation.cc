#include <algorithm>

#include "cel/eval/program.h"
#include "cel/k8s/libraries.h"
#include "cel/kyverno/libraries.h"
#include "cel/kyverno/values.h"
#include "doc/edit.h"
#include "policy/common/unknown_namespace.h"
#include "policy/kyverno/cel/evaluate.h"

namespace portcullis::policy::kyverno {
namespace {

const VariablesType& KyvernoVariables() {
  static const VariablesType kType(cel::kKyvernoVariables);
  return kType;
}

doc::Value StringList(std::span<const std::string_view> texts, base::Arena& arena) {
  auto* items = arena.AllocateArray<doc::Value>(texts.size());
  for (std::size_t i = 0; i < texts.size(); ++i) items[i] = doc::Value::String(texts[i]);
  return doc::MakeList(arena, {items, texts.size()});
}

// Kyverno gives every object the namespace of its request.
doc::Value WithNamespace(const doc::Value& object, RequestContext& context) {
  const match::AdmissionRequest& request = context.request;
  if (!object.is_map() || request.ns.empty() || request.kind.kind == "Namespace") return object;
  const doc::Value* metadata = object.Find("metadata");
  const bool has_metadata = metadata != nullptr && metadata->is_map();
  if (has_metadata && metadata->StringAt("namespace") == request.ns) return object;
  return doc::WithEntry(
      context.arena, object, "metadata",
      doc::WithEntry(context.arena, has_metadata ? *metadata : doc::Value::EmptyMap(), "namespace",
                     doc::Value::String(request.ns)));
}

// Kyverno's request holds the objects too, as they came.
doc::Value RequestOf(RequestContext& context, const doc::Value& object) {
  const match::AdmissionRequest& request = context.request;
  doc::MapBuilder builder(context.RequestValue(request.kind, request.resource));
  builder.Set("object", object);
  builder.Set("oldObject", request.old_object);
  return builder.Build(context.arena);
}

// Returns true if the policy judges the creation of a Namespace, which does not exist yet. A policy
// that is off at admission is evaluated only by scans, which see stored objects.
bool AdmitsNewNamespace(const PolicyCommon& policy, const RequestContext& context) {
  const match::AdmissionRequest& request = context.request;
  return request.kind.group.empty() && request.kind.kind == "Namespace" &&
         request.operation == match::Operation::kCreate &&
         (context.purpose == Purpose::kAdmission ||
          (context.admits_new_manifest && policy.admission));
}

}  // namespace

doc::Value Activation::ValueOf(const Expression& expression) {
  // Expressions without a loop would never look at the budget.
  if (const std::string_view problem = context_.Spend(0); !problem.empty()) {
    auto* error = context_.arena.New<doc::ErrorRep>();
    error->message = problem;
    return doc::Value::Error(error);
  }
  cel::EvalOptions options;
  options.host = &context_;
  options.interrupt = context_.interrupt;
  options.cost_limit = policy_.cost_limit;
  const doc::Value value = cel::Evaluate(*expression.program, *this, context_.arena, options).value;
  return CheckedResult(expression, value, context_.arena);
}

bool Activation::IsFalseWithoutGrants(const Expression& expression) const {
  if (!has_grants_) return false;
  Activation unaided(policy_, context_);
  unaided.BindAs(*this);
  unaided.BindExceptions({}, {});
  unaided.BindVariables();
  const doc::Value value = unaided.ValueOf(expression);
  return value.is_bool() && !value.as_bool();
}

Evaluated Activation::Evaluate(const Expression& expression) {
  const doc::Value value = ValueOf(expression);
  if (!value.is_error()) return {Evaluated::State::kValue, value, {}};
  return {Evaluated::State::kError, {}, cel::ErrorMessage(value)};
}

std::string_view Activation::JoinErrors(std::span<const std::string_view> errors) const {
  return context_.arena.JoinAll(errors, "; ");
}

void Activation::BindExceptions(std::span<const std::string_view> images,
                                std::span<const std::string_view> allowed_values) {
  exceptions_ = cel::MakeKyvernoException(context_.arena, StringList(images, context_.arena),
                                          StringList(allowed_values, context_.arena));
  exceptions_bound_ = true;
  has_grants_ = !images.empty() || !allowed_values.empty();
}

void Activation::BindAs(const Activation& other) {
  bound_ = other.bound_;
  unbound_ = other.unbound_;
  request_object_ = other.request_object_;
  requires_namespace_ = other.requires_namespace_;
}

void Activation::Bind(std::string_view name, const doc::Value& value) {
  for (auto& [known, old] : bound_) {
    if (known != name) continue;
    old = value;
    return;
  }
  bound_.emplace_back(name, value);
}

bool Activation::Resolve(std::string_view name, doc::Value& out) {
  if (std::find(unbound_.begin(), unbound_.end(), name) != unbound_.end()) return false;
  for (const auto& [known, value] : bound_) {
    if (known != name) continue;
    out = value;
    return true;
  }
  const match::AdmissionRequest& request = context_.request;
  const bool json = policy_.mode == Mode::kJson;
  if (name == "object") {
    out = json ? request.object : WithNamespace(request.object, context_);
  } else if (name == "oldObject") {
    out = json ? doc::Value::Null() : WithNamespace(request.old_object, context_);
  } else if (name == "request") {
    if (request_.is_null() && !json) {
      request_ = RequestOf(context_, request_object_.value_or(request.object));
    }
    out = request_;
  } else if (name == "namespaceObject") {
    out = doc::Value::Null();
    if (!json && !request.ns.empty() && !AdmitsNewNamespace(policy_, context_)) {
      const provider::Lookup& found = context_.RequestNamespace();
      if (found.found()) {
        out = found.object;
      } else if (requires_namespace_ || found.state == provider::Lookup::State::kUnknown) {
        out = UnknownNamespace(request.ns, context_.arena);
      }
    }
  } else if (name == "authorizer") {
    out = cel::MakeAuthorizer(context_.arena);
  } else if (name == "authorizer.requestResource") {
    out = cel::MakeRequestResource(context_.arena, request.request_resource.group,
                                   request.request_resource.resource, request.request_sub_resource,
                                   request.ns, request.name);
  } else if (name == "exceptions" && exceptions_bound_) {
    out = exceptions_;
  } else if (name == "variables" && variables_bound_) {
    out = Variables(KyvernoVariables());
  } else {
    return cel::KyvernoVariable(name, policy_.info.ns, context_.arena, out);
  }
  return true;
}

}  // namespace portcullis::policy::kyverno
