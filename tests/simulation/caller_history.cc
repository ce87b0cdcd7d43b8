#include "caller_history.h"

#include <array>
#include <cstddef>
#include <span>
#include <string_view>

#include "background/cluster/objects.h"
#include "change_history.h"
#include "doc/edit.h"
#include "engine/review.h"
#include "json/json.h"
#include "judge/rules.h"
#include "model.h"

namespace portcullis::simulation {
namespace {

// The first Namespace is excluded, and so is the last Deployment, which lies in it.
constexpr std::array<std::string_view, 8> kCallerKeys = {
    "namespaces//portcullis",   "namespaces//space-1",         "namespaces//space-2",
    "namespaces//space-3",      "deployments/team-0/app-0",    "deployments/team-0/app-1",
    "deployments/team-1/app-0", "deployments/portcullis/app-0"};

// `prefix` is put before the name.
std::string CallerManifest(unsigned object, std::string_view prefix = {}) {
  const std::string_view key = kCallerKeys[object];
  const std::size_t first = key.find('/') + 1;
  const std::size_t last = key.rfind('/');
  if (first == last)
    return Fill(R"({"apiVersion":"v1","kind":"Namespace","metadata":{"name":"%2%1"},"spec":{}})",
                {key.substr(last + 1), prefix});
  return Fill(R"({"apiVersion":"apps/v1","kind":"Deployment",
                  "metadata":{"namespace":"%1","name":"%3%2"},"spec":{}})",
              {key.substr(first, last - first), key.substr(last + 1), prefix});
}

std::string NotingPolicy(const CallerHistory& history) {
  const std::string_view failure = history.fails_closed ? "Fail" : "Ignore";
  std::string classic =
      Fill(R"({"apiVersion":"kyverno.io/v1","kind":"ClusterPolicy","metadata":{"name":"notes"},
      "spec":{"background":false,"failurePolicy":"%1","rules":[{"name":"note",
      "match":{"any":[{"resources":{"kinds":["Namespace","Deployment"],
        "operations":["CREATE","UPDATE","DELETE"]}}]},
      "generate":{"apiVersion":"v1","kind":"ConfigMap","namespace":"notes",
        "name":"by-{{request.userInfo.username}}","data":{"data":{"a":"b"}}}}]}})",
           {failure});
  if (!history.is_cel) return classic;
  return Fill(R"x({"apiVersion":"policies.kyverno.io/v1","kind":"GeneratingPolicy",
        "metadata":{"name":"notes","annotations":{"portcullis/failure-policy":"%1",%2}},"spec":{
        "matchConstraints":{"resourceRules":[{"apiGroups":["","apps"],"apiVersions":["*"],
          "resources":["namespaces","deployments"],"operations":["CREATE","UPDATE","DELETE"]}]},
        "generate":[{"expression":"generator.Apply('notes', [dyn({'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': 'by-' + request.userInfo.username})})])"}]}})x",
              {failure, ModelAnnotation(classic)});
}

// A null `value` removes the field.
Value WithFieldAt(const Value& map, std::span<const std::string_view> path, const Value& value,
                  base::Arena& arena) {
  if (!map.is_map()) return map;
  const Value member = path.size() == 1
                           ? value
                           : WithFieldAt(FieldAt(map, {path[0]}), path.subspan(1), value, arena);
  return member.is_null() ? doc::WithoutEntry(arena, map, path[0])
                          : doc::WithEntry(arena, map, path[0], member);
}

// Fields of a review, with values that the review of no other object would supply.
struct ReviewField {
  std::vector<std::string_view> path;
  std::vector<std::string_view> odd_values = {};  // JSON
};

std::vector<ReviewField> ReviewFields() {
  constexpr std::string_view kNeverStored =
      R"({"group":"authorization.k8s.io","version":"v1","resource":"subjectaccessreviews"})";
  constexpr std::string_view kOtherResource = R"({"group":"","version":"v1","resource":"secrets"})";
  std::vector<ReviewField> out = {
      {{"operation"}, {R"("CREATE")", R"("UPDATE")", R"("DELETE")", R"("CONNECT")"}},
      {{"subResource"}, {R"("status")", R"("scale")", R"("ephemeralcontainers")", R"("other")"}},
      {{"requestSubResource"}, {R"("")", R"("status")"}},
      {{"name"}, {R"("..")"}},
      {{"namespace"}, {R"("notes")"}},
      {{"kind"}},
      {{"kind", "group"}},
      {{"kind", "version"}, {R"("v9")"}},
      {{"kind", "kind"}},
      {{"requestKind"}},
      {{"resource"}, {kNeverStored, kNeverStored, kOtherResource}},
      {{"resource", "group"}},
      {{"resource", "version"}, {R"("v9")"}},
      {{"resource", "resource"}},
      {{"requestResource"}, {kNeverStored}},
      {{"options"}, {R"({"fieldManager":"portcullis"})"}},
      {{"dryRun"}, {"true"}}};
  for (const std::string_view object : {"object", "oldObject"}) {
    out.push_back({{object}});
    out.push_back({{object, "apiVersion"}});
    out.push_back({{object, "kind"}});
    for (const std::string_view field : {"name", "namespace", "uid", "resourceVersion", "labels",
                                         "creationTimestamp", "deletionTimestamp"})
      out.push_back({{object, "metadata", field}});
  }
  return out;
}

}  // namespace

