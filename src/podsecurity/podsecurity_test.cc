#include "podsecurity/podsecurity.h"

#include <gtest/gtest.h>

#include "doc/edit.h"
#include "json/json.h"
#include "podsecurity/kyverno.h"

namespace portcullis::podsecurity {
namespace {

// What Check finds, as `check: path path, ...`.
std::string Found(const char* pod, const Question& question) {
  base::Arena arena;
  const auto parsed = json::Parse(pod, arena);
  if (!parsed.ok()) return parsed.error().message;
  const auto found = Check(*parsed, question, arena);
  if (!found.ok()) return found.error().message;
  std::string text;
  for (const Violation& violation : *found) {
    if (!text.empty()) text += ", ";
    text += violation.check;
    text += ':';
    for (const FieldError& error : violation.errors) text += " " + std::string(error.path);
  }
  return text;
}

std::string Fails(const char* object, std::string_view level, std::string_view version,
                  std::span<const Exclusion> exclusions = {}) {
  base::Arena arena;
  const doc::Value parsed = *json::Parse(object, arena);
  const auto pod = FindPod(parsed, arena);
  if (!pod.ok()) return pod.error().message;
  const auto found = Check(
      *pod,
      {.level = *ParseLevel(level), .version = *ParseVersion(version), .exclusions = exclusions},
      arena);
  if (!found.ok()) return found.error().message;
  return found->empty() ? PassText("r")
                        : FailureText("r", level, version, parsed.StringAt("kind"), *found);
}

TEST(PodSecurity, AnExclusionOfAnotherHostNamespaceKeepsThatOfCgroups) {
  const char* pod =
      R"({"spec": {"hostPID": true, "containers": [{"name": "a", "hostCgroupNamespace": true}]}})";
  const Exclusion pid{"Host Namespaces", {}, "spec.hostPID", {"true"}};
  EXPECT_EQ(Found(pod, {.exclusions = {&pid, 1}}),
            "hostNamespaces: spec.containers[0].hostCgroupNamespace");
  const Exclusion cgroups{
      "Host Namespaces", {}, "spec.containers[*].hostCgroupNamespace", {"true"}};
  EXPECT_EQ(Found(pod, {.exclusions = {&cgroups, 1}}), "hostNamespaces: spec.hostPID");
}

TEST(PodSecurity, Versions) {
  EXPECT_EQ(ParseVersion("v1.24"), 24);
  EXPECT_EQ(ParseVersion("latest"), kLatest);
  EXPECT_EQ(ParseVersion(""), kLatest);
  for (const char* text : {"v1.", "1.24", "v2.0", "v1.024", "v1.x", "v1.99999"}) {
    EXPECT_FALSE(ParseVersion(text).has_value()) << text;
  }
}

TEST(PodSecurity, Dialects) {
  const char* pod = R"({"spec": {"hostUsers": false, "containers": [{"name": "a",
    "securityContext": {"capabilities": {"add": ["NET_RAW"]}, "procMount": "Unmasked"}}]}})";
  EXPECT_EQ(Found(pod, {.level = Level::kPrivileged, .dialect = Dialect::kStandard}), "");
  EXPECT_EQ(Found(pod, {.level = Level::kBaseline, .dialect = Dialect::kStandard}),
            "capabilities_baseline: spec.containers[0].securityContext.capabilities.add");
  EXPECT_EQ(
      Found(pod, {.level = Level::kRestricted, .version = 18, .dialect = Dialect::kStandard}),
      "capabilities_baseline: spec.containers[0].securityContext.capabilities.add, "
      "procMount: spec.containers[0].securityContext.procMount, "
      "allowPrivilegeEscalation: spec.containers[0].securityContext.allowPrivilegeEscalation, "
      "runAsNonRoot: spec.containers[0].securityContext.runAsNonRoot");
  // Whatever the version and the level, but baseline, and beside each other.
  const std::string all =
      "allowPrivilegeEscalation: spec.containers[0].securityContext.allowPrivilegeEscalation, "
      "capabilities_baseline: spec.containers[0].securityContext.capabilities.add, "
      "capabilities_restricted: spec.containers[0].securityContext.capabilities.drop "
      "spec.containers[0].securityContext.capabilities.add, "
      "procMount: spec.containers[0].securityContext.procMount, "
      "runAsNonRoot: spec.containers[0].securityContext.runAsNonRoot, "
      "seccompProfile_restricted: spec.containers[0].securityContext.seccompProfile.type";
  EXPECT_EQ(Found(pod, {.level = Level::kRestricted, .version = 19}), all);
  // At `latest`, a Pod with a user namespace may run as root.
  std::string latest = all;
  const std::string root = "runAsNonRoot: spec.containers[0].securityContext.runAsNonRoot, ";
  latest.erase(latest.find(root), root.size());
  EXPECT_EQ(Found(pod, {.level = Level::kPrivileged}), latest);
}

