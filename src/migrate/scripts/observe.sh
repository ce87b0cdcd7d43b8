#!/usr/bin/env bash
# Installs Portcullis beside Kyverno. It only observes.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

require_helm "commit the values of $dir/stage-1-observe.yaml instead"
require observe
back_up
remove_guard
observe
if [[ -f $dir/rbac.yaml ]]; then kubectl apply --filename "$dir/rbac.yaml"; fi
await enforce
