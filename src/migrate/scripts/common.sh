# shellcheck shell=bash disable=SC2034,SC2154
# What the scripts of this plan share. Text from the cluster is only in variables, and never part of a command.
cluster=''
kubeconfig=''
context=''
chart=''
namespace=''
kyverno_namespace=''
kyverno_deployments=()
kyverno_admission=()
kyverno_container=''
kyverno_controllers=()
release=''
release_namespace=''
synchronizer=''
policy_kinds=''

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

# Whether Flux, Argo CD or a similar tool manages Portcullis. Then only commits may change its release.
is_in_git() {
  local state
  state=$(status --output json) || (($? == 1)) || fail "cannot read the state of the migration"
  [[ $state == *'"synchronizer":'* ]]
}
require_helm() { if is_in_git; then fail "Portcullis is deployed from Git, so $1"; fi; }

# While Portcullis observes, nobody notices if the API server cannot reach it, or if it cannot fetch a KMS key.
probe_portcullis() {
  local page
  if [[ ${MIGRATE_SKIP_PROBE:-} == yes ]]; then return; fi
  page=$(kubectl get --raw "/api/v1/namespaces/$namespace/services/https:portcullis:443/proxy/readyz?verbose" --request-timeout 20s) ||
    fail "the API server cannot reach Portcullis; check firewalls and NetworkPolicies. If only its proxy is blocked, set MIGRATE_SKIP_PROBE=yes"
  if grep '^the KMS key ' <<< "$page" >&2; then
    fail "Portcullis lacks a KMS key; repair its access, or remove a retired key from allowKMS, and run this script again"
  fi
}

# with_values COMMAND...: runs the command with the plan's values, and then the user's own.
with_values() {
  local command=$1
  shift
  if [[ -f $dir/my-values.yaml ]]; then set -- "$@" --values "$dir/my-values.yaml"; fi
  "$command" --values "$dir/values.yaml" "$@"
}
install_chart() { helm upgrade --install portcullis "$chart" --namespace "$namespace" --create-namespace "$@"; }
deploy() { with_values install_chart "$@"; }

# Stops the script if the chart refuses these values. A script calls it before its first change, so that it does not stop halfway.
require_chart() {
  helm template portcullis "$chart" --namespace "$namespace" --kube-version 1.30.0 "$@" > /dev/null ||
    fail "nothing was changed, because the chart refuses the values"
}

switch_webhooks_on() { kubectl --namespace "$namespace" annotate leases --field-selector metadata.name=portcullis portcullis/webhooks-; }

# A controller that is stopping may write its journal again after Helm has deleted it. Helm would then refuse the next cut-over.
delete_journal() { kubectl --namespace "$namespace" delete secrets portcullis-journal-{0..9} --ignore-not-found; }

# remove_webhooks ENGINE SELECTION...: deletes those webhook configurations, and stops the script unless it then reads that they are
# gone. A webhook that outlives its Pods would fail each request that it matches.
remove_webhooks() {
  local engine=$1 kinds=validatingwebhookconfigurations,mutatingwebhookconfigurations left
  shift
  kubectl delete "$kinds" "$@" --ignore-not-found --timeout "${MIGRATE_TIMEOUT:-30s}" || fail "cannot delete the webhooks of $engine, so its Pods keep running"
  sleep 3 # for requests that are under way
  left=$(kubectl get "$kinds" "$@" --ignore-not-found --output name) || fail "cannot read the webhooks of $engine, so its Pods keep running"
  [[ -z $left ]] || fail "$engine still has webhooks, so its Pods keep running. Find out what keeps them, and run this script again:" "${left//$'\n'/ }"
}

# observe [HELM_FLAG...]
observe() {
  require observe
  # The upgrade takes the journal away from Pods that still answer, and they would deny what they cannot record. So their webhooks go first.
  if has_controllers; then
    kubectl --namespace "$namespace" annotate lease portcullis portcullis/webhooks=off --overwrite
    kubectl wait validatingwebhookconfiguration/portcullis --for delete --timeout 20s || true
    remove_webhooks Portcullis portcullis
  fi
  if is_in_git; then
    remove_guard
    sleep 2 # for all API servers to notice
    echo "Now commit the values of $dir/stage-1-observe.yaml, or sync that commit again if it was refused. Kyverno enforces meanwhile." >&2
  else
    deploy --set observe=true "$@"
  fi
  await start-kyverno-controllers > /dev/null || fail "the controllers of Portcullis have not stopped; see portcullis migrate status"
  delete_journal
  switch_webhooks_on
}

