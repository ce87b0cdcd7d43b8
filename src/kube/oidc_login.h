#ifndef PORTCULLIS_KUBE_OIDC_LOGIN_H_
#define PORTCULLIS_KUBE_OIDC_LOGIN_H_

// A kubeconfig user with `auth-provider: {name: oidc}`.
//
// The ID token is used until it expires, and is then renewed with the refresh token. As kubectl
// does, this writes the new tokens to the kubeconfig, because a refresh token may work only once.

#include <memory>
#include <string>

#include "base/error.h"
#include "doc/value.h"
#include "kube/credential_source.h"

namespace portcullis::kube {

// `config` is the provider's map of the user `user` in the file `path`.
base::Result<std::shared_ptr<CredentialSource>> ReadOidcLogin(const doc::Value& config,
                                                              std::string path, std::string user);

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_OIDC_LOGIN_H_
