#ifndef PORTCULLIS_PROVIDER_NO_REGISTRY_H_
#define PORTCULLIS_PROVIDER_NO_REGISTRY_H_

// Defines the error for a policy that needs an image registry when there is no image provider.

#include <string_view>

namespace portcullis::provider {

// This error passes through CEL and JMESPath, whose errors are only text and may be wrapped in
// other text. So the code that writes it and the code that looks for it share this constant.
inline constexpr std::string_view kNoRegistry = "no registry access in offline mode";

}  // namespace portcullis::provider

#endif  // PORTCULLIS_PROVIDER_NO_REGISTRY_H_
