#include "migrate/scripts.h"

#include <algorithm>

#include "base/join.h"
#include "yaml/yaml.h"

namespace portcullis::migrate {
namespace {

// What differs between installations is only in the variables above this text, so no text from the
// cluster is ever part of a command.
constexpr std::string_view kFunctions = R"sh(
chart=${PORTCULLIS_CHART:-$chart}

run() { echo "+ $*" >&2; command "$@"; }
fail() { echo "error: $*" >&2; exit 1; }
kubectl() { run kubectl ${kubeconfig:+"--kubeconfig=$kubeconfig"} ${context:+"--context=$context"} "$@"; }
helm() { check_cluster; run helm ${kubeconfig:+"--kubeconfig=$kubeconfig"} ${context:+"--kube-context=$context"} "$@"; }
portcullis() { run "${PORTCULLIS:-portcullis}" "$@" ${kubeconfig:+"--kubeconfig=$kubeconfig"} ${context:+"--context=$context"}; }

check_cluster() {
  local found
  found=$(kubectl get namespace kube-system --output 'jsonpath={.metadata.uid}') || fail "cannot read the cluster"
  [[ $found == "$cluster" ]] || fail "this plan is for another cluster; check the context of kubectl"
}

status() { portcullis migrate status --namespace "$namespace" --kyverno-namespace "$kyverno_namespace" --plan "$dir" "$@"; }
# Whether Portcullis has controllers, also paused or stopping ones. No answer stops the script.
has_controllers() {
  local code=0
  status --before start-kyverno-controllers > /dev/null || code=$?
  ((code < 2)) || fail "cannot read the state of the migration"
  ((code == 1))
}
# Both stop the script unless the step is safe. The second is for a state that the script has just asked for.
require() { status --before "$1" --wait "${MIGRATE_TIMEOUT:-30s}"; }
await() { status --before "$1" --wait "${MIGRATE_TIMEOUT:-10m}"; }

require_no_sync() {
  if [[ -n $synchronizer && ${KYVERNO_SYNC_SUSPENDED:-} != yes ]]; then
    fail "$synchronizer would start Kyverno again. Suspend that, and set KYVERNO_SYNC_SUSPENDED=yes"
  fi
}

deploy() {
  if [[ -f $dir/my-values.yaml ]]; then set -- "$@" --values "$dir/my-values.yaml"; fi
  helm upgrade --install portcullis "$chart" --namespace "$namespace" --create-namespace --values "$dir/values.yaml" "$@"
}

switch_webhooks_on() { kubectl --namespace "$namespace" annotate leases --field-selector metadata.name=portcullis portcullis/webhooks-; }

# A controller that is stopping may write its journal again after Helm has deleted it. Helm would then refuse the next cut-over.
delete_journal() { kubectl --namespace "$namespace" delete secrets portcullis-journal-{0..9} --ignore-not-found; }

observe() {
  require observe
  # The upgrade takes the journal away from Pods that still answer, and they would deny what they cannot record. So their webhooks go first.
  if has_controllers; then
    kubectl --namespace "$namespace" annotate lease portcullis portcullis/webhooks=off --overwrite
    kubectl wait validatingwebhookconfiguration/portcullis --for delete --timeout 20s || true
    kubectl delete validatingwebhookconfigurations,mutatingwebhookconfigurations portcullis --ignore-not-found
    sleep 2 # for requests that are under way
  fi
  deploy --set observe=true
  await start-kyverno-controllers
  delete_journal
  switch_webhooks_on
}

back_up() {
  kubectl get "$policy_kinds" --all-namespaces --output yaml > "$dir/policies-$(date -u +%Y%m%dT%H%M%SZ).yaml"
}

# Each entry is NAME=REPLICAS.
start_kyverno() {
  local entry
  for entry in "$@"; do
    kubectl --namespace "$kyverno_namespace" scale "deployment/${entry%=*}" --replicas "${entry#*=}"
  done
}

remove_guard() { kubectl delete --filename "$dir/guard.yaml" --ignore-not-found; }

# All three programs must use one cluster and user, also if somebody switches the context meanwhile.
unset "${!HELM_KUBE@}"
context=${context:-$(kubectl config current-context 2> /dev/null || true)}
check_cluster
)sh";

constexpr std::string_view kObserveScript = R"sh(
require observe
back_up
remove_guard
observe
if [[ -f $dir/rbac.yaml ]]; then kubectl apply --filename "$dir/rbac.yaml"; fi
await enforce
)sh";

