#ifndef PORTCULLIS_CONTROLLERS_REQUIREMENTS_SECRET_EXPOSURE_H_
#define PORTCULLIS_CONTROLLERS_REQUIREMENTS_SECRET_EXPOSURE_H_

// Predicts whether the chart refuses values because a client that learns a key of the webhook could
// see Secrets. It must agree with deploy/chart/templates/_secret-exposure.tpl. The function is
// pure.

#include <string_view>

#include "doc/value.h"

namespace portcullis::controllers {

// The chart value that accepts the risk.
inline constexpr std::string_view kAcceptSecretExposure = "acceptSecretExposure";

inline constexpr std::string_view kSecretExposureAdvice =
    "the webhook may look up Secrets, and any client that learns its key can see what policies "
    "look "
    "up, so the chart will refuse these values. Set clientCA; or list the API server in "
    "networkPolicy.ingressFrom, where a wrong entry locks it out; or accept the risk with "
    "acceptSecretExposure: true";

bool ExposesSecrets(const doc::Value& values);

}  // namespace portcullis::controllers

#endif  // PORTCULLIS_CONTROLLERS_REQUIREMENTS_SECRET_EXPOSURE_H_