# await_backlog SECONDS: waits at most that long until no trigger is pending. It leaves the last list of triggers that it could read
# in `backlog`, and fails if three reads in a row have failed.
backlog=''
await_backlog() {
  local deadline=$((SECONDS + $1)) failures=0 list
  while :; do
    if list=$(portcullis triggers list --service "$namespace/portcullis" 2> /dev/null) || (($? == 1)); then
      backlog=$list failures=0
      if ((SECONDS >= deadline)) || ! grep --quiet '^pending ' <<< "$backlog"; then return 0; fi
    elif ((++failures == 3)); then
      return 1
    fi
    sleep 1
  done
}

# Sets `comparison` to the arguments of the scan that compares the generated objects with their rules, as the installed server sees them.
read_comparison() {
  local arguments argument flag=
  arguments=$(kubectl --namespace "$namespace" get deployment portcullis \
    --output 'jsonpath={range .spec.template.spec.containers[0].args[*]}{@}{"\n"}{end}') || return
  # Without the empty value, the scan would apply the exceptions of all namespaces.
  comparison=(scan --plan --quiet --controllers generate --exclude-namespaces "$namespace" --exception-namespace '')
  while IFS= read -r argument; do
    argument=$flag${argument/#--exceptionNamespace/--exception-namespace}
    flag=
    case $argument in
      --kyverno-config | --exception-namespace | --exclude-namespaces) flag=$argument= ;;
      --kyverno-config=* | --exception-namespace=?* | --exclude-namespaces=?* | --kyverno-compat* | --self-service-exceptions*) comparison+=("$argument") ;;
    esac
  done <<< "$arguments"
}

# show_comparison: compares the generated objects with their rules, and saves the result. The scan reads the objects itself, so it also
# shows what the controllers have missed. The step before it is done, whatever it finds.
show_comparison() {
  local code=2
  if read_comparison; then portcullis "${comparison[@]}" | tee "$dir/comparison.txt" && code=0 || code=$?; fi
  ((code < 2)) || echo "warning: the comparison is incomplete; the migration guide says how to repeat it" >&2
}

is_predicting() {
  local flags
  flags=$(kubectl --namespace "$namespace" get deployment portcullis --output 'jsonpath={.spec.template.spec.containers[0].args}') ||
    fail "cannot read the Deployment of Portcullis"
  [[ $flags != *--predict-kyverno=false* ]]
}

# Later upgrades use these files, and must not start the prediction again.
save_end_of_prediction() {
  local file
  for file in "$dir/values.yaml" "$dir/chart-values.yaml"; do
    [[ -f $file ]] || continue
    sed 's/^predictKyverno:.*/predictKyverno: false/' "$file" > "$dir/values.new"
    grep --quiet '^predictKyverno:' "$dir/values.new" || printf '\npredictKyverno: false\n' >> "$dir/values.new"
    mv "$dir/values.new" "$file"
  done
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

# Kyverno's webhooks go while its Pods still answer, so that no request fails. The guard keeps Kyverno from restoring them.
stop_kyverno() {
  local entry probe tries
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
  remove_webhooks Kyverno --selector webhook.kyverno.io/managed-by
  kubectl --namespace "$kyverno_namespace" scale "${kyverno_deployments[@]}" --replicas 0
  await start-controllers
}

# The operator's preferences must not change what a command does. With a kuberc, for example, `kubectl delete` can ask first, and succeed
# without deleting. Settings that select or reach the cluster or the chart stay, such as KUBECONFIG, HELM_DRIVER and HELM_PLUGINS.
export KUBERC=off
unset HELM_COLOR HELM_DEBUG HELM_MAX_HISTORY HELM_NAMESPACE

# All three programs must use one cluster and user, also if somebody switches the context meanwhile.
unset "${!HELM_KUBE@}"
context=${context:-$(kubectl config current-context 2> /dev/null || true)}
check_cluster
