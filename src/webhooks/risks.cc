#include "webhooks/risks.h"

#include <algorithm>
#include <map>
#include <utility>

#include "functions/x509.h"
#include "go/encoding.h"
#include "go/text.h"
#include "go/time.h"
#include "webhooks/exchange.h"
#include "webhooks/lockout.h"

namespace portcullis::webhooks {
namespace {

using match::ResourcePattern;
using match::Rule;

constexpr std::int64_t kDay = std::int64_t{24} * 60 * 60;
constexpr std::int64_t kSoon = 30 * kDay;

bool Share(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  if (std::ranges::contains(a, "*") || std::ranges::contains(b, "*"))
    return !a.empty() && !b.empty();
  return std::any_of(a.begin(), a.end(),
                     [&](const std::string& item) { return std::ranges::contains(b, item); });
}

bool Within(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  return std::ranges::contains(b, "*") ||
         std::all_of(a.begin(), a.end(),
                     [&](const std::string& item) { return std::ranges::contains(b, item); });
}

bool ShareResource(const ResourcePattern& a, const ResourcePattern& b) {
  return (a.resource == "*" || b.resource == "*" || a.resource == b.resource) &&
         (a.subresource == "*" || b.subresource == "*" || a.subresource == b.subresource);
}

bool WithinResource(const ResourcePattern& a, const ResourcePattern& b) {
  return (b.resource == "*" || a.resource == b.resource) &&
         (b.subresource == "*" || a.subresource == b.subresource);
}

bool IsEverything(const Rule& rule) {
  return std::ranges::contains(rule.groups, "*") &&
         std::any_of(rule.resources.begin(), rule.resources.end(),
                     [](const ResourcePattern& pattern) { return pattern.resource == "*"; });
}

// A namespaceSelector does not apply to such objects. A kind that nobody defines is taken to be
// namespaced.
bool MayMatchOutsideNamespaces(const Rule& rule, const schema::TypeTable& types) {
  if (rule.scope == match::Scope::kNamespaced) return false;
  return std::ranges::any_of(rule.resources, [&](const ResourcePattern& pattern) {
    if (pattern.resource == "namespaces") return false;
    return pattern.resource == "*" || std::ranges::any_of(rule.groups, [&](const auto& group) {
             const schema::Kind* kind = types.PreferredResource(group, pattern.resource);
             return kind != nullptr && !kind->namespaced;
           });
  });
}

// Whether some request meets both hooks, as far as their rules and selectors say.
bool Meet(const Hook& a, const Hook& b, const schema::TypeTable& types) {
  const auto& first = a.core.constraints;
  const auto& second = b.core.constraints;
  if (first.object_selector.Contradicts(second.object_selector)) return false;
  const bool share_namespaces = !first.namespace_selector.Contradicts(second.namespace_selector);
  return std::ranges::any_of(first.rules, [&](const Rule& rule) {
    return std::ranges::any_of(second.rules, [&](const Rule& other) {
      return Overlap(rule, other) &&
             (share_namespaces ||
              (MayMatchOutsideNamespaces(rule, types) && MayMatchOutsideNamespaces(other, types)));
    });
  });
}

std::string DayOf(std::int64_t seconds) { return go::FormatRfc3339({seconds, 0}).substr(0, 10); }

class Finder {
 public:
  Finder(std::span<const Hook> hooks, const schema::TypeTable& types, std::int64_t now,
         std::span<const doc::Value> daemon_sets)
      : hooks_(hooks), types_(types), now_(now), daemon_sets_(daemon_sets) {}

  std::vector<Risk> Run() {
    for (at_ = 0; at_ < hooks_.size(); ++at_) {
      const Hook& hook = hooks_[at_];
      FindIdleRules(hook);
      if (!hook.has_rules()) continue;
      FindLockoutsOf(hook);
      FindOrderDependence(hook);
      FindLongWaits(hook);
      FindBadCertificates(hook);
    }
    return std::move(out_);
  }

 private:
  void Add(bool is_error, std::string path, std::string text, std::string fix,
           Risk::Bundle bundle = Risk::Bundle::kNothing) {
    const Hook& hook = hooks_[at_];
    out_.push_back({at_, is_error, path.empty() ? hook.path() : hook.path() + "." + path,
                    hook.name() + " " + std::move(text), std::move(fix), bundle});
  }

