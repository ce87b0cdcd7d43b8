#ifndef PORTCULLIS_KUBE_OIDC_LOGIN_H_
#define PORTCULLIS_KUBE_OIDC_LOGIN_H_

// Logs in as a kubeconfig user that has `auth-provider: {name: oidc}`.
//
// The ID token is used until it expires, and is then renewed with the refresh token. Like kubectl,
// this code writes the new tokens to the kubeconfig, because a refresh token may work only once.

#include <memory>
#include <string>

#include "base/error.h"
#include "doc/value.h"
#include "kube/credential_source.h"

namespace portcullis::kube {

// Creates the login from `config`, which is the auth provider's `config` map for `user` in the
// kubeconfig file at `path`.
base::Result<std::shared_ptr<CredentialSource>> ReadOidcLogin(const doc::Value& config,
                                                              std::string path, std::string user);

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_OIDC_LOGIN_H_
