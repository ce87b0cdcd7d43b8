#!/usr/bin/env bash
# Hands both back to Kyverno. Portcullis then only observes.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

admission=deployment/${kyverno_admission[0]%=*}
read_admission() { kubectl --namespace "$kyverno_namespace" get "$admission" --show-managed-fields --output "jsonpath=$1"; }
# index_in LIST FIELD VALUE: the position of the last such item in a list of that Deployment, or nothing.
index_in() { read_admission "{range $1[*]}{$2}{\"\\n\"}{end}" | awk -v wanted="$3" '$0 == wanted { found = NR - 1 } END { print found }'; }
patch_admission() { kubectl --namespace "$kyverno_namespace" patch "$admission" --field-manager portcullis-rollback --type json --patch "[$1]"; }
# removal PATH FIELD VALUE: the operations that remove that item, unless it has moved meanwhile.
removal() { echo "{\"op\": \"test\", \"path\": \"$1$2\", \"value\": \"$3\"}, {\"op\": \"remove\", \"path\": \"$1\"}"; }

# From 1.19.2 on, Kyverno denies generated objects unless they come from the account in this flag. A later flag replaces an earlier one.
trust_flag=--backgroundServiceAccountName=system:serviceaccount:$namespace:
trust_portcullis() {
  local account container
  account=$(kubectl --namespace "$namespace" get deployment portcullis-controllers --ignore-not-found --output 'jsonpath={.metadata.name}')
  container=$(index_in .spec.template.spec.containers .name "$kyverno_container")
  patch_admission "{\"op\": \"add\", \"path\": \"/spec/template/spec/containers/$container/args/-\", \"value\": \"$trust_flag${account:-portcullis}\"}"
  # These Pods are replaced at the end. Kyverno stops listening at once, while the API server may still call it.
  [[ -n $(read_admission "{.spec.template.spec.containers[$container].lifecycle}") ]] ||
    patch_admission "{\"op\": \"add\", \"path\": \"/spec/template/spec/containers/$container/lifecycle\", \"value\": {\"preStop\": {\"sleep\": {\"seconds\": 10}}}}" ||
    echo "warning: some requests may fail when Kyverno's Pods are replaced at the end" >&2
}
# One patch removes the flag and the delay, so that the Pods are replaced only once.
stop_trusting_portcullis() {
  local account container index patch=
  container=$(index_in .spec.template.spec.containers .name "$kyverno_container")
  for account in portcullis portcullis-controllers; do
    index=$(index_in ".spec.template.spec.containers[$container].args" @ "$trust_flag$account")
    if [[ -n $index ]]; then patch=$(removal "/spec/template/spec/containers/$container/args/$index" '' "$trust_flag$account"); fi
  done
  if [[ -n $(read_admission '{.metadata.managedFields[?(@.manager=="portcullis-rollback")].fieldsV1..f:lifecycle}') ]]; then
    patch+="${patch:+, }{\"op\": \"remove\", \"path\": \"/spec/template/spec/containers/$container/lifecycle\"}"
  fi
  [[ -z $patch ]] || patch_admission "$patch"
}
# Otherwise a later server-side apply of Kyverno's chart would conflict with this script. Each write of the status can reorder that list.
forget_field_manager() {
  local index tries
  for ((tries = 0; tries < 5; ++tries)); do
    index=$(index_in .metadata.managedFields .manager portcullis-rollback)
    if [[ -z $index ]] || patch_admission "$(removal "/metadata/managedFields/$index" /manager portcullis-rollback)"; then return 0; fi
  done
  echo "warning: the next server-side apply of Kyverno may need --force-conflicts" >&2
}

# Kyverno 1.20 would not run the classic policies that were added since the cut-over. With namespaced policies off, it skips those too.
state=$(status --before roll-back --output json) || (($? == 1)) || echo "warning: cannot tell whether the rollback stops policies" >&2
if [[ $state == *'"hasUnacceptedPolicies":'* ]]; then
  status --before roll-back || fail "nothing was changed"
fi

# Kyverno draws random values again whenever its background controller starts, and recreates the objects of GeneratingPolicies.
if [[ ${MIGRATE_ACCEPT_NEW_VALUES:-} != yes ]]; then
  status --before roll-back ||
    fail "nothing was changed. To keep these objects as they are, turn synchronize off in their rules, and generateExisting in" \
      "GeneratingPolicies. Or save the objects, and set MIGRATE_ACCEPT_NEW_VALUES=yes, which skips this check"
fi

helm_flags=()
# Git may already have the first stage, and a GitOps tool keeps trying it. So the guard against that stage stays until `observe` is ready for it.
if is_in_git; then
  kubectl delete validatingadmissionpolicybindings,validatingadmissionpolicies portcullis-migration --ignore-not-found
