#ifndef PORTCULLIS_AUTOGEN_NATIVE_FIELDS_H_
#define PORTCULLIS_AUTOGEN_NATIVE_FIELDS_H_

// The fields of Kyverno's CEL kinds that the translation to native policies has been written for:
// it translates them, refuses some of their values, or knows that they decide no verdict. These
// tables are apart from those of the loaders on purpose. A field that is added there has no native
// form until it is added here. Pure.

#include <string>

#include "doc/value.h"

namespace portcullis::autogen {

// The path of the first field that is not among them; empty if there is none.
// `policy` is a ValidatingPolicy or a MutatingPolicy.
std::string UntranslatedPolicyField(const doc::Value& policy);
std::string UntranslatedExceptionField(const doc::Value& exception);

}  // namespace portcullis::autogen

#endif  // PORTCULLIS_AUTOGEN_NATIVE_FIELDS_H_
