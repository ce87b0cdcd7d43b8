#ifndef PORTCULLIS_WEBHOOKS_SECOND_CALL_H_
#define PORTCULLIS_WEBHOOKS_SECOND_CALL_H_

// The API server reinvokes only webhooks that it has called before. So the webhook for second runs
// is also called right after the first runs, and must not repeat classic rules whose result nothing
// has changed. The webhooks before it keep a mark on such an object, and it removes that mark. Pure
// functions.

#include "engine/evaluate.h"

namespace portcullis::webhooks {

bool HasFirstCallMark(const doc::Value& object);
doc::Value WithoutFirstCallMark(const doc::Value& object, base::Arena& arena);

// The answer as an earlier webhook sends it. It was made for the object without the mark, so any
// other change removes the mark.
engine::Answer WithFirstCallMark(engine::Answer answer, base::Arena& arena);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_SECOND_CALL_H_