else
  with_values require_chart --set observe=true
  remove_guard
  # Server-side apply fails if somebody else owns a field of the chart, for example after `kubectl scale`. Helm 3 lacks that method, and
  # Helm 4 refuses the flag for a release that it applies client-side. Never pass --force or --force-replace, which empty the journal.
  metadata=$(helm get metadata portcullis --namespace "$namespace" --output json) || metadata=
  if [[ $metadata == *'"applyMethod":"ssa"'* ]]; then helm_flags=(--force-conflicts); fi
fi

state=$(status --before observe --output json) || (($? == 1)) || fail "cannot read the state of the migration"
protects_labels() { [[ $state == *'"kyvernoProtectsLabels":'* ]]; }
# Portcullis does the work of Kyverno's background controller until `observe`. If Kyverno runs, either it was never stopped or this is done.
if protects_labels; then
  replicas=$(read_admission '{.spec.replicas}')
  if ((replicas == 0)); then
    stop_trusting_portcullis
    trust_portcullis
  fi
fi

# Kyverno enforces beside Portcullis, and collects triggers in UpdateRequests. Portcullis leaves native policies to it, and goes on generating.
start_kyverno "${kyverno_admission[@]}"
await observe
sleep 3 # for all API servers to call it

# Kyverno knows nothing of the triggers that came before, so Portcullis gets some time to finish them.
await_backlog 30 || true

# Kyverno follows only the clone sources that have its label, which Portcullis does not need.
status --unlabeled-sources | while read -r place source; do
  kubectl --namespace "${place/#-/default}" label "$source" generate.kyverno.io/clone-source= --overwrite || echo "warning: Kyverno will not follow $source" >&2
done || echo "warning: Kyverno may not follow some clone sources; see portcullis migrate status --unlabeled-sources" >&2

# save STATES FILE WARNING: the backlog goes with the journal, so its entries in these states are added to the file.
save() {
  if grep -E "^($1) " <<< "$backlog" >> "$dir/$2"; then
    echo "warning: $3 $dir/$2" >&2
  elif [[ ! -s $dir/$2 ]]; then
    rm "$dir/$2"
  fi
}
# That scan can take minutes, and its labels are new work, so the backlog is read again.
if ! await_backlog 5 && has_controllers; then
  echo "warning: cannot read the backlog, so unfinished triggers, held objects and unclaimed objects may be missing from $dir" >&2
fi
save 'pending|failed|deleting' unfinished-triggers.txt "Kyverno may never see the triggers in"
save held held-objects.txt "Kyverno may overwrite, and will not delete, the held objects in"
save unclaimed unclaimed-objects.txt "Kyverno may delete the unclaimed objects in"

observe ${helm_flags[@]+"${helm_flags[@]}"}
# No later commit could end a pause that somebody has set with kubectl.
if is_in_git; then kubectl --namespace "$namespace" annotate lease portcullis portcullis/controllers-; fi
if protects_labels; then
  stop_trusting_portcullis
  kubectl --namespace "$kyverno_namespace" rollout status "$admission" --timeout "${MIGRATE_TIMEOUT:-10m}"
  forget_field_manager
fi
start_kyverno ${kyverno_controllers[@]+"${kyverno_controllers[@]}"}

# No controllers have run for a while, and Kyverno forgets the objects of a GeneratingPolicy whose trigger was deleted meanwhile.
# It gets a minute to start and to run its UpdateRequests, so that the comparison lists only what it leaves.
end=$((SECONDS + 60))
has_caught_up() {
  local now
  now=$(status --output json) || true
  grep --quiet -E '"pendingUpdateRequests": ?0\b' <<< "$now"
}
for entry in ${kyverno_controllers[@]+"${kyverno_controllers[@]}"}; do
  kubectl --namespace "$kyverno_namespace" rollout status "deployment/${entry%=*}" --timeout "$((end > SECONDS ? end - SECONDS : 1))s" || true
done
until has_caught_up 2> /dev/null; do
  if ((SECONDS >= end)); then
    echo "warning: Kyverno still has UpdateRequests, so the comparison may show work that is under way" >&2
    break
  fi
  sleep 1
done
# The comparison takes a terminating Namespace for a trigger that still wants its objects.
terminating=$(kubectl get namespaces --field-selector status.phase=Terminating --output name) || terminating=
for entry in $terminating; do
  kubectl wait "$entry" --for delete --timeout "$((end > SECONDS ? end - SECONDS : 0))s" > /dev/null ||
    echo "warning: $entry is still terminating; repeat the comparison once it has gone" >&2
done
echo "Kyverno has taken over. Comparing the generated objects with their rules:" >&2
show_comparison
status --wait "${MIGRATE_TIMEOUT:-30s}" || true