  void FindIdleRules(const Hook& hook) {
    if (!hook.has_rules()) {
      Add(false, "", "has no rules and is never called", "add rules, or remove it");
      return;
    }
    const std::vector<Rule>& rules = hook.core.constraints.rules;
    for (std::size_t i = 0; i < rules.size(); ++i) {
      const std::string path = "rules[" + std::to_string(i) + "]";
      for (std::size_t k = 0; k < rules.size(); ++k) {
        // Of two equal rules the later one is too many.
        if (k == i || !IsCovered(rules[i], rules[k])) continue;
        if (k > i && IsCovered(rules[k], rules[i])) continue;
        Add(false, path, "has a rule that adds nothing to rules[" + std::to_string(k) + "]",
            "remove it");
        break;
      }
      FindWrongScope(rules[i], path);
    }
  }

  // A scope in which none of the named resources lives.
  void FindWrongScope(const Rule& rule, const std::string& path) {
    if (rule.scope != match::Scope::kCluster && rule.scope != match::Scope::kNamespaced) return;
    const bool wants_namespaced = rule.scope == match::Scope::kNamespaced;
    for (const std::string& group : rule.groups) {
      for (const ResourcePattern& pattern : rule.resources) {
        const schema::Kind* kind = types_.PreferredResource(group, pattern.resource);
        if (kind == nullptr || kind->namespaced == wants_namespaced) return;
      }
    }
    Add(false, path + ".scope",
        std::string("has a rule that matches nothing: its resources are ") +
            (wants_namespaced ? "cluster-scoped" : "namespaced"),
        wants_namespaced ? "scope: Cluster" : "scope: Namespaced");
  }

  void FindLockoutsOf(const Hook& hook) {
    const std::vector<Lockout> lockouts = FindLockouts(hook, types_, daemon_sets_);
    const auto certain = std::ranges::find_if(lockouts, &Lockout::is_certain);
    if (hook.core.fail) {
      for (const Lockout& lockout : lockouts) {
        const std::string verb = lockout.is_certain ? "locks" : "can lock";
        Add(lockout.is_certain, "", verb + " the cluster out while it is down: " + lockout.effect,
            lockout.fix);
      }
    } else if (certain != lockouts.end()) {
      Add(false, "timeoutSeconds",
          "matches cluster-critical requests: while it is unresponsive, each one waits for " +
              std::to_string(hook.timeout_seconds) + " s",
          certain->fix);
    }
    const auto& rules = hook.core.constraints.rules;
    const auto wide = std::find_if(rules.begin(), rules.end(), IsEverything);
    if (wide == rules.end() || !hook.core.fail) return;
    Add(false, "rules[" + std::to_string(wide - rules.begin()) + "]",
        "matches resources of every group: while it is down, none of them can be changed",
        "list only the groups and resources that it needs");
  }

  // An earlier hook that does not see what later ones change.
  void FindOrderDependence(const Hook& hook) {
    if (!hook.mutating || hook.reinvoke_if_needed) return;
    std::string later;
    for (std::size_t i = 0; i < hooks_.size(); ++i) {
      const Hook& other = hooks_[i];
      if (!other.mutating || !IsBehind(other, hook) || !Meet(hook, other, types_)) continue;
      later += (later.empty() ? "" : ", ") + other.name();
    }
    if (later.empty()) return;
    Add(false, "reinvocationPolicy",
        "does not see changes made by later webhooks: " + later +
            " (they are called in order of configuration name)",
        "set reinvocationPolicy: IfNeeded if the webhook is idempotent");
  }

  static bool IsBehind(const Hook& a, const Hook& b) {
    return a.configuration == b.configuration ? a.position > b.position
                                              : a.configuration > b.configuration;
  }

  // Mutating hooks are asked one after the other, then all validating ones at once.
  void FindLongWaits(const Hook& hook) {
    if (!hook.mutating) return;
    std::int64_t total = 0;
    std::int64_t longest = 0;
    bool is_last = true;
    std::vector<const Hook*> called = {&hook};  // they all meet each other
    for (const Hook& other : hooks_) {
      const auto meets = [&](const Hook* one) { return Meet(*one, other, types_); };
      if (!std::ranges::all_of(called, meets)) continue;
      if (other.mutating) {
        called.push_back(&other);
        total += other.timeout_seconds;
        is_last = is_last && !IsBehind(other, hook);
      } else {
        longest = std::max<std::int64_t>(longest, other.timeout_seconds);
      }
    }
    constexpr std::int64_t kLimit = HookServer::kDeadline / 1000;
    if (!is_last || total + longest <= kLimit) return;
    Add(false, "timeoutSeconds",
        "and the webhooks that match the same objects may take " + std::to_string(total + longest) +
            " s together, but a request times out after " + std::to_string(kLimit) +
            " s: it then fails, even with failurePolicy Ignore",
        "shorten the timeouts: few webhooks need more than 2 or 3 s");
  }

