#include "engine/policy_set.h"

#include <algorithm>
#include <iterator>
#include <optional>

#include "base/error.h"
#include "doc/edit.h"
#include "engine/match_key.h"

#include "engine/load_limits.h"
#include "policy/common/kinds.h"
#include "policy/kyverno/cel/family.h"
#include "policy/kyverno/classic/family.h"
#include "policy/kyverno/common/exempt_containers.h"
#include "policy/native/mutating/family.h"
#include "policy/native/validating/family.h"

namespace portcullis::engine {
namespace {

std::string Key(std::string_view resource, std::string_view subresource) {
  std::string key(resource);
  key += '/';
  key += subresource;
  return key;
}

// Whether nobody who reads the documents could tell them apart. Readers bound how deep they are.
bool IsSame(const doc::Value& a, const doc::Value& b) {
  if (a.tag() != b.tag()) return false;
  if (a.is_map()) {
    if (a.bits() == b.bits() && a.size() == b.size()) return true;
    return std::ranges::equal(a.as_map(), b.as_map(),
                              [](const doc::MapEntry& one, const doc::MapEntry& other) {
                                return IsSame(one.key, other.key) && IsSame(one.value, other.value);
                              });
  }
  if (a.is_list()) return std::ranges::equal(a.as_list(), b.as_list(), IsSame);
  return a.is_number() || a.is_bool() ? a.bits() == b.bits() : doc::DataEqual(a, b);
}

std::string NameOf(const doc::Value& document) {
  std::string out(document.StringAt("kind"));
  const doc::Value* metadata = doc::Member(document, "metadata");
  if (metadata == nullptr || !metadata->is_map()) return out;
  for (const char* name : {"namespace", "name"}) {
    out += '\n';
    out += metadata->StringAt(name);
  }
  return out;
}

}  // namespace

std::shared_ptr<const SetDocument> KnownDocuments::Find(const policy::SourceDocument& document,
                                                        policy::LoadMode mode) {
  const auto named = documents_.find(NameOf(document.value));
  if (named == documents_.end()) return nullptr;
  for (const std::weak_ptr<const SetDocument>& one : named->second) {
    std::shared_ptr<const SetDocument> known = one.lock();
    if (known != nullptr && known->mode == mode && known->types_state == document.types_state &&
        IsSame(known->value, document.value)) {
      return known;
    }
  }
  return nullptr;
}

void KnownDocuments::Add(const std::shared_ptr<const SetDocument>& document) {
  documents_[NameOf(document->value)].push_back(document);
}

void KnownDocuments::ForgetOld() {
  for (auto named = documents_.begin(); named != documents_.end();) {
    std::erase_if(named->second, [](const auto& one) { return one.expired(); });
    named = named->second.empty() ? documents_.erase(named) : std::next(named);
  }
}

Index::Index(const policy::FamilySet& set) {
  std::unordered_map<std::string, std::size_t> known;  // places in `entries_`, by MatchKey
  for (std::uint32_t number = 0; number < set.size(); ++number) {
    policy::IndexEntry own = set.index_entry(number);
    if (set.info(number).rejudges_images) policy::kyverno::AddPodUpdates(own);
    const auto [place, is_new] = known.try_emplace(MatchKey(own), entries_.size());
    if (is_new) entries_.push_back(std::move(own));
    const policy::IndexEntry& entry = entries_[entry_of_.emplace_back(place->second)];
    by_namespace_.try_emplace(set.info(number).ns, number, number).first->second.second = number;
    for (const policy::IndexEntry::KindUse& use : entry.kinds) {
      (use.kind.empty() ? any_ : by_kind_[use.kind]).push_back({number, use.operations});
    }
    if (entry.rules.empty() && entry.kinds.empty()) {
      any_.push_back({number, (1U << match::kOperationCount) - 1});
      continue;
    }
    for (const match::Rule& rule : entry.rules) {
      for (const match::ResourcePattern& pattern : rule.resources) {
        // Equivalent resources of other groups and versions keep their plural name (1.8).
        if (pattern.resource == "*" || pattern.subresource == "*") {
          any_.push_back({number, rule.operations});
        } else {
          by_resource_[Key(pattern.resource, pattern.subresource)].push_back(
              {number, rule.operations});
        }
      }
    }
  }
}

void Index::Find(const match::AdmissionRequest& request, base::ArenaVector<std::uint32_t>& out,
                 bool skips_other_namespaces) const {
  const auto bit = BitOf(request.operation);
  const std::size_t start = out.size();
  const auto add_all = [&](std::span<const Posting> postings) {
    for (const Posting& posting : postings) {
      if ((posting.operations & bit) != 0) out.push_back(posting.policy);
    }
  };
  const auto add = [&](std::span<const Posting> postings) {
    if (!skips_other_namespaces) return add_all(postings);
    for (const std::string_view ns : {std::string_view(), request.ns}) {
      const auto found = by_namespace_.find(ns);
      if (found == by_namespace_.end()) continue;
      const auto [first, last] = found->second;
      add_all({std::ranges::lower_bound(postings, first, {}, &Posting::policy),
               std::ranges::upper_bound(postings, last, {}, &Posting::policy)});
    }
  };
  add(any_);
  const std::string_view resource = request.resource.resource;
  const std::string_view part = request.sub_resource;
  base::Arena& arena = out.get_allocator().arena();
  char* key = arena.AllocateArray<char>(resource.size() + part.size() + 1);
  std::copy(resource.begin(), resource.end(), key);
  key[resource.size()] = '/';
  std::copy(part.begin(), part.end(), key + resource.size() + 1);
  const auto it = by_resource_.find(std::string_view(key, resource.size() + part.size() + 1));
  if (it != by_resource_.end()) add(it->second);
  if (const auto kind = by_kind_.find(request.kind.kind); kind != by_kind_.end()) {
    add(kind->second);
  }
  const auto begin = out.begin() + static_cast<std::ptrdiff_t>(start);
  if (!std::is_sorted(begin, out.end())) std::sort(begin, out.end());
  out.erase(std::unique(begin, out.end()), out.end());
}

MutationStage StageOf(const policy::PolicyInfo& policy) {
  const policy::PolicyKind* kind = policy.type;
  if (kind == nullptr) return MutationStage::kWebhooks;
  if (kind->family == policy::Family::kNative) return MutationStage::kNative;
  if (kind->verb == policy::Verb::kVerifyImages) return MutationStage::kPinning;
  if (kind->has_rules) return MutationStage::kRules;
  return kind->namespaced ? MutationStage::kNamespaced : MutationStage::kClusterWide;
}

std::size_t PolicySet::policy_count() const {
  std::size_t count = 0;
  for (const Member& member : families_) count += member.set->size();
  return count;
}

base::ErrorList PolicySet::notes() const {
  base::ErrorList out;
  for (const Member& member : families_) {
    const auto notes = member.set->notes();
    out.insert(out.end(), notes.begin(), notes.end());
  }
  return out;
}

PolicySetBuilder::PolicySetBuilder(KnownDocuments* known)
    : known_(known), set_(std::make_shared<PolicySet>()) {
  if (known_ != nullptr) known_->ForgetOld();
  loaders_.push_back(policy::native::NewMutatingAdmissionLoader());
  loaders_.push_back(policy::native::NewLoader());
  const auto references = std::make_shared<policy::kyverno::CrossReferences>();
  loaders_.push_back(policy::kyverno::classic::NewLoader(references));
  loaders_.push_back(policy::kyverno::NewLoader(references));
}

PolicySetBuilder::~PolicySetBuilder() = default;

bool PolicySetBuilder::Handles(std::string_view api_version, std::string_view kind) const {
  for (const auto& loader : loaders_) {
    if (loader->Handles(api_version, kind)) return true;
  }
  return false;
}

policy::LoadReport PolicySetBuilder::Add(const policy::SourceDocument& document,
                                         policy::LoadMode mode) {
  const std::string_view api_version = document.value.StringAt("apiVersion");
  const std::string_view kind = document.value.StringAt("kind");
  const auto loader = std::ranges::find_if(
      loaders_, [&](const auto& one) { return one->Handles(api_version, kind); });
  if (loader == loaders_.end()) {
    policy::LoadReport report;
    report.errors.emplace_back(base::ErrorCode::kNotFound,
                               "no policy family reads kind " + std::string(kind));
    report.errors.back().span = document.span;
    return report;
  }
  // The stand-in of a self-service exception can equal the exception itself, so it is not reused.
  const bool is_reusable = known_ != nullptr && !document.exception_use.is_untrusted;
  if (is_reusable) {
    if (std::shared_ptr<const SetDocument> known = known_->Find(document, mode)) {
      if (known->loaded != nullptr) (*loader)->Take(*known->loaded, document.span);
      set_->documents_.push_back(known);
      policy::LoadReport report = known->report;
      for (base::Error& error : report.errors) error.span = document.span;
      return report;
    }
  }
  auto out = std::make_shared<SetDocument>();
  out->value = doc::DeepCopy(out->arena, document.value);
  out->mode = mode;
  out->types_state = document.types_state;
  policy::SourceDocument copy = document;
  copy.value = out->value;
  // Only servers keep documents or check writes. What they ignore must not exempt elsewhere.
  if (known_ != nullptr || mode == policy::LoadMode::kWebhook || document.has_new_spec ||
      document.exception_use.is_tenants) {
    LoadWithinLimits(**loader, copy, *out);
  } else {
    out->loaded = (*loader)->Add(copy, mode, out->arena, out->report);
  }
  set_->documents_.push_back(out);
  if (is_reusable) {
    ++known_->compiled_;
    // The native loaders must see an invalid document again, to pair policies and bindings.
    const bool stays_invalid =
        !out->report.errors.empty() && !api_version.starts_with("admissionregistration.k8s.io/");
    if (out->loaded != nullptr || stays_invalid) known_->Add(out);
  }
  return out->report;
}

std::shared_ptr<const PolicySet> PolicySetBuilder::Build(bool unbound_deny) {
  PC_CHECK(set_ != nullptr);
  for (const auto& loader : loaders_) {
    for (std::unique_ptr<const policy::FamilySet>& set : loader->Finish(unbound_deny)) {
      if (set->size() == 0 && set->notes().empty()) continue;
      Index index(*set);
      set_->families_.push_back({std::move(set), std::move(index)});
    }
  }
  loaders_.clear();
  std::vector<PolicySet::Turn>& turns = set_->turns_by_stage_;
  for (std::size_t family = 0; family < set_->families_.size(); ++family) {
    const policy::FamilySet& set = *set_->families_[family].set;
    if (!set.mutates()) continue;
    for (std::uint32_t number = 0; number < set.size(); ++number) {
      const MutationStage stage = StageOf(set.info(number));
      if (number == 0) set_->turns_by_family_.push_back({stage, family});
      if (number == 0 || turns.back().stage != stage) turns.push_back({stage, family, number});
      set_->turns_by_family_.back().last = turns.back().last = number;
    }
  }
  std::ranges::stable_sort(turns, {}, &PolicySet::Turn::stage);
  return std::exchange(set_, nullptr);
}

}  // namespace portcullis::engine
