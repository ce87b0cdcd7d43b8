#!/usr/bin/env bash
# Removes Kyverno. Its CRDs, policies, reports, ConfigMap and namespace stay.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

# The entries of the first two are NAMESPACE/RESOURCE/NAME.
protected=()
leftovers=()
work_items=()

# by_namespace FUNCTION ENTRY...: calls it for each namespace, with the objects there.
by_namespace() {
  local action=$1 entry place objects
  shift
  for place in $(for entry; do echo "${entry%%/*}/"; done | sort -u); do
    objects=()
    for entry; do
      if [[ $entry == "$place"* ]]; then objects+=("${entry#*/}"); fi
    done
    "$action" --namespace="${place%/}" "${objects[@]}"
  done
}

# From Helm, Flux and Argo CD. Flux would remove the annotations of kubectl's own field managers.
# Without IgnoreExtraneous, an Application that outlives Kyverno would stay OutOfSync.
protect() {
  kubectl annotate --overwrite --field-manager portcullis-migration "$@" \
    helm.sh/resource-policy=keep kustomize.toolkit.fluxcd.io/prune=disabled argocd.argoproj.io/sync-options=Prune=false,Delete=false \
    argocd.argoproj.io/compare-options=IgnoreExtraneous
}
remove() { kubectl delete --ignore-not-found --timeout 5m "$@"; }

require_no_sync
require uninstall
flags=$(kubectl --namespace "$namespace" get deployment portcullis --output 'jsonpath={.spec.template.spec.containers[0].args}')
needs_kyverno=no
helm_flags=()
if [[ $flags == *--update-requests-from=* || $flags != *"--kyverno-config=$namespace/portcullis-settings"* ]]; then
  needs_kyverno=yes
  require_helm "first commit the values of $dir/stage-4-without-kyverno.yaml"
  values=$(helm get values portcullis --namespace "$namespace" --output yaml)
  require_chart --values - <<< "$values"
  # If no rule needs the prediction of Kyverno, the same upgrade ends it.
  state=$(status --before uninstall --output json) || state=
  if [[ $state == *'"predictionIsUnused":'* ]]; then helm_flags=(--set predictKyverno=false); fi
fi
back_up
if [[ -n $synchronizer ]]; then kubectl apply --filename "$dir/keep-policies.yaml"; fi

# A deleted CRD takes every policy with it.
definitions=$(kubectl get customresourcedefinitions --output name | grep -E '\.(kyverno|wgpolicyk8s|openreports)\.io$')
for definition in $definitions; do protected+=("/$definition"); done
by_namespace protect "${protected[@]}"

# `helm uninstall` does not look at those annotations. So Helm forgets the release.
if [[ -n $release ]]; then
  # Flux may keep the records in another namespace than the release's.
  places=$(kubectl get secrets,configmaps --all-namespaces --selector "owner=helm,name=$release" \
    --output 'jsonpath={range .items[*]}{.metadata.namespace}{"\n"}{end}' | sort -u)
  for place in $places; do
    metadata=$(helm get metadata "$release" --namespace "$place")
    grep --quiet --line-regexp --fixed-strings "NAMESPACE: $release_namespace" <<< "$metadata" || continue
    # A chart that wraps Kyverno's can have the same name.
    manifest=$(helm get manifest "$release" --namespace "$place")
    if grep --quiet --line-regexp 'CHART: kyverno' <<< "$metadata" && ! grep --quiet -E '^# Source: kyverno/charts/[^/]+/templates/admission-controller/' <<< "$manifest"; then
      kubectl --namespace "$place" delete secrets,configmaps --selector "owner=helm,name=$release"
    else
      echo "warning: the release $release has more than Kyverno; do not uninstall it. Remove Kyverno from the chart, and upgrade it" >&2
    fi
  done
fi

by_namespace remove "${leftovers[@]}"
for resource in ${work_items[@]+"${work_items[@]}"}; do kubectl delete "$resource" --all --all-namespaces --wait=false; done

# Portcullis gets its own copy of Kyverno's settings. And whoever can create an UpdateRequest could run rules in any user's name.
if [[ $needs_kyverno == yes ]]; then
  helm upgrade portcullis "$chart" --namespace "$namespace" --reuse-values --values "$dir/settings.yaml" --set-string controllers.updateRequestsFrom= \
    ${helm_flags[@]+"${helm_flags[@]}"}
fi
await uninstall
if ! grep --quiet '^kyvernoSettings:' "$dir/controllers.yaml"; then
  { grep --invert-match '^ *updateRequestsFrom:' "$dir/controllers.yaml"; cat "$dir/settings.yaml"; } > "$dir/controllers.new"
  mv "$dir/controllers.new" "$dir/controllers.yaml"
fi
if ! is_predicting; then save_end_of_prediction; fi

# From here on, the installation is an ordinary one, with one file of values.
if ! is_in_git; then
  values=$(helm get values portcullis --namespace "$namespace" --output yaml)
  if [[ -f $dir/chart-values.yaml && $(< "$dir/chart-values.yaml") != "$values" ]]; then
    earlier=$dir/chart-values-$(date -u +%Y%m%dT%H%M%SZ).yaml
    mv "$dir/chart-values.yaml" "$earlier"
    echo "warning: chart-values.yaml differed from the release, and is now $earlier" >&2
  fi
  printf '%s\n' "$values" > "$dir/values.new"
  mv "$dir/values.new" "$dir/chart-values.yaml"
  echo "$dir/chart-values.yaml has all values of Portcullis. Use only that file for later upgrades." >&2
fi

# The Deployments go last, so that `migrate status` shows an unfinished uninstall.
kubectl --namespace "$kyverno_namespace" delete --ignore-not-found "${kyverno_deployments[@]}"
remove_guard
if [[ -n $synchronizer ]]; then
  require remove-from-git || fail "do not remove Kyverno from $synchronizer yet"
  if [[ $synchronizer == 'Argo CD' ]]; then
    echo "Kyverno's pre-delete hooks can no longer run, and Argo CD would wait for them. First commit webhooksCleanup.enabled: false to its values." >&2
  fi
  echo "Now remove Kyverno from $synchronizer, without resuming it. Keep your policies and exceptions there. Then run finish.sh." >&2
else
  status
fi