TEST(PodSecurity, SentencesOfTheApiServer) {
  struct Case {
    const char* spec;
    const char* summary;
  };
  const Case cases[] = {
      {R"({"hostNetwork": true, "hostPID": true})",
       "host namespaces (hostNetwork=true, hostPID=true)"},
      {R"({"containers": [{"name": "a", "ports": [{"hostPort": 80}, {"hostPort": 443}]},
           {"name": "b", "ports": [{"hostPort": 80}]}]})",
       R"(hostPort (containers "a", "b" use hostPorts 443, 80))"},
      {R"({"securityContext": {"seLinuxOptions": {"type": "x", "user": "u"}}})",
       R"(seLinuxOptions (pod set forbidden securityContext.seLinuxOptions: type "x"; user may not be set))"},
      {R"({"securityContext": {"appArmorProfile": {"type": "Unconfined"}}, "containers": [
           {"name": "a", "securityContext": {"appArmorProfile": {"type": "Other"}}}]})",
       R"(forbidden AppArmor profiles (pod and container "a" must not set AppArmor profile type to "Other", "Unconfined"))"},
      {R"({"volumes": [{"name": "v", "hostPath": {"path": "/"}}]})",
       R"(hostPath volumes (volume "v"))"},
      {R"({"initContainers": [{"name": "i", "livenessProbe": {"httpGet": {"host": "h"}}}]})",
       R"(probe or lifecycle host (container "i" uses probe or lifecycle host "h"))"},
      {R"({"securityContext": {"sysctls": [{"name": "a"}, {"name": "b"}]}})",
       "forbidden sysctls (a, b)"},
  };
  for (const Case& c : cases) {
    base::Arena arena;
    const doc::Value spec = *json::Parse(c.spec, arena);
    const doc::Value pod = doc::WithEntry(arena, doc::Value::EmptyMap(), "spec", spec);
    const auto found = Check(pod, {.dialect = Dialect::kStandard}, arena);
    ASSERT_TRUE(found.ok());
    EXPECT_EQ(Summary(*found), c.summary);
  }
}

TEST(PodSecurity, WrongTypes) {
  EXPECT_EQ(Found(R"({"spec": {"hostNetwork": "yes"}})", {}),
            "json: cannot unmarshal string into Go struct field spec.hostNetwork of type bool");
  EXPECT_EQ(Found(R"({"spec": {"containers": [{"name": "a", "securityContext": 3}]}})", {}),
            "json: cannot unmarshal number into Go struct field "
            "spec.containers[0].securityContext of type object");
  EXPECT_EQ(Found(R"({"metadata": null, "spec": {"containers": null}})", {}), "");
  EXPECT_EQ(Found("{}", {.level = Level::kRestricted}), "");
}

TEST(PodSecurity, TextsOfKyverno) {
  EXPECT_EQ(
      Fails(R"({"kind": "Deployment", "spec": {"template": {"spec": {"hostNetwork": true}}}})",
            "baseline", ""),
      "Validation rule 'r' failed. It violates PodSecurity \"baseline:\": (Forbidden reason: "
      "host namespaces, field error list: [spec.template.spec.hostNetwork is forbidden, "
      "forbidden values found: true])");
  EXPECT_EQ(Fails(R"({"kind": "CronJob", "spec": {"jobTemplate": {"spec": {"template": {"spec":
                     {"volumes": [{"name": "v", "nfs": {}}]}}}}}})",
                  "restricted", "v1.29"),
            "Validation rule 'r' failed. It violates PodSecurity \"restricted:v1.29\": (Forbidden "
            "reason: restricted volume types, field error list: "
            "[spec.jobTemplate.spec.template.spec.volumes[0].nfs: Forbidden])");
  EXPECT_EQ(Fails(R"({"kind": "Pod", "metadata": {"annotations":
                     {"container.apparmor.security.beta.kubernetes.io/a": "unconfined"}}})",
                  "baseline", "latest"),
            "Validation rule 'r' failed. It violates PodSecurity \"baseline:latest\": (Forbidden "
            "reason: forbidden AppArmor profile, field error list: [spec.template.metadata."
            "annotations[container.apparmor.security.beta.kubernetes.io/a] is forbidden, forbidden "
            "values found: unconfined])");
  EXPECT_EQ(Fails(R"({"kind": "Pod", "spec": {"containers": [{"name": "a", "startupProbe":
                     {"tcpSocket": {"host": "h"}}}]}})",
                  "baseline", "v1.20"),
            "Validation rule 'r' failed. It violates PodSecurity \"baseline:v1.20\": (Forbidden "
            "reason: probe or lifecycle host, field error list: [])");
  EXPECT_EQ(Fails(R"({"kind": "ConfigMap"})", "baseline", "latest"),
            "could not find correct resource type");
}

