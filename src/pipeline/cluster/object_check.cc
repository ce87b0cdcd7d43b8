#include "pipeline/cluster/object_check.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "policy/common/verdict.h"

namespace portcullis::pipeline {

using background::RuleType;

ObjectCheck::ObjectCheck(const Options& options, LiveCluster& cluster,
                         const engine::RequestFacts& facts)
    : options_(options),
      cluster_(cluster),
      facts_(facts),
      validator_(cluster.client(), cluster.view(), background::Evaluator::Use::kReport),
      mutator_(cluster.client(), cluster.view(), background::Evaluator::Use::kReport),
      previews_mutations_(!options.scan.as_admission &&
                          std::ranges::any_of(cluster.view().catalog->policies(),
                                              [](const background::PolicyEntry& policy) {
                                                return policy.Has(RuleType::kMutate) ||
                                                       policy.Has(RuleType::kVerifyImages);
                                              })) {}

base::Result<engine::Answer> ObjectCheck::EvaluatePart(engine::Part part,
                                                       const match::AdmissionRequest& request,
                                                       engine::Options options) {
  background::Evaluator& evaluator = part == engine::Part::kMutation ? mutator_ : validator_;
  options.purpose = policy::Purpose::kReport;
  options.part = part;
  options.places = true;
  options.lists_all_exceptions = options_.lists_all_exceptions;
  options.only = [this, part, only = std::move(options.only)](const policy::PolicyInfo& info) {
    const background::PolicyEntry* policy = cluster_.view().catalog->Find(info);
    return policy != nullptr && cluster_.Evaluates(*policy) && (!only || only(info)) &&
           (part != engine::Part::kMutation || info.type->verb != policy::Verb::kVerifyImages);
  };
  options.manifest = request.object;
  auto answer = evaluator.Evaluate(request, options);
  cluster_.ReportDeniedLookups(evaluator);
  return answer;
}

// Masks secret values in a validation result. This is done here because the output can apply only
// one mask, which is that of the mutations.
void ObjectCheck::MaskRow(policy::ResultRow& row) {
  if (options_.show_secrets || validator_.secrets().empty()) return;
  const auto mask = [this](std::string_view& text) {
    text = arena_.CopyString(validator_.secrets().Masked(std::string(text)));
  };
  for (std::string_view* text : {&row.message, &row.value, &row.expression, &row.path}) mask(*text);
  if (row.coarse_path) mask(*row.coarse_path);
  policy::TextPairs properties(row.properties.begin(), row.properties.end(),
                               base::ArenaAllocator<policy::TextPair>(arena_));
  for (auto& [name, text] : properties) mask(text);
  row.properties = properties;
  row.withheld_exceptions = {};
}

base::Result<engine::Answer> ObjectCheck::Evaluate(const doc::Value& object,
                                                   const engine::Options& options) {
  const background::Catalog& catalog = *cluster_.view().catalog;
  match::AdmissionRequest request = background::RequestFor(*resource_, object);
  if (!options_.userinfo.empty()) {
    PC_ASSIGN(const auto simulated,
              engine::BuildRequest(object, {}, facts_, *catalog.snapshot().types, arena_));
    request.user_info = simulated.user_info;
    request.roles = simulated.roles;
    request.cluster_roles = simulated.cluster_roles;
  }
  PC_ASSIGN(
      const engine::Answer validated,
      EvaluatePart(options_.scan.as_admission ? engine::Part::kAll : engine::Part::kValidation,
                   request, options));
  if (!previews_mutations_) return validated;
  PC_ASSIGN(engine::Answer answer, EvaluatePart(engine::Part::kMutation, request, options));
  base::ArenaVector<policy::ResultRow> rows(answer.rows.begin(), answer.rows.end(),
                                            base::ArenaAllocator<policy::ResultRow>(arena_));
  for (const policy::ResultRow& row : validated.rows) {
    // Classic image rules also run in the mutating phase, so skip rules that already have a row.
    const auto is_same_rule = [&](const policy::ResultRow& other) {
      return other.policy == row.policy && other.rule == row.rule;
    };
    if (std::ranges::none_of(answer.rows, is_same_rule)) MaskRow(rows.emplace_back(row));
  }
  answer.rows = rows;
  return answer;
}

std::optional<engine::ManifestResult> ObjectCheck::Run(const doc::Value& object,
                                                       const engine::Options& options,
                                                       input::SecretMask* secrets) {
  arena_.Reset();
  auto answer = Evaluate(object, options);
  if (!answer.ok()) {
    cluster_.ReportFailure(object, answer.TakeError());
    return std::nullopt;
  }
  if (secrets != nullptr && secrets->is_on())
    *secrets = (previews_mutations_ ? mutator_ : validator_).secrets().Take();
  return engine::ManifestResult{*answer, answer->object, answer->mutated};
}

}  // namespace portcullis::pipeline
