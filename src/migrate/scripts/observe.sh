#!/usr/bin/env bash
# Installs Portcullis beside Kyverno. It only observes.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

require_helm "commit the values of $dir/stage-1-observe.yaml instead"
require observe
with_values require_chart --set observe=true
back_up
remove_guard
# shellcheck disable=SC2119 # Only a rollback has flags for Helm.
observe
if [[ -f $dir/rbac.yaml ]]; then kubectl apply --filename "$dir/rbac.yaml"; fi
status --before observe --stage 1 --wait "${MIGRATE_TIMEOUT:-10m}" > /dev/null || fail "Portcullis is not ready; see portcullis migrate status"
# Observing has begun, even if something must still be decided before the cut-over.
status --before enforce || (($? == 1))