constexpr std::string_view kCutOverScript = R"sh(
require_no_sync
switch_webhooks_on # an interrupted rollback may have left them off
require enforce
if ! has_controllers; then
  delete_journal
  # While Portcullis observes, nobody notices if the API server cannot reach it.
  [[ ${MIGRATE_SKIP_PROBE:-} == yes ]] ||
    kubectl get --raw "/api/v1/namespaces/$namespace/services/https:portcullis:443/proxy/readyz" --request-timeout 20s > /dev/null ||
    fail "the API server cannot reach Portcullis; check firewalls and NetworkPolicies. If only its proxy is blocked, set MIGRATE_SKIP_PROBE=yes"
fi

# Portcullis enforces beside Kyverno. Its controllers are paused, and only collect triggers.
if [[ -f $dir/rbac.yaml ]]; then kubectl apply --filename "$dir/rbac.yaml"; fi
kubectl --namespace "$namespace" annotate lease portcullis portcullis/controllers=off --overwrite
deploy --values "$dir/controllers.yaml" --set observe=false
await stop-kyverno

# Kyverno's webhooks go while its Pods still answer, so that no request fails. The guard keeps Kyverno from restoring them.
kubectl apply --filename "$dir/guard.yaml"
probe='{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration",
  "metadata": {"name": "probe", "labels": {"webhook.kyverno.io/managed-by": "kyverno"}}}'
tries=0
until [[ $(kubectl create --dry-run=server --filename - <<< "$probe" 2>&1) == *portcullis-migration* ]]; do
  ((++tries < 60)) || fail "the ValidatingAdmissionPolicy portcullis-migration has no effect"
  sleep 1
done
sleep 2 # for the other API servers
require stop-kyverno
for entry in "${kyverno_admission[@]}" ${kyverno_controllers[@]+"${kyverno_controllers[@]}"}; do
  kubectl --namespace "$kyverno_namespace" annotate "deployment/${entry%=*}" "portcullis/replicas=${entry#*=}" --overwrite
done
kubectl delete validatingwebhookconfigurations,mutatingwebhookconfigurations --selector webhook.kyverno.io/managed-by --ignore-not-found
sleep 3 # for requests that are under way

kubectl --namespace "$kyverno_namespace" scale "${kyverno_deployments[@]}" --replicas 0
await start-controllers
kubectl --namespace "$namespace" annotate lease portcullis portcullis/controllers-
status || true
)sh";

constexpr std::string_view kRollbackScript = R"sh(
# Kyverno draws random values again whenever its background controller starts.
if [[ ${MIGRATE_ACCEPT_NEW_VALUES:-} != yes ]]; then
  status --before roll-back ||
    fail "nothing was changed. To keep the values of these objects, turn synchronize off in their rules, and generateExisting in" \
      "GeneratingPolicies. Or save the objects, and set MIGRATE_ACCEPT_NEW_VALUES=yes, which skips this check"
fi

# Kyverno's admission controller generates native policies, so Portcullis stops that first.
# A failure must not hold up the rollback, so all controllers of Portcullis are paused then.
if [[ $has_native_policies == yes ]] && has_controllers; then
  helm upgrade portcullis "$chart" --namespace "$namespace" --reuse-values --set controllers.nativePolicies.enabled=false &&
    kubectl --namespace "$namespace" rollout status deployment/portcullis --timeout 2m ||
    kubectl --namespace "$namespace" annotate lease portcullis portcullis/controllers=off --overwrite
fi

# Kyverno enforces beside Portcullis, and collects triggers in UpdateRequests.
remove_guard
start_kyverno "${kyverno_admission[@]}"
await observe
sleep 3 # for all API servers to call it

# Kyverno knows nothing of the triggers that came before, so Portcullis gets some time to finish them.
for ((tries = 0; tries < 30; ++tries)); do
  backlog=$(portcullis triggers list --service "$namespace/portcullis" 2> /dev/null) || true
  grep --quiet '^pending ' <<< "$backlog" || break
  sleep 1
