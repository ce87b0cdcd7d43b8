pc_library(signature DEPS pc_json PkgConfig::CRYPTO)
