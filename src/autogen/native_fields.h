#ifndef PORTCULLIS_AUTOGEN_NATIVE_FIELDS_H_
#define PORTCULLIS_AUTOGEN_NATIVE_FIELDS_H_

// Lists the fields of Kyverno's CEL kinds that the translation to native policies knows. For each,
// it translates the field, refuses some of its values, or knows that it affects no verdict. These
// tables are separate from the loaders' tables on purpose: a field that is added to a loader is not
// translated until it is added here. The functions are pure.

#include <string>

#include "doc/value.h"

namespace portcullis::autogen {

// Returns the path of the first field that the translation does not know, or "" if there is none.
// `policy` is a ValidatingPolicy or a MutatingPolicy.
std::string UntranslatedPolicyField(const doc::Value& policy);
std::string UntranslatedExceptionField(const doc::Value& exception);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_NATIVE_FIELDS_H_
