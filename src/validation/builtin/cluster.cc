// The API server's validation rules for APIServices, RuntimeClasses, Leases, Events, Nodes and
// CertificateSigningRequests. Most functions are named after what they check, and the rule tables
// below (see rules.h) apply them to fields.

#include <set>

#include "base/strings.h"
#include "functions/x509.h"
#include "go/encoding.h"
#include "go/text.h"
#include "validation/builtin/rules.h"

namespace portcullis::validation {
namespace {

void BelowLimit(const Node& priority, std::int64_t limit) {
  if (priority.Int() <= 0 || priority.Int() > limit)
    priority.Invalid(Cat("must be positive and less than ", limit));
}

void ApiService(const Node& object) {
  const Node spec = object["spec"];
  const std::string wanted = Cat(spec["version"].Text(), ".", spec["group"].Text());
  for (const std::string_view field : {"generateName", "name"}) {
    const Node name = object["metadata"][field];
    if (name && name != wanted && !name.HasErrors())
      name.Invalid(Cat(R"(must be `spec.version+"."+spec.group`: )", go::GoQuote(wanted)));
  }
  if (!spec["group"] && spec["version"] != "v1")
    spec["group"].Required("only v1 may have an empty group and it better be legacy kube");
  Dns1035Label(spec["version"]);
  BelowLimit(spec["groupPriorityMinimum"], 20'000);
  BelowLimit(spec["versionPriority"], 1000);
  const Node bundle = spec["caBundle"];
  const Node insecure = spec["insecureSkipTLSVerify"];
  if (spec["service"]) {
    if (insecure && bundle) insecure.Invalid("may not be true if caBundle is present");
    return;
  }
  if (bundle) {
    const std::string size = Cat(go::Base64Decode(bundle.Text()).value_or("").size(), " bytes");
    bundle.With(size).Invalid("local APIServices may not have a caBundle");
  }
  if (insecure) insecure.Invalid("local APIServices may not have insecureSkipTLSVerify");
}

void BackendPort(const Node& port) {
  if (port.Int() < 1 || port.Int() > 65'535)
    port.Invalid("port is not valid: must be between 1 and 65535, inclusive");
}

constexpr Rule kApiServiceRows[] = {
    {"APIServiceSpec", "group", kIfSet, Subdomain},
    {"ServiceReference", "namespace name", kRequired},
    {"ServiceReference", "port", kAlways, BackendPort},
    {"APIService", ApiService},
};

void FixedOverhead(const Node& overhead) {
  OverheadAmounts(overhead, overhead["podFixed"].Named("limits"));
}

void DistinctTolerations(const Node& tolerations) {
  std::set<std::vector<std::string_view>> seen;
  for (const Node& item : tolerations.Each()) {
    if (!seen.insert({item["key"].Text(), item["operator"].Text(), item["value"].Text(),
                      item["effect"].Text()})
             .second)
      item.Duplicate();
  }
}

constexpr Rule kRuntimeClassRows[] = {
    {"RuntimeClass", "handler", kRequired, DnsLabel},
    {"Overhead", FixedOverhead},
    {"Scheduling", "nodeSelector", kIfSet, Labels},
    {"Scheduling", "tolerations", kIfSet, DistinctTolerations},
};

void LeaseDuration(const Node& seconds) {
  if (seconds.Int() <= 0) seconds.Invalid("must be greater than 0");
}

constexpr Rule kLeaseRows[] = {
    {"LeaseSpec", "leaseDurationSeconds", kIfSet, LeaseDuration},
    {"LeaseSpec", "leaseTransitions", kIfSet, NonNegative},
};

// Checks the fields that Events have in both the core group and events.k8s.io. The caller passes
// the fields whose names differ between the two groups.
void CommonEvent(const Node& event, const Node& subject, const Node& reporter, const Node& note) {
  const Node about = subject["namespace"];
  const Node own = event["metadata"]["namespace"];
  const bool has_time = static_cast<bool>(event["eventTime"]);
  const bool fits = about ? has_time || own == about.Text()
                          : own == "default" || (has_time && own == "kube-system");
  if (own && !fits) about.Invalid("does not match event.namespace");
  if (!has_time) return;
  NotEmpty(reporter);
  QualifiedName(reporter);
  for (const std::string_view field : {"reportingInstance", "action", "reason"}) {
    NotEmpty(event[field]);
    if (event[field].Text().size() > 128)
      event[field].With("").Invalid("can have at most 128 characters");
  }
  if (note.Text().size() > 1024) note.With("").Invalid("can have at most 1024 characters");
}

void CoreEvent(const Node& event) {
  CommonEvent(event, event["involvedObject"], event["reportingComponent"], event["message"]);
}

void EventsApiEvent(const Node& event) {
  CommonEvent(event, event["regarding"].Named("involvedObject"), event["reportingController"],
              event["note"].Named("message"));
  if (const Node series = event["series"]; series && !series.IsUnchanged()) {
    if (series["count"].Int() < 2) series["count"].With("").Invalid("should be at least 2");
    NotEmpty(series["lastObservedTime"]);
  }
  if (event.Old()) return;
  NotEmpty(event["eventTime"]);
  if (const Node type = event["type"]; !IsOneOf(type.Text(), "Normal Warning"))
    type.With("").Invalid(Cat("has invalid value: ", type.Text()));
  for (const Node& legacy :
       {event["deprecatedFirstTimestamp"].Named("firstTimestamp"),
        event["deprecatedLastTimestamp"].Named("lastTimestamp"),
        event["deprecatedCount"].Named("count"), event["deprecatedSource"].Named("source")}) {
    if (!legacy.IsEmpty()) legacy.With("").Invalid("needs to be unset");
  }
}

constexpr Rule kEventRows[] = {{"Event", EventsApiEvent}};

void NodeObject(const Node& node) {
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (const Node& taint : node["spec"].Named("metadata")["taints"].Each()) {
    constexpr std::string_view kEffects = "NoSchedule PreferNoSchedule NoExecute";
    const Node effect = taint["effect"];
    QualifiedName(taint["key"]);
    LabelValue(taint["value"]);
    NotEmpty(effect);
    if (!effect.IsEmpty() && !IsOneOf(effect.Text(), kEffects)) effect.NotSupported(kEffects);
    if (!seen.emplace(taint["key"].Text(), effect.Text()).second)
      taint.Report(Reason::kDuplicate, taint.Shown(),
                   "taints must be unique by key and effect pair");
  }
}

constexpr Rule kCoreClusterRows[] = {{"Event", CoreEvent}, {"Node", NodeObject}};

void SigningRequest(const Node& request) {
  const std::string pem = go::Base64Decode(request.Text()).value_or("");
  if (!pem.contains("-----BEGIN CERTIFICATE REQUEST-----"))
    request.Report(Reason::kInvalid, {}, "PEM block type must be CERTIFICATE REQUEST");
  // The feature gate CertificateSigningRequestMLDSA is off by default. It does not affect an
  // update, in which the API server keeps the stored request.
  if (!request.Old() && functions::IsMlDsaRequest(pem))
    request.Report(Reason::kInvalid, {}, "ML-DSA keys cannot be used for requests");
}

void KeyUsages(const Node& usages) {
  static const std::vector<std::string_view> kUsages = base::Split(
      "any,cert sign,client auth,code signing,content commitment,crl sign,decipher only,digital "
      "signature,email protection,encipher only,ipsec end system,ipsec tunnel,ipsec user,key "
      "agreement,key encipherment,data encipherment,microsoft sgc,netscape sgc,ocsp signing,s/mime,"
      "server auth,signing,timestamping",
      ',');
  UniqueItems(usages);
  for (const Node& usage : usages.Each()) {
    if (std::ranges::count(kUsages, usage.Text()) == 0)
      usage.Report(Reason::kNotSupported, usage.Shown(), {});
  }
}

void CertificateLifetime(const Node& seconds) {
  if (seconds.Int() < 600)
    seconds.Invalid("may not specify a duration less than 600 seconds (10 minutes)");
}

constexpr Rule kSigningRequestRows[] = {
    {"CertificateSigningRequestSpec", "request", kAlways, SigningRequest},
    {"CertificateSigningRequestSpec", "usages", kRequired, KeyUsages},
    {"CertificateSigningRequestSpec", "signerName", kRequired, SignerName},
    {"CertificateSigningRequestSpec", "expirationSeconds", kIfSet, CertificateLifetime},
};

}  // namespace

constinit const RuleTable kApiServiceRules{"io.k8s.kube-aggregator.pkg.apis.apiregistration.v1",
                                           kApiServiceRows};
constinit const RuleTable kRuntimeClassRules{"node.v1", kRuntimeClassRows};
constinit const RuleTable kLeaseRules{"coordination.v1", kLeaseRows};
constinit const RuleTable kEventRules{"events.v1", kEventRows};
constinit const RuleTable kCoreClusterRules{"core.v1", kCoreClusterRows};
constinit const RuleTable kSigningRequestRules{"certificates.v1", kSigningRequestRows};

}  // namespace portcullis::validation
