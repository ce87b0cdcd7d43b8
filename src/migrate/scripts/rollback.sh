#!/usr/bin/env bash
# Hands both back to Kyverno. Portcullis then only observes.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

# Kyverno draws random values again whenever its background controller starts.
if [[ ${MIGRATE_ACCEPT_NEW_VALUES:-} != yes ]]; then
  status --before roll-back ||
    fail "nothing was changed. To keep the values of these objects, turn synchronize off in their rules, and generateExisting in" \
      "GeneratingPolicies. Or save the objects, and set MIGRATE_ACCEPT_NEW_VALUES=yes, which skips this check"
fi

# Git may already have the first stage, and a GitOps tool keeps trying it. So the guard against that stage stays until `observe` is ready for it.
if is_in_git; then
  kubectl delete validatingadmissionpolicybindings,validatingadmissionpolicies portcullis-migration --ignore-not-found
else
  remove_guard
fi

# Kyverno enforces beside Portcullis, and collects triggers in UpdateRequests. Portcullis leaves native policies to it, and goes on generating.
start_kyverno "${kyverno_admission[@]}"
await observe
sleep 3 # for all API servers to call it

# Kyverno knows nothing of the triggers that came before, so Portcullis gets some time to finish them.
for ((tries = 0; tries < 30; ++tries)); do
  backlog=$(portcullis triggers list --service "$namespace/portcullis" 2> /dev/null) || true
  grep --quiet '^pending ' <<< "$backlog" || break
  sleep 1
done
# save STATES FILE WARNING: the backlog goes with the journal, so its entries in these states are added to the file.
save() {
  if grep -E "^($1) " <<< "$backlog" >> "$dir/$2"; then
    echo "warning: $3 $dir/$2" >&2
  elif [[ ! -s $dir/$2 ]]; then
    rm "$dir/$2"
  fi
}
save 'pending|failed|deleting' unfinished-triggers.txt "Kyverno may never see the triggers in"
save held held-objects.txt "Kyverno may overwrite, and will not delete, the held objects in"

# Kyverno follows only the clone sources that have its label, which Portcullis does not need.
status --unlabeled-sources | while read -r place source; do
  kubectl --namespace "${place/#-/default}" label "$source" generate.kyverno.io/clone-source= --overwrite || echo "warning: Kyverno will not follow $source" >&2
done || echo "warning: Kyverno may not follow some clone sources; see portcullis migrate status --unlabeled-sources" >&2

observe
# No later commit could end a pause that somebody has set with kubectl.
if is_in_git; then kubectl --namespace "$namespace" annotate lease portcullis portcullis/controllers-; fi
start_kyverno ${kyverno_controllers[@]+"${kyverno_controllers[@]}"}
status --wait "${MIGRATE_TIMEOUT:-30s}" || true