  void FindBadCertificates(const Hook& hook) {
    const std::string path = "clientConfig.caBundle";
    if (hook.ca_bundle.empty()) {
      if (hook.service_name.empty()) return;
      Add(true, path,
          "has no caBundle, and no public CA signs a certificate for " + hook.service_name + "." +
              hook.service_namespace + ".svc",
          "add the CA certificate, or an injector annotation such as "
          "cert-manager.io/inject-ca-from",
          Risk::Bundle::kWrite);
      return;
    }
    const auto pem = go::Base64Decode(hook.ca_bundle);
    const auto certificates =
        functions::CertificatesOf(pem.ok() ? std::string_view(*pem) : std::string_view());
    if (certificates.empty()) {
      Add(true, path, "has a caBundle without a certificate: every call fails",
          "use base64-encoded PEM certificates", Risk::Bundle::kWrite);
      return;
    }
    FindMismatch(hook, path);
    std::int64_t until = 0;
    bool begun = false;
    for (const functions::CertificateFacts& certificate : certificates) {
      until = std::max(until, certificate.not_after);
      begun = begun || certificate.not_before <= now_;
    }
    const std::string fix = "renew the CA; the bundle can hold both certificates during rotation";
    if (until < now_) {
      Add(true, path, "trusts only certificates that expired on " + DayOf(until), fix);
    } else if (!begun) {
      Add(true, path, "trusts only certificates that are not valid yet", fix);
    } else if (until < now_ + kSoon) {
      Add(false, path, "trusts only certificates that expire on " + DayOf(until), fix,
          Risk::Bundle::kRenew);
    }
  }

  // One server has one certificate: of two bundles for it one is old.
  void FindMismatch(const Hook& hook, const std::string& path) {
    if (hook.service_name.empty()) return;
    const std::string server = hook.service_namespace + "/" + hook.service_name;
    const auto [first, is_new] = bundles_.try_emplace(server, at_);
    if (is_new || hooks_[first->second].ca_bundle == hook.ca_bundle) return;
    Add(false, path,
        "trusts a different CA than " + hooks_[first->second].name() +
            ", which uses the same Service",
        "use the same caBundle for both", Risk::Bundle::kRenew);
  }

  std::span<const Hook> hooks_;
  const schema::TypeTable& types_;
  std::int64_t now_;
  std::span<const doc::Value> daemon_sets_;
  std::size_t at_ = 0;
  std::map<std::string, std::size_t> bundles_;  // by Service: the first hook with one
  std::vector<Risk> out_;
};

}  // namespace

bool Overlap(const Rule& a, const Rule& b) {
  using match::Scope;
  const bool apart = (a.scope == Scope::kCluster && b.scope == Scope::kNamespaced) ||
                     (a.scope == Scope::kNamespaced && b.scope == Scope::kCluster);
  // Versions of one resource are equivalent.
  if (apart || (a.operations & b.operations) == 0 || !Share(a.groups, b.groups)) return false;
  return std::any_of(a.resources.begin(), a.resources.end(), [&](const ResourcePattern& pattern) {
    return std::any_of(b.resources.begin(), b.resources.end(),
                       [&](const ResourcePattern& other) { return ShareResource(pattern, other); });
  });
}

bool IsCovered(const Rule& rule, const Rule& by) {
  if ((rule.operations & ~by.operations) != 0 || !Within(rule.groups, by.groups) ||
      !Within(rule.versions, by.versions) ||
      (by.scope != match::Scope::kAny && by.scope != rule.scope)) {
    return false;
  }
  return std::all_of(
      rule.resources.begin(), rule.resources.end(), [&](const ResourcePattern& pattern) {
        return std::any_of(
            by.resources.begin(), by.resources.end(),
            [&](const ResourcePattern& other) { return WithinResource(pattern, other); });
      });
}

std::vector<Risk> FindRisks(std::span<const Hook> hooks, const schema::TypeTable& types,
                            std::int64_t now, std::span<const doc::Value> daemon_sets) {
  return Finder(hooks, types, now, daemon_sets).Run();
}

}  // namespace portcullis::webhooks
