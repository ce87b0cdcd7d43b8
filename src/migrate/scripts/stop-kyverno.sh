#!/usr/bin/env bash
# The part of the cut-over that cannot be a commit. Run it between the stages 2 and 3.
set -euo pipefail
dir=$(dirname "$0")
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$dir/common.sh"

require_no_sync
require stop-kyverno
probe_portcullis
back_up
stop_kyverno
if read_comparison; then
  echo "Once stage 3 is deployed and no trigger is pending, compare the generated objects with their rules:" >&2
  echo "  portcullis$(printf ' %q' "${comparison[@]}")" >&2
fi
status || true
