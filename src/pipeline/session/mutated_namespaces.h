#ifndef PORTCULLIS_PIPELINE_SESSION_MUTATED_NAMESPACES_H_
#define PORTCULLIS_PIPELINE_SESSION_MUTATED_NAMESPACES_H_

// With --check-pods, policies see a Namespace from the manifests as a cluster would store it:
// mutated, and with the LimitRanges and ResourceQuotas that policies generate for it
// (docs/workloads.md).

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "base/arena.h"
#include "doc/value.h"
#include "pipeline/session/generated_limits.h"
#include "provider/providers.h"

namespace portcullis::world {
class DocumentKyvernoContext;
}  // namespace portcullis::world

namespace portcullis::pipeline {

// Holds the mutated Namespaces and their generated limits. Fill it on one thread, and then share it
// as const.
class MutatedNamespaces {
 public:
  // Sets the documents from which the providers answer lookups. They are borrowed. Call it before
  // Add.
  void set_documents(const world::DocumentKyvernoContext& documents) { documents_ = &documents; }
  const world::DocumentKyvernoContext& documents() const { return *documents_; }
  // Stores copies of a Namespace before and after its mutations.
  void Add(const doc::Value& written, const doc::Value& mutated);
  // Returns the mutated form of an object that a lookup has found, or null if it has none.
  const doc::Value* Of(const doc::Value& found) const;
  bool empty() const { return forms_.empty(); }
  GeneratedLimits& limits() { return limits_; }
  const GeneratedLimits& limits() const { return limits_; }

 private:
  const world::DocumentKyvernoContext* documents_ = nullptr;
  GeneratedLimits limits_;
  base::Arena arena_;
  // Maps a Namespace's name to its stored forms before and after the mutations. Each environment
  // may have its own entry.
  std::multimap<std::string, std::pair<doc::Value, doc::Value>, std::less<>> forms_;
};

// Answers lookups like the given providers, but with the mutated Namespaces and their generated
// limits. It borrows its arguments, and is not thread-safe.
class NamespaceOverlay final : private provider::Namespaces, private provider::KyvernoContext {
 public:
  // `viewer` is the manifest that is evaluated. The `hidden` limits are left out.
  NamespaceOverlay(const MutatedNamespaces& mutated, const provider::Providers& providers,
                   const input::Document& viewer,
                   std::span<const GeneratedLimit* const> hidden = {});
  NamespaceOverlay(const NamespaceOverlay&) = delete;
  NamespaceOverlay& operator=(const NamespaceOverlay&) = delete;
  ~NamespaceOverlay() override = default;

  const provider::Providers& providers() const { return own_; }
  // Returns true if any answer differed from the answer of the given providers.
  bool was_used() const { return Uses() != 0; }

 private:
  using Lookup = provider::Lookup;
  using ResourceName = provider::ResourceName;

  Lookup Mutated(Lookup answer) const;
  std::size_t Uses() const { return uses_ + (limits_ ? limits_->uses() : 0); }
  // Returns the kind that the resource serves if limits of that kind are generated, or else "".
  std::string_view GeneratedKindOf(const ResourceName& resource) const;
  // Calls `ask` with a context that reads its objects through this overlay.
  template <class Ask>
  Lookup AskWithOwnObjects(const Ask& ask) const;

  Lookup Find(std::string_view name) const override {
    return Mutated(given_.namespaces->Find(name));
  }
  Lookup GetResource(const ResourceName& resource, std::string_view ns, std::string_view name,
                     base::Arena& arena) const override;
  Lookup ListResources(const ResourceName& resource, std::string_view ns, const doc::Value& labels,
                       base::Arena& arena) const override;
  // These two lookups filter and project the objects that they read, so the objects must be mutated
  // first.
  Lookup ApiPath(std::string_view url_path, base::Arena& arena) const override;
  Lookup GlobalReference(std::string_view name, std::string_view projection,
                         base::Arena& arena) const override;

  Lookup PostResource(const ResourceName& resource, std::string_view ns, const doc::Value& payload,
                      base::Arena& arena) const override {
    return given_.kyverno->PostResource(resource, ns, payload, arena);
  }
  Lookup ResourceOfKind(std::string_view group, std::string_view version, std::string_view kind,
                        base::Arena& arena) const override {
    return given_.kyverno->ResourceOfKind(group, version, kind, arena);
  }
  std::optional<bool> Namespaced(std::string_view api_version,
                                 std::string_view kind) const override {
    return given_.kyverno->Namespaced(api_version, kind);
  }
  Lookup Http(const provider::HttpCall& call, base::Arena& arena) const override {
    return given_.kyverno->Http(call, arena);
  }
  bool AllowsHttpInNamespacedPolicies() const override {
    return given_.kyverno->AllowsHttpInNamespacedPolicies();
  }
  Lookup ImageData(std::string_view image, base::Arena& arena) const override {
    return given_.kyverno->ImageData(image, arena);
  }

  const MutatedNamespaces& mutated_;
  const provider::Providers& given_;
  provider::Providers own_;
  std::optional<LimitOverlay> limits_;
  mutable std::size_t uses_ = 0;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_SESSION_MUTATED_NAMESPACES_H_
