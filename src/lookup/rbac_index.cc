// Indexes a cluster's RBAC bindings by subject, and its roles by name, to find a user's roles and
// to authorize requests without asking the API server.

#include "lookup/rbac_index.h"

#include <algorithm>
#include <functional>
#include <mutex>

#include "base/shrink.h"
#include "doc/accessors.h"
#include "json/json.h"

namespace portcullis::lookup {

using apiserver::RbacBinding;

RbacEntry RbacEntryOf(std::string_view kind, const doc::Value& object) {
  if (kind.ends_with("Binding"))
    return apiserver::ReadBinding(object, kind == "ClusterRoleBinding");
  const doc::Value metadata = doc::MapAt(object, "metadata");
  StoredRole role{std::string(metadata.StringAt("namespace")),
                  std::string(metadata.StringAt("name")),
                  json::ToString(doc::Value::List(doc::Items(object, "rules")))};
  base::ShrinkToFit(role.rules);
  return role;
}

RbacIndex::Key RbacIndex::Item::key() const {
  constexpr std::string_view kNone;
  if (const auto* role = std::get_if<StoredRole>(entry.get()))
    return {kNone, role->ns, role->name, kNone};
  const auto& binding = std::get<RbacBinding>(*entry);
  const std::string_view binding_ns = binding.ns;
  std::string_view subject_ns;
  if (subject->kind == "ServiceAccount")
    subject_ns = subject->ns.empty() ? binding.ns : subject->ns;
  return {subject->kind, subject_ns, subject->name,
          binding.role_kind == "ClusterRole" ? binding_ns : kNone};
}

bool RbacIndex::ByKey::operator()(const Item& a, const Item& b) const {
  const auto order = a.key() <=> b.key();
  return order == 0 ? a.entry < b.entry : order < 0;
}

std::vector<RbacIndex::Item> RbacIndex::ItemsOf(const RbacEntryPtr& entry) {
  if (entry == nullptr) return {};
  const auto* binding = std::get_if<RbacBinding>(entry.get());
  if (binding == nullptr) return {Item{entry}};
  std::vector<Item> out;
  for (const apiserver::RbacSubject& subject : binding->subjects) {
    if (!subject.kind.empty()) out.push_back({entry, &subject});
  }
  return out;
}

void RbacIndex::Apply(std::span<const Change> changes) {
  const std::lock_guard lock(mutex_);
  for (const Change& change : changes) {
    for (const Item& item : ItemsOf(change.before)) items_.erase(item);
    for (Item& item : ItemsOf(change.after)) items_.insert(std::move(item));
  }
}

std::size_t RbacIndex::DigestOfGrantsTo(const std::string& ns) const {
  const std::shared_lock lock(mutex_);
  std::size_t out = 0;
  const auto add = [&](std::string_view kind, std::string_view subject_ns, std::string_view name,
                       bool is_prefix) {
    for (auto item = items_.lower_bound(Key(kind, subject_ns, name, "")); item != items_.end();
         ++item) {
      const auto [its_kind, its_ns, its_name, scope] = item->key();
      if (its_kind != kind || its_ns != subject_ns ||
          !(is_prefix ? its_name.starts_with(name) : its_name == name))
        return;
      const auto& binding = std::get<RbacBinding>(*item->entry);
      if (!binding.cluster) continue;
      if (const auto role = items_.find(Key("", "", binding.role_name, "")); role != items_.end())
        out += std::hash<std::string>()(std::string(its_name) +
                                        std::get<StoredRole>(*role->entry).rules);
    }
  };
  add("ServiceAccount", ns, "", /*is_prefix=*/true);
  add("User", "", "system:serviceaccount:" + ns + ":", /*is_prefix=*/true);
  add("Group", "", "system:serviceaccounts:" + ns, /*is_prefix=*/false);
  add("Group", "", "system:serviceaccounts", /*is_prefix=*/false);
  add("Group", "", "system:authenticated", /*is_prefix=*/false);
  return out;
}

bool OwnGrants::HaveChanged(const Cache& cache) {
  const auto kind =
      std::ranges::find_if(cache.look_ups, [](const auto& one) { return one->rbac != nullptr; });
  const std::size_t digest =
      kind == cache.look_ups.end() ? 0 : (*kind)->rbac->DigestOfGrantsTo(ns_);
  return std::exchange(digest_, digest) != digest;
}

class RbacIndex::Reader final : public provider::Authorizer {
 public:
  explicit Reader(std::shared_ptr<const RbacIndex> index) : index_(std::move(index)) {}

