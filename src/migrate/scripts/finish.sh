#!/usr/bin/env bash
# Run it once Kyverno is removed from Git. Policies and exceptions can then be deleted again.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

require finish
kubectl delete --filename "$dir/keep-policies.yaml" --ignore-not-found
status
