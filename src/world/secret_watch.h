#ifndef PORTCULLIS_WORLD_SECRET_WATCH_H_
#define PORTCULLIS_WORLD_SECRET_WATCH_H_

// Notices which Secrets the policies of a run read: parameters and looked-up objects. What a policy
// got may stand in its messages, so the mask learns it before any of them is shown; Secrets that no
// policy read leave the texts alone. What functions make of values is followed, too.
//
//   SecretWatch watch(providers, mask);
//   engine::EvaluateManifest(..., watch.providers(), ...);   // answers as `providers` do
//
// One thread.

#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "input/secrets.h"
#include "provider/providers.h"

namespace portcullis::world {

class SecretWatch {
 public:
  // All is borrowed. Without a mask nothing is watched.
  SecretWatch(const provider::Providers& providers, input::SecretMask* mask);
  // Shows every object that policies look up to the observer, whether it is a Secret or not.
  using Observer = std::function<void(const doc::Value&)>;
  SecretWatch(const provider::Providers& providers, Observer observer);
  SecretWatch(const SecretWatch&) = delete;
  SecretWatch& operator=(const SecretWatch&) = delete;

  // They borrow from this.
  const provider::Providers& providers() const { return providers_; }

 private:
  class WatchedParams final : public provider::Params {
   public:
    WatchedParams(const provider::Params* inner, const Observer& observer)
        : inner_(inner), observer_(observer) {}
    provider::Lookup Find(std::string_view api_version, std::string_view kind, std::string_view ns,
                          std::string_view name) const override;
    std::vector<doc::Value> List(std::string_view api_version, std::string_view kind,
                                 std::string_view ns) const override;
    std::optional<bool> Namespaced(std::string_view api_version,
                                   std::string_view kind) const override;
    std::vector<doc::Value> ListUncached(std::string_view api_version, std::string_view kind,
                                         std::string_view ns) const override;
    bool ShowsLists() const override { return inner_->ShowsLists(); }

   private:
    std::vector<doc::Value> Seen(std::vector<doc::Value> objects) const;

    const provider::Params* inner_;
    const Observer& observer_;
  };

  class WatchedContext final : public provider::KyvernoContext {
   public:
    WatchedContext(const provider::KyvernoContext* inner, const Observer& observer)
        : inner_(inner), observer_(observer) {}
    provider::Lookup GetResource(const provider::ResourceName& resource, std::string_view ns,
                                 std::string_view name, base::Arena& arena) const override;
    provider::Lookup ListResources(const provider::ResourceName& resource, std::string_view ns,
                                   const doc::Value& labels, base::Arena& arena) const override;
    provider::Lookup PostResource(const provider::ResourceName& resource, std::string_view ns,
                                  const doc::Value& payload, base::Arena& arena) const override;
    provider::Lookup ResourceOfKind(std::string_view group, std::string_view version,
                                    std::string_view kind, base::Arena& arena) const override;
    std::optional<bool> Namespaced(std::string_view api_version,
                                   std::string_view kind) const override;
    provider::Lookup Http(const provider::HttpCall& call, base::Arena& arena) const override;
    bool AllowsHttpInNamespacedPolicies() const override;
    provider::Lookup GlobalReference(std::string_view name, std::string_view projection,
                                     base::Arena& arena) const override;
    provider::Lookup ApiPath(std::string_view url_path, base::Arena& arena) const override;
    provider::Lookup ImageData(std::string_view image, base::Arena& arena) const override;

   private:
    provider::Lookup Seen(provider::Lookup answer) const;

    const provider::KyvernoContext* inner_;
    const Observer& observer_;
  };

  class Texts final : public provider::TextWatch {
   public:
    explicit Texts(input::SecretMask* mask) : mask_(mask) {}
    void Note(std::span<const doc::Value> given, const doc::Value& made) const override {
      mask_->Follow(given, made);
    }

   private:
    input::SecretMask* mask_;
  };

  Observer observer_;
  provider::Providers providers_;
  WatchedParams params_;
  WatchedContext context_;
  Texts texts_;
};

}  // namespace portcullis::world

#endif  // PORTCULLIS_WORLD_SECRET_WATCH_H_