std::string CallerStep::Describe() const {
  constexpr std::array kNames = {
      "create",        "update",         "delete",       "create-and-claim",
      "replay",        "claim-creation", "claim-update", "claim-empty-update",
      "claim-deletion"};
  if (action == CallerAction::kFault) return Step{.action = fault, .wait = wait}.Describe();
  return Fill("%1 %2 with the choices %3, then %4 ms",
              {kNames[static_cast<std::size_t>(action)], kCallerKeys[object],
               std::to_string(choices), std::to_string(wait)});
}

CallerHistory CallerHistory::Draw(std::uint64_t seed) {
  using enum Action;
  constexpr int kSteps = 60;
  constexpr std::array<std::uint64_t, 5> kWaits = {0, 0, 30, 300, 2000};
  constexpr std::array kFaults = {kRestart, kCrash, kCutOff, kErrors,       kLostAnswers,
                                  kLag,     kHeal,  kHeal,   kExpireHistory};
  Dice dice(~seed);
  CallerHistory out{.is_cel = dice.Chance(50), .fails_closed = dice.Chance(70)};
  const bool has_faults = dice.Chance(50);
  unsigned object = 0;
  for (int i = 0; i < kSteps; ++i) {
    // A claim can only succeed beside a real request for the same object.
    if (dice.Chance(40)) object = static_cast<unsigned>(dice.Below(kCallerKeys.size()));
    const auto action =
        static_cast<CallerAction>(dice.Below(static_cast<std::size_t>(CallerAction::kFault)));
    out.steps.push_back({has_faults && dice.Chance(7) ? CallerAction::kFault : action, object,
                         dice.Below(1'000'000), kFaults[dice.Below(kFaults.size())],
                         kWaits[dice.Below(kWaits.size())]});
  }
  // In one seed of three, idle connections fall silent before some of the real requests.
  for (std::size_t at = out.steps.size(); seed % 3 == 1 && at-- != 0;) {
    if (out.steps[at].action <= CallerAction::kDelete && dice.Chance(25))
      out.steps.insert(out.steps.begin() + static_cast<std::ptrdiff_t>(at),
                       {.action = CallerAction::kFault, .fault = kSilence});
  }
  return out;
}

CallerActor::CallerActor(Cluster& cluster, const CallerHistory& history)
    : cluster_(cluster), server_(cluster.server()) {
  constexpr std::uint64_t kUntilSettled = 4000;
  PrepareTeams(cluster);
  server_.AddResource({.group = "authorization.k8s.io",
                       .version = "v1",
                       .plural = "subjectaccessreviews",
                       .kind = "SubjectAccessReview"});
  cluster.Create(R"({"kind":"Namespace","metadata":{"name":"notes"}})");
  for (const unsigned object : {0U, 1U, 4U, 7U}) cluster.Create(CallerManifest(object));
  cluster.Create(NotingPolicy(history));
  cluster.StartReplicas();
  cluster.RunFor(kUntilSettled);
}

Value CallerActor::ReviewOf(const Value& before, const Value& after) {
  const Value& object = after.is_null() ? before : after;
  const bool is_namespace = object.StringAt("kind") == "Namespace";
  const std::string_view group = is_namespace ? "" : "apps";
  const std::string kind =
      Fill(R"({"group":"%1","version":"v1","kind":"%2"})", {group, object.StringAt("kind")});
  const std::string resource = Fill(R"({"group":"%1","version":"v1","resource":"%2"})",
                                    {group, is_namespace ? "namespaces" : "deployments"});
  return server_.Parse(Fill(
      R"({"kind":%1,"requestKind":%1,"resource":%2,"requestResource":%2,"operation":"%3",
          "name":"%4","namespace":"%5","oldObject":%6,"object":%7})",
      {kind, resource,
       before.is_null()  ? "CREATE"
       : after.is_null() ? "DELETE"
                         : "UPDATE",
       MetadataField(object, "name"), MetadataField(object, is_namespace ? "name" : "namespace"),
       json::ToString(before), json::ToString(after)}));
}

Value CallerActor::StoredOrInvented(unsigned object) {
  const Value stored = server_.Find(std::string(kCallerKeys[object]));
  if (!stored.is_null()) return stored;
  base::Arena& arena = server_.arena();
  const Value invented = background::WithMetadata(server_.Parse(CallerManifest(object)), "uid",
                                                  doc::MakeString(arena, Next("invented")), arena);
  return background::WithMetadata(invented, "resourceVersion", Value::String("5"), arena);
}

