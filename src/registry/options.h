#ifndef PORTCULLIS_REGISTRY_OPTIONS_H_
#define PORTCULLIS_REGISTRY_OPTIONS_H_

// How registries and services are reached. Each field is a flag in docs/reference/flags.md.

#include <string>
#include <vector>

namespace portcullis::registry {

struct Options {
  bool enabled = false;            // --registry
  std::vector<std::string> hosts;  // empty: any
  std::vector<std::string> ca_files;
  bool allow_insecure = false;
  std::vector<std::string> providers;
  std::vector<std::string> pull_secrets;
  std::string secret_namespace;  // of Secrets that are named without one
  std::string trusted_root;      // a file
  std::string tuf_mirror;
  std::string tuf_root;  // a file
  std::string cache_ttl = "60m";
  std::vector<std::string> http_hosts;  // that policies may call; empty: none
  bool http_in_namespaced_policies = false;
  std::vector<std::string> kms_keys;  // the addresses that policies may use; empty: none
};

}  // namespace portcullis::registry

#endif  // PORTCULLIS_REGISTRY_OPTIONS_H_
