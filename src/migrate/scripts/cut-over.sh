#!/usr/bin/env bash
# Hands admission and the controllers over to Portcullis.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

require_no_sync
require_helm "commit the values of $dir/stage-2-enforce.yaml instead, and run stop-kyverno.sh"
with_values require_chart --values "$dir/controllers.yaml" --set observe=false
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

# The leader lists no work until it has noticed the end of the pause.
leader_is_paused() {
  [[ $(kubectl --namespace "$namespace" get lease portcullis-controllers --output 'jsonpath={.metadata.annotations.portcullis/leader-is-paused}') == true ]]
}
end=$((SECONDS + 60))
while ((SECONDS < end)) && leader_is_paused 2> /dev/null; do sleep 1; done
await_backlog $((end - SECONDS)) || echo "warning: cannot read the backlog, so the comparison may show work that is under way" >&2

echo "Portcullis has taken over. Comparing the generated objects with their rules:" >&2
show_comparison
status || true