Value CallerActor::Altered(const Value& review, Dice& dice) {
  static const std::vector<ReviewField> kFields = ReviewFields();
  const ReviewField& field = kFields[dice.Below(kFields.size())];
  const Value other = StoredOrInvented(static_cast<unsigned>(dice.Below(kCallerKeys.size())));
  Value value = ReviewOf(other, other);
  for (const std::string_view key : field.path) value = FieldAt(value, {key});
  if (!field.odd_values.empty() && dice.Chance(70))
    value = server_.Parse(field.odd_values[dice.Below(field.odd_values.size())]);
  return WithFieldAt(review, field.path, dice.Chance(25) ? Value() : value, server_.arena());
}

void CallerActor::Post(FalseReview review, Dice& dice) {
  base::Arena& arena = server_.arena();
  for (std::uint64_t left = dice.Below(4); left != 0; --left)
    review.request = Altered(review.request, dice);
  const std::string user = Next("stranger");
  review.request = doc::WithEntry(arena, review.request, "uid", doc::MakeString(arena, user));
  review.request = doc::WithEntry(arena, review.request, "userInfo",
                                  server_.Parse(Fill(R"({"username":"%1"})", {user})));
  const base::Result<match::AdmissionRequest> request = engine::ReadRequest(review.request);
  if (!request.ok()) return;
  review.writes_before = server_.log().size();
  const unsigned forbidden = cluster_.observations().forbidden_trigger_reads;
  cluster_.ReceiveReview(*request);
  review.met_forbidden_read = cluster_.observations().forbidden_trigger_reads != forbidden;
  posted_.push_back(review);
}

// Another webhook shows the stranger the new object, before or after ours is called.
void CallerActor::CreateAndClaim(unsigned object, Dice& dice) {
  const std::string user = Next("user");
  const bool is_late = dice.Chance(50);
  cluster_.ShowRequests([&](const match::AdmissionRequest& real, bool is_answered) {
    if (real.user_info.StringAt("username") != user || is_answered != is_late) return;
    const Value other = StoredOrInvented(static_cast<unsigned>(dice.Below(kCallerKeys.size())));
    const Value body = background::WithMetadata(
        other, "uid", FieldAt(real.object, {"metadata", "uid"}), server_.arena());
    // It names its own object, but may send the body of another.
    Value review = ReviewOf({}, real.object);
    if (dice.Chance(40)) review = doc::WithEntry(server_.arena(), review, "object", body);
    Post({.request = review, .own_object = real.object, .follows_real_review = is_late}, dice);
  });
  cluster_.Create(CallerManifest(object), user);
  cluster_.ShowRequests(nullptr);
}

void CallerActor::Play(const CallerStep& step) {
  using enum CallerAction;
  Dice dice(step.choices);
  const std::string key(kCallerKeys[step.object]);
  base::Arena& arena = server_.arena();
  const auto post = [&](const Value& before, const Value& after) {
    cluster_.Complete([&] { Post({.request = ReviewOf(before, after)}, dice); });
  };
  const Value labels = server_.Parse(Fill(R"({"tier":"%1"})", {std::to_string(dice.Below(3))}));
  const Value object = StoredOrInvented(step.object);
  if (step.action == kCreate)
    cluster_.Create(CallerManifest(step.object, dice.Chance(30) ? kRenamedPrefix : ""),
                    Next("user"));
  if (step.action == kUpdate)
    cluster_.Patch(key, Fill(R"({"metadata":{"labels":%1}})", {json::ToString(labels)}), {},
                   Next("user"));
  if (step.action == kDelete && step.object != 0) cluster_.Delete(key, {}, Next("user"));
  if (step.action == kCreateAndClaim) CreateAndClaim(step.object, dice);
  if (step.action == kReplay) {
    std::vector<Write> past;
    for (const Write& write : server_.log()) {
      if (write.Key() == key) past.push_back(write);
    }
    if (!past.empty()) {
      const Write& write = past[dice.Below(past.size())];
      post(write.before, write.after);
    }
  }
  if (step.action == kClaimCreation) post({}, object);
  if (step.action == kClaimUpdate)
    post(object, background::WithMetadata(object, "labels", labels, arena));
  if (step.action == kClaimEmptyUpdate)
    post(object, dice.Chance(50)
                     ? background::WithMetadata(object, "generation", Value::Int(77), arena)
                     : doc::WithEntry(arena, object, "spec", server_.Parse(R"({"extra":{}})")));
  if (step.action == kClaimDeletion) post(object, {});
  if (step.action == kFault) PlayFault(cluster_, step.fault);
  cluster_.RunFor(step.wait);
}

}  // namespace portcullis::simulation
