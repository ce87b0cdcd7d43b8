pc_library(registry DEPS pc_net pc_signature pc_cloud pc_yaml PkgConfig::ARCHIVE)
