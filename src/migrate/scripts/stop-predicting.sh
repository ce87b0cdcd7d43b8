#!/usr/bin/env bash
# The last step. The controllers no longer predict what Kyverno would do. It deletes nothing, and ends no hold.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

require stop-predicting
if ! is_predicting; then
  save_end_of_prediction
  echo "Nothing is left to do: the prediction has already ended. uninstall.sh ends it if no rule needs it." >&2
  exit
fi
if is_in_git; then
  echo "If you agree with this list, commit the values of $dir/stage-5-without-prediction.yaml." >&2
  exit
fi
answer=${MIGRATE_ACCEPT_CHANGES:-}
if [[ -z $answer && -t 0 ]]; then read -r -p "Type yes if you agree with this list: " answer; fi
[[ $answer == yes ]] || fail "nothing was changed. If you agree with this list, set MIGRATE_ACCEPT_CHANGES=yes"

helm upgrade portcullis "$chart" --namespace "$namespace" --reuse-values --set predictKyverno=false
save_end_of_prediction
await stop-predicting > /dev/null
status
