#ifndef PORTCULLIS_APISERVER_AUTOSCALER_VERSIONS_H_
#define PORTCULLIS_APISERVER_AUTOSCALER_VERSIONS_H_

// Converts HorizontalPodAutoscalers between autoscaling/v1 and v2. Settings for which v1 has no
// field are kept in annotations. The caller sets `apiVersion`. The functions are pure, and their
// results live in the arena.

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::apiserver {

doc::Value AutoscalerToV1(doc::Value object, base::Arena& arena);
doc::Value AutoscalerToV2(doc::Value object, base::Arena& arena);

}  // namespace portcullis::apiserver

#endif  // PORTCULLIS_APISERVER_AUTOSCALER_VERSIONS_H_
