#!/usr/bin/env bash
# Hands admission and the controllers over to Portcullis.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

require_no_sync
require_helm "commit the values of $dir/stage-2-enforce.yaml instead, and run stop-kyverno.sh"
switch_webhooks_on # an interrupted rollback may have left them off
require enforce
if ! has_controllers; then
  delete_journal
  probe_portcullis
fi

# Portcullis enforces beside Kyverno. Its controllers are paused, and only collect triggers.
if [[ -f $dir/rbac.yaml ]]; then kubectl apply --filename "$dir/rbac.yaml"; fi
kubectl --namespace "$namespace" annotate lease portcullis portcullis/controllers=off --overwrite
deploy --values "$dir/controllers.yaml" --set observe=false
await stop-kyverno
stop_kyverno
kubectl --namespace "$namespace" annotate lease portcullis portcullis/controllers-
status || true
