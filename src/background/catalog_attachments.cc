// The members of Catalog that are about exceptions and bindings.

#include "background/catalog.h"
#include "background/cluster/objects.h"
#include "model/exception.h"

namespace portcullis::background {

void Catalog::AddAttachments(const world::PolicySources& sources) {
  std::map<std::string_view, std::uint64_t> by_policy_name;  // of trusted classic exceptions
  for (const world::PolicySource& source : sources.all()) {
    const input::Document& document = source.document;
    if (!source.loaded || policy::FindPolicyKind(document.kind) != nullptr) continue;
    const auto derive = [&] { return Attachment::Of(document.root, source.use); };
    const Attachment& attachment = source.compiled->Derived<Attachment>(derive);
    if (attachment.key.empty()) {
      bindings_digest_ += attachment.digest;
      continue;
    }
    exceptions_.emplace(attachment.key, &attachment);
    exception_uids_[attachment.key] = MetadataField(document.root, "uid");
    exception_generations_[exception_uids_[attachment.key]] =
        IntegerAt(document.root, {"metadata", "generation"});
    if (source.use.is_tenants) continue;
    // Exceptions are keyed by the policy name as written, because an exception for containers never
    // stops a generate or mutate-existing rule.
    for (const model::PolicyReference& reference :
         model::DecodeException(document.root).references) {
      if (reference.is_classic) by_policy_name[reference.written] += attachment.spec_digest;
    }
  }
  for (TriggerRule& rule : rules_) {
    const auto found = by_policy_name.find(rule.policy->Name());
    if (!rule.is_cel() && found != by_policy_name.end()) rule.exceptions_digest = found->second;
  }
}

std::uint64_t Catalog::AttachedDigest(std::int64_t now) const {
  std::uint64_t out = bindings_digest_;
  for (const auto& [key, exception] : exceptions_) out += exception->DigestAt(now);
  return out;
}

std::map<std::string, std::uint64_t> Catalog::DigestsByNamespace(const PolicyEntry& policy,
                                                                 bool namespaced,
                                                                 std::int64_t now) const {
  const std::string& own = policy.info->ns;
  std::map<std::string, std::uint64_t> out{{own, static_cast<std::uint64_t>(policy.digest)}};
  const auto add = [&](const Attachment& exception) {
    if (!exception.namespaces || (!namespaced && exception.reaches_cluster_scope)) {
      out[own] += exception.DigestAt(now);
      return;
    }
    for (const std::string& ns : *exception.namespaces) {
      if (own.empty() || own == ns) out[ns] += exception.DigestAt(now);
    }
  };
  for (const std::string& key : policy.info->exceptions) {
    for (auto [one, end] = exceptions_.equal_range(key); one != end; ++one) add(*one->second);
  }
  return out;
}

bool Catalog::HasException(const doc::Value& stored) const {
  const auto found = exception_generations_.find(MetadataField(stored, "uid"));
  return found != exception_generations_.end() &&
         found->second == IntegerAt(stored, {"metadata", "generation"});
}

std::uint64_t Catalog::ExceptionsDigest(const TriggerRule& rule, std::int64_t now) const {
  if (!rule.is_cel()) return rule.exceptions_digest;
  std::uint64_t out = 0;
  for (const std::string& key : rule.policy->info->exceptions) {
    for (auto [one, end] = exceptions_.equal_range(key); one != end; ++one)
      out += one->second->DigestAt(now);
  }
  return out;
}

std::string_view Catalog::ExceptionUid(std::string_view key) const {
  const auto found = exception_uids_.find(key);
  return found == exception_uids_.end() ? std::string_view() : found->second;
}

}  // namespace portcullis::background
