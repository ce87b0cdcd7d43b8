#ifndef PORTCULLIS_CEL_K8S_FORMAT_H_
#define PORTCULLIS_CEL_K8S_FORMAT_H_

// Validates strings against the named formats of CEL's format library, some of which CRD schemas
// also use. Each function is pure and returns error messages, or none if the text is valid.

#include <string_view>

#include "schema/names.h"

namespace portcullis::cel::k8s {

// These three functions validate the beginning of a name, so they allow a trailing '-'.
schema::Messages CheckDns1123LabelPrefix(std::string_view text);
schema::Messages CheckDns1123SubdomainPrefix(std::string_view text);
schema::Messages CheckDns1035LabelPrefix(std::string_view text);

schema::Messages CheckUri(std::string_view text);
schema::Messages CheckUuid(std::string_view text);
schema::Messages CheckByte(std::string_view text);
schema::Messages CheckDate(std::string_view text);
schema::Messages CheckDateTime(std::string_view text);

}  // namespace portcullis::cel::k8s

#endif  // PORTCULLIS_CEL_K8S_FORMAT_H_