  void VisitRolesIn(std::string_view request_ns, std::string_view username,
                    std::span<const std::string_view> groups, RoleVisitor visit) const override {
    const std::shared_lock lock(index_->mutex_);
    VisitBindings(request_ns, username, groups, [&](const RbacBinding& binding) {
      apiserver::VisitRoleOf(binding, request_ns, visit);
    });
  }

  // Decides the request by giving only the user's own bindings and their roles to the offline RBAC
  // authorizer.
  provider::AuthorizationDecision Authorize(
      const provider::AuthorizationRequest& request) const override {
    const std::vector<std::string_view> groups(request.user.groups.begin(),
                                               request.user.groups.end());
    const std::shared_lock lock(index_->mutex_);
    std::vector<const RbacBinding*> bindings;
    VisitBindings(request.ns, request.user.username, groups, [&](const RbacBinding& binding) {
      if (binding.cluster || binding.ns == request.ns) bindings.push_back(&binding);
    });
    // The bindings are sorted because the decision's reason names the first one that allows the
    // request.
    std::ranges::sort(bindings, {}, &RbacBinding::name);
    auto authorizer = apiserver::RbacAuthorizer::WithoutBuiltins();
    for (const RbacBinding* binding : bindings) {
      authorizer.AddBinding(*binding);
      AddRoleOf(*binding, authorizer);
    }
    return authorizer.Authorize(request);
  }

 private:
  void AddRoleOf(const RbacBinding& binding, apiserver::RbacAuthorizer& authorizer) const {
    const std::string_view ns = binding.role_kind == "Role" ? binding.ns : std::string_view();
    const auto found = index_->items_.find(Key("", ns, binding.role_name, ""));
    if (found == index_->items_.end()) return;
    const auto& role = std::get<StoredRole>(*found->entry);
    base::Arena arena;
    if (const auto rules = json::Parse(role.rules, arena); rules.ok())
      authorizer.AddRole(role.ns, role.name, rules->as_list());
  }

  void VisitBindings(std::string_view request_ns, std::string_view username,
                     std::span<const std::string_view> groups,
                     absl::FunctionRef<void(const RbacBinding&)> visit) const {
    const auto visit_key = [&](const Key& key) {
      const auto& items = index_->items_;
      for (auto item = items.lower_bound(key); item != items.end() && item->key() == key; ++item)
        visit(std::get<RbacBinding>(*item->entry));
    };
    const auto visit_subject = [&](std::string_view kind, std::string_view ns,
                                   std::string_view name) {
      visit_key({kind, ns, name, ""});
      if (!request_ns.empty()) visit_key({kind, ns, name, request_ns});
    };
    visit_subject("User", "", username);
    for (const std::string_view group : groups) visit_subject("Group", "", group);
    constexpr std::string_view kAccountPrefix = "system:serviceaccount:";
    if (!username.starts_with(kAccountPrefix)) return;
    const std::string_view account = username.substr(kAccountPrefix.size());
    if (const std::size_t colon = account.find(':'); colon != 0 && colon != std::string_view::npos)
      visit_subject("ServiceAccount", account.substr(0, colon), account.substr(colon + 1));
  }

  const std::shared_ptr<const RbacIndex> index_;
};

std::shared_ptr<const provider::Authorizer> RbacIndex::AuthorizerOf(
    std::shared_ptr<const RbacIndex> index) {
  return std::make_shared<Reader>(std::move(index));
}

}  // namespace portcullis::lookup
