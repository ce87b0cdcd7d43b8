#ifndef PORTCULLIS_WEBHOOKS_SECOND_CALL_H_
#define PORTCULLIS_WEBHOOKS_SECOND_CALL_H_

// Manages a temporary annotation, the *mark*, which says that classic rules made the last change to
// an object. The API server reinvokes only webhooks that it has called before. So the webhook for
// second runs is also called right after the first runs, and must not then repeat classic rules on
// their own result. Earlier webhooks set the mark, and the webhook for second runs removes it. All
// functions are pure.

#include "engine/evaluate.h"

namespace portcullis::webhooks {

bool HasFirstCallMark(const doc::Value& object);
doc::Value WithoutFirstCallMark(const doc::Value& object, base::Arena& arena);

// Adds the mark to the answer's object if a classic rule made the last change. The answer was
// computed for the object without the mark, so any other change removes the mark.
engine::Answer WithFirstCallMark(engine::Answer answer, base::Arena& arena);

}  // namespace portcullis::webhooks

#endif  // PORTCULLIS_WEBHOOKS_SECOND_CALL_H_