done
if grep -E '^(pending|failed|deleting) ' <<< "$backlog" >> "$dir/unfinished-triggers.txt"; then
  echo "warning: Kyverno may never see the triggers in $dir/unfinished-triggers.txt" >&2
elif [[ ! -s $dir/unfinished-triggers.txt ]]; then
  rm "$dir/unfinished-triggers.txt"
fi

# Kyverno follows only the clone sources that have its label, which Portcullis does not need.
status --unlabeled-sources | while read -r place source; do
  kubectl --namespace "${place/#-/default}" label "$source" generate.kyverno.io/clone-source= --overwrite || echo "warning: Kyverno will not follow $source" >&2
done || echo "warning: Kyverno may not follow some clone sources; see portcullis migrate status --unlabeled-sources" >&2

observe
start_kyverno ${kyverno_controllers[@]+"${kyverno_controllers[@]}"}
status --wait "${MIGRATE_TIMEOUT:-30s}" || true
)sh";

constexpr std::string_view kUninstallScript = R"sh(
require_no_sync
require uninstall
back_up

# `helm uninstall` would delete the CRDs, and every policy and report with them. So Helm only forgets the release.
kubectl annotate customresourcedefinitions "${definitions[@]}" helm.sh/resource-policy=keep --overwrite
if [[ -n $release ]]; then
  # Flux may keep the records in another namespace than the release's.
  places=$(kubectl get secrets,configmaps --all-namespaces --selector "owner=helm,name=$release" \
    --output 'jsonpath={range .items[*]}{.metadata.namespace}{"\n"}{end}' | sort -u)
  for place in $places; do
    metadata=$(helm get metadata "$release" --namespace "$place")
    grep --quiet --line-regexp --fixed-strings "NAMESPACE: $release_namespace" <<< "$metadata" || continue
    if grep --quiet --line-regexp 'CHART: kyverno' <<< "$metadata"; then
      kubectl --namespace "$place" delete secrets,configmaps --selector "owner=helm,name=$release"
    else
      echo "warning: the release $release has more than Kyverno; do not uninstall it. Annotate the objects that the plan lists as kept" \
        "with helm.sh/resource-policy=keep, remove Kyverno from the chart, and upgrade it" >&2
    fi
  done
fi
if [[ -n $synchronizer ]]; then
  echo "warning: remove Kyverno from $synchronizer while that is suspended, and without deleting its resources" >&2
fi

)sh";

constexpr std::string_view kEndUpdateRequests = R"sh(
# Whoever can create an UpdateRequest could run rules in any user's name, and Kyverno has none left.
if grep --quiet '^ *updateRequestsFrom:' "$dir/controllers.yaml"; then
  helm upgrade portcullis "$chart" --namespace "$namespace" --reuse-values --set-string controllers.updateRequestsFrom=
  await uninstall
  grep --invert-match '^ *updateRequestsFrom:' "$dir/controllers.yaml" > "$dir/controllers.new"
  mv "$dir/controllers.new" "$dir/controllers.yaml"
fi
)sh";

constexpr std::string_view kGuard = R"yaml(# While it exists, Kyverno cannot register webhooks.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: portcullis-migration
spec:
  matchConstraints:
    objectSelector:
      matchExpressions: [{key: webhook.kyverno.io/managed-by, operator: Exists}]
    resourceRules:
      - apiGroups: [admissionregistration.k8s.io]
        apiVersions: ["*"]
        operations: [CREATE]
        resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
  validations:
    - expression: "false"
      message: Portcullis has taken over from Kyverno. To go back, run rollback.sh
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: portcullis-migration
spec:
  policyName: portcullis-migration
  validationActions: [Deny]
)yaml";

std::string Script(std::string_view purpose, std::string_view body) {
  std::string out = "#!/usr/bin/env bash\n# ";
  out += purpose;
  out += "\nset -euo pipefail\ndir=$(dirname \"$0\")\n";
  out += "# shellcheck source=common.sh\nsource \"$dir/common.sh\"\n";
  return out.append(body);
}

