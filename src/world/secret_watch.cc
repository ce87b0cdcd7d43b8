#include "world/secret_watch.h"

#include <utility>

namespace portcullis::world {

using provider::Lookup;

SecretWatch::SecretWatch(const provider::Providers& providers, Observer observer)
    : observer_(std::move(observer)),
      providers_(providers),
      params_(providers.params, observer_),
      context_(providers.kyverno, observer_),
      texts_(nullptr) {
  if (providers.params != nullptr) providers_.params = &params_;
  if (providers.kyverno != nullptr) providers_.kyverno = &context_;
}

SecretWatch::SecretWatch(const provider::Providers& providers, input::SecretMask* mask)
    : SecretWatch(providers, [mask](const doc::Value& object) { mask->Learn(object); }) {
  if (mask == nullptr || !mask->is_on()) {
    providers_ = providers;
    return;
  }
  texts_ = Texts(mask);
  providers_.texts = &texts_;
}

Lookup SecretWatch::WatchedParams::Find(std::string_view api_version, std::string_view kind,
                                        std::string_view ns, std::string_view name) const {
  Lookup answer = inner_->Find(api_version, kind, ns, name);
  observer_(answer.object);
  return answer;
}

std::vector<doc::Value> SecretWatch::WatchedParams::List(std::string_view api_version,
                                                         std::string_view kind,
                                                         std::string_view ns) const {
  return Seen(inner_->List(api_version, kind, ns));
}

std::vector<doc::Value> SecretWatch::WatchedParams::ListUncached(std::string_view api_version,
                                                                 std::string_view kind,
                                                                 std::string_view ns) const {
  return Seen(inner_->ListUncached(api_version, kind, ns));
}

std::vector<doc::Value> SecretWatch::WatchedParams::Seen(std::vector<doc::Value> objects) const {
  for (const doc::Value& object : objects) observer_(object);
  return objects;
}

std::optional<bool> SecretWatch::WatchedParams::Namespaced(std::string_view api_version,
                                                           std::string_view kind) const {
  return inner_->Namespaced(api_version, kind);
}

Lookup SecretWatch::WatchedContext::Seen(Lookup answer) const {
  observer_(answer.object);
  return answer;
}

Lookup SecretWatch::WatchedContext::GetResource(const provider::ResourceName& resource,
                                                std::string_view ns, std::string_view name,
                                                base::Arena& arena) const {
  return Seen(inner_->GetResource(resource, ns, name, arena));
}

Lookup SecretWatch::WatchedContext::ListResources(const provider::ResourceName& resource,
                                                  std::string_view ns, const doc::Value& labels,
                                                  base::Arena& arena) const {
  return Seen(inner_->ListResources(resource, ns, labels, arena));
}

Lookup SecretWatch::WatchedContext::PostResource(const provider::ResourceName& resource,
                                                 std::string_view ns, const doc::Value& payload,
                                                 base::Arena& arena) const {
  return Seen(inner_->PostResource(resource, ns, payload, arena));
}

Lookup SecretWatch::WatchedContext::ResourceOfKind(std::string_view group, std::string_view version,
                                                   std::string_view kind,
                                                   base::Arena& arena) const {
  return inner_->ResourceOfKind(group, version, kind, arena);
}

std::optional<bool> SecretWatch::WatchedContext::Namespaced(std::string_view api_version,
                                                            std::string_view kind) const {
  return inner_->Namespaced(api_version, kind);
}

Lookup SecretWatch::WatchedContext::Http(const provider::HttpCall& call, base::Arena& arena) const {
  return Seen(inner_->Http(call, arena));
}

bool SecretWatch::WatchedContext::AllowsHttpInNamespacedPolicies() const {
  return inner_->AllowsHttpInNamespacedPolicies();
}

Lookup SecretWatch::WatchedContext::GlobalReference(std::string_view name,
                                                    std::string_view projection,
                                                    base::Arena& arena) const {
  // A projection picks values out of objects: only the entry itself tells that they are Secrets.
  if (!projection.empty()) Seen(inner_->GlobalReference(name, {}, arena));
  return Seen(inner_->GlobalReference(name, projection, arena));
}

Lookup SecretWatch::WatchedContext::ApiPath(std::string_view url_path, base::Arena& arena) const {
  return Seen(inner_->ApiPath(url_path, arena));
}

Lookup SecretWatch::WatchedContext::ImageData(std::string_view image, base::Arena& arena) const {
  return Seen(inner_->ImageData(image, arena));
}

}  // namespace portcullis::world
