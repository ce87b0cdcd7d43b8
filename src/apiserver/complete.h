#ifndef PORTCULLIS_APISERVER_COMPLETE_H_
#define PORTCULLIS_APISERVER_COMPLETE_H_

// What the API server adds to the object of a request before policies see it, once for each of the
// two phases (docs/spec/kubernetes-admission.md 1.2):
//
//   request.object = CompleteForMutation(request, types, plugins, arena).object;
//   // mutating policies; RunMutatingPlugins and the second pass, if they changed the object
//   request.object = CompleteForValidation(request, types, arena, OfflineFacts(request, now,
//   arena)); request.name = its metadata.name        // the server has drawn it, if there was none
//   // validating policies
//
// On UPDATE `request.old_object` is the object as a cluster holds it (AsStored in stored.h).
// Pure, thread-safe. Results live in `arena` and share every unchanged part with the input.

#include <string>
#include <string_view>
#include <vector>

#include "apiserver/defaulting/defaulting.h"
#include "apiserver/plugins.h"
#include "apiserver/warning.h"
#include "base/arena.h"
#include "doc/value.h"
#include "match/request.h"
#include "schema/schema.h"

namespace portcullis::apiserver {

// The submitted object with its defaults and with what the built-in plug-ins add, or the reason why
// one of them refuses it. `warnings` receives the server's (`unknown field "spec.foo"`); may be
// null. `now` (RFC 3339) is for defaults that are time stamps; empty: they are left out.
PluginResult CompleteForMutation(const match::AdmissionRequest& request,
                                 const schema::TypeTable& types, const PluginObjects& cluster,
                                 base::Arena& arena, std::vector<Warning>* warnings = nullptr,
                                 std::string_view now = {});

// On CREATE the generated name, uid, creation time, generation, status, addresses and ports. On
// UPDATE what the client left out or must not change, and a new generation when something else is
// asked for than before.
doc::Value CompleteForValidation(const match::AdmissionRequest& request,
                                 const schema::TypeTable& types, base::Arena& arena,
                                 const ServerFacts& facts);

// What a server would have chosen for the object of `request`, where there is none: a uid that
// depends on kind, namespace and name alone, the first cluster IP and node port of a new cluster,
// and the requester from `request.user_info`. `now` is the time of creation (RFC 3339) and outlives
// the facts.
ServerFacts OfflineFacts(const match::AdmissionRequest& request, std::string_view now,
                         base::Arena& arena);

}  // namespace portcullis::apiserver

#endif  // PORTCULLIS_APISERVER_COMPLETE_H_