std::string CommonScript(const Survey& survey, const Leftovers& leftovers,
                         const ScriptOptions& options) {
  const Kyverno& kyverno = survey.kyverno;
  std::string out = "# shellcheck shell=bash\n# What the scripts of this plan share.\n";
  const auto set = [&out](std::string_view name, std::string_view value) {
    out.append(name).append("=").append(ShellWord(value)).append("\n");
  };
  const auto set_list = [&out](std::string_view name, const std::vector<std::string>& values) {
    out.append(name).append("=(").append(base::Join(values, " ", ShellWord)).append(")\n");
  };
  std::vector<std::string> deployments;
  std::vector<std::string> admission;
  std::vector<std::string> others;
  for (const Component component : kComponents) {
    const std::optional<Deployment>& deployment = kyverno[component];
    if (deployment) deployments.push_back("deployment/" + deployment->name());
    if (!kyverno.Uses(component)) continue;
    (component == Component::kAdmission ? admission : others)
        .push_back(deployment->name() + "=" + std::to_string(deployment->UsualReplicas()));
  }
  set("cluster", survey.cluster_id);
  set("kubeconfig", options.kubeconfig);
  set("context", options.context);
  set("chart", options.chart);
  set("namespace", survey.found.portcullis.ns);
  set("kyverno_namespace", kyverno.ns);
  set_list("kyverno_deployments", deployments);
  set_list("kyverno_admission", admission);
  set_list("kyverno_controllers", others);
  set("release", kyverno.Release());
  set("release_namespace",
      AnnotationOf(kyverno.admission().object, "meta.helm.sh/release-namespace"));
  set("synchronizer", kyverno.Synchronizer());
  set("has_native_policies",
      survey.controllers.native_policies && survey.AsksForNativePolicies() ? "yes" : "no");
  set("policy_kinds", base::Join(leftovers.policy_kinds, ","));
  set_list("definitions", leftovers.definitions);
  return out.append(kFunctions);
}

std::string DeleteCommands(const Leftovers& leftovers) {
  std::string out;
  for (const auto& [ns, objects] : leftovers.objects) {
    out += "kubectl " + (ns.empty() ? "" : "--namespace " + ShellWord(ns) + " ");
    out += "delete --ignore-not-found --timeout 5m \\\n  " +
           base::Join(objects, " \\\n  ", ShellWord) + "\n";
  }
  for (const std::string& resource : leftovers.work_items)
    out += "kubectl delete " + ShellWord(resource) + " --all --all-namespaces --wait=false\n";
  return out + std::string(kEndUpdateRequests) +
         "# The Deployments go last, so that `migrate status` shows an unfinished uninstall.\n"
         "kubectl --namespace \"$kyverno_namespace\" delete --ignore-not-found "
         "\"${kyverno_deployments[@]}\"\nremove_guard\nstatus\n";
}

}  // namespace

std::string ShellWord(std::string_view text) {
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           Contains("_-./:=,@", {&c, 1});
  };
  if (!text.empty() && std::ranges::all_of(text, is_plain)) return std::string(text);
  std::string out = "'";
  for (const char c : text) out += c == '\'' ? std::string_view("'\\''") : std::string_view(&c, 1);
  return out + "'";
}

std::vector<PlanFile> PlanFiles(const Survey& survey, const ChartValues& values,
                                const Leftovers& leftovers, const ScriptOptions& options) {
  const auto yaml_of = [](const Value& value) { return yaml::ToString(value); };
  const std::string notice =
      "# `portcullis migrate plan` overwrites this file. Put your own values into "
      "my-values.yaml.\n# A list there replaces the one here, so repeat its entries.\n";
  std::vector<PlanFile> out = {
      {"values.yaml", notice + yaml_of(values.values)},
      {"controllers.yaml", notice + yaml_of(values.controllers)},
      {"guard.yaml", std::string(kGuard)},
      {"common.sh", CommonScript(survey, leftovers, options)},
      {"observe.sh",
       Script("Installs Portcullis beside Kyverno. It only observes.", kObserveScript)},
      {"cut-over.sh",
       Script("Hands admission and the controllers over to Portcullis.", kCutOverScript)},
      {"rollback.sh",
       Script("Hands both back to Kyverno. Portcullis then only observes.", kRollbackScript)},
      {"uninstall.sh",
       Script("Removes Kyverno. Its CRDs, policies, reports, ConfigMap and namespace stay.",
              std::string(kUninstallScript) + DeleteCommands(leftovers))}};
  if (!values.bindings.empty())
    out.push_back({"rbac.yaml", base::Join(values.bindings, "---\n", yaml_of)});
  return out;
}

}  // namespace portcullis::migrate
