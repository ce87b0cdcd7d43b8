#ifndef PORTCULLIS_WEBHOOKS_SECOND_CALL_H_
#define PORTCULLIS_WEBHOOKS_SECOND_CALL_H_

// The API server reinvokes only webhooks that it has called before. So the webhook for the second
// run of classic rules is also called right after their first one, and must do nothing then. The
// first webhook marks an object that it has changed, and the second removes that mark. Pure
// functions.

#include "engine/evaluate.h"
#include "webhooks/route.h"

namespace portcullis::webhooks {

// Whether the first webhook has just changed the object.
bool HasFirstCallMark(const doc::Value& object);

// The answer about `posted` as it is sent, with the mark added or removed.
engine::Answer WithCallMark(Route::Call call, const doc::Value& posted, engine::Answer answer,
                            base::Arena& arena);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_SECOND_CALL_H_
