#ifndef PORTCULLIS_CONTROLLERS_REGISTRATION_UNREGISTER_H_
#define PORTCULLIS_CONTROLLERS_REGISTRATION_UNREGISTER_H_

// Removes what a Registration has made in a cluster, also while replicas still run: first the
// webhooks are switched off, so that no replica puts them back, then the configurations go, then
// the policies are marked as not ready, and last Lease and Secret go. Objects that are not ours
// stay, and what is gone already is no error.

#include <functional>
#include <string>
#include <string_view>

#include "base/error.h"
#include "kube/config.h"

namespace portcullis::controllers {

// `told` is called with the path of each object that was deleted. `warn` is called for policies
// that still look ready. Waits for the API server: for commands, on any thread. Error: something
// may be left.
base::Result<void> Unregister(const kube::ApiServer& server, const std::string& service_namespace,
                              const std::string& service_name,
                              const std::function<void(std::string_view path)>& told,
                              const std::function<void(std::string_view problem)>& warn = {});

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REGISTRATION_UNREGISTER_H_
