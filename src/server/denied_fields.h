#ifndef PORTCULLIS_SERVER_DENIED_FIELDS_H_
#define PORTCULLIS_SERVER_DENIED_FIELDS_H_

// Tells the client of a denied request which field broke each rule. Pure.

#include <string>
#include <vector>

#include "engine/evaluate.h"

namespace portcullis::server {

// One warning for each rule that denied the request because of a field. No warning has the field's
// value. It evaluates those policies again, with the `options` that gave `denial`.
std::vector<std::string> DeniedFields(const engine::Snapshot& snapshot,
                                      const match::AdmissionRequest& request,
                                      engine::Options options, const engine::Answer& denial,
                                      base::Arena& arena);

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_DENIED_FIELDS_H_