TEST(PodSecurity, Exclusions) {
  const char* pod = R"({"spec": {"hostNetwork": true, "hostPID": true, "containers": [
    {"name": "a", "image": "nginx:1", "securityContext": {"capabilities": {"add": ["NET_RAW", "KILL"]}}},
    {"name": "b", "image": "nginx:2", "securityContext": {"capabilities": {"add": ["SYS_TIME"]}}},
    {"name": "c", "image": "shop:1", "securityContext": {"capabilities": {"add": ["NET_RAW"]}}}]}})";
  const std::string add = "].securityContext.capabilities.add";
  const std::string capabilities = "capabilities_baseline: spec.containers[0" + add +
                                   " spec.containers[1" + add + " spec.containers[2" + add;
  const std::string namespaces = "hostNamespaces: spec.hostNetwork spec.hostPID";
  const std::string field = "spec.containers[*].securityContext.capabilities.add";
  struct Case {
    Exclusion exclusion;
    std::string found;
  };
  const Case cases[] = {
      {{"Host Namespaces", {}, "", {}}, capabilities},
      {{"Host Namespaces", {}, "spec.hostPID", {}},
       capabilities + ", hostNamespaces: spec.hostNetwork"},
      {{"Host Namespaces", {}, "spec.hostPID", {"false"}}, capabilities + ", " + namespaces},
      {{"Capabilities", {"*"}, "", {}}, namespaces},
      {{"Capabilities", {"nginx:*"}, "", {}},
       "capabilities_baseline: spec.containers[2" + add + ", " + namespaces},
      {{"Capabilities", {"nginx:*"}, field, {"NET_*"}},
       "capabilities_baseline: spec.containers[1" + add + " spec.containers[2" + add + ", " +
           namespaces},
      {{"Capabilities", {"*"}, "spec.initContainers[*].securityContext.capabilities.add", {}},
       capabilities + ", " + namespaces},
      {{"Privileged Containers", {"*"}, "", {}}, capabilities + ", " + namespaces},
      {{"", {}, "", {}}, capabilities + ", " + namespaces},
  };
  for (const Case& c : cases) {
    EXPECT_EQ(Found(pod, {.exclusions = std::span(&c.exclusion, 1)}), c.found)
        << c.exclusion.control << " " << c.exclusion.field;
  }
  const Exclusion both[] = {cases[0].exclusion, cases[3].exclusion};
  EXPECT_EQ(Found(pod, {.exclusions = both}), "");
}

TEST(PodSecurity, MetadataOfCronJobs) {
  base::Arena arena;
  const doc::Value object = *json::Parse(
      R"({"kind": "CronJob", "spec": {"jobTemplate": {"metadata": {"name": "job"},
          "spec": {"template": {"metadata": {"name": "pod"}}}}}})",
      arena);
  EXPECT_EQ(json::ToString(*FindPod(object, arena)), R"({"metadata":{"name":"job"}})");
  EXPECT_EQ(json::ToString(*FindPod(object, arena, Dialect::kStandard)),
            R"({"metadata":{"name":"pod"}})");
  EXPECT_EQ(PlaceInObject("CronJob", "spec.hostPID"),
            "spec.jobTemplate.spec.template.spec.hostPID");
}

TEST(PodSecurity, ReportProperties) {
  base::Arena arena;
  const doc::Value pod = *json::Parse(
      R"({"spec": {"hostIPC": true, "containers": [{"name": "a", "securityContext": {"privileged": true}}]}})",
      arena);
  const auto found = Check(pod, {}, arena);
  ASSERT_TRUE(found.ok());
  EXPECT_EQ(Controls(*found), "hostNamespaces,privileged");
  EXPECT_EQ(
      ControlsJson(*found, [](std::string_view name) { return "image-of-" + std::string(name); }),
      R"([{"ID":"hostNamespaces","Name":"Host Namespaces","Images":null},)"
      R"({"ID":"privileged","Name":"Privileged Containers","Images":["image-of-a"]}])");
}

}  // namespace
}  // namespace portcullis::podsecurity
