#ifndef PORTCULLIS_PIPELINE_INPUTS_VALID_CRDS_H_
#define PORTCULLIS_PIPELINE_INPUTS_VALID_CRDS_H_

// Remembers the CustomResourceDefinitions that have passed the API server's validation, which is
// the slowest step for most repositories. The result depends only on the CRD and the Kubernetes
// version, so the two sides of `diff` can share this cache. It is thread-safe.

#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "doc/value.h"
#include "functions/crypto.h"
#include "json/json.h"
#include "schema/kubernetes_version.h"

namespace portcullis::pipeline {

class ValidCrds {
 public:
  static std::string KeyOf(const doc::Value& crd) {
    return schema::KubernetesName() + " " +
           std::string(functions::Sha256(json::ToString(crd)).view());
  }

  bool Contains(const std::string& key) {
    const std::scoped_lock lock(mutex_);
    return keys_.contains(key);
  }
  void Add(std::string key) {
    const std::scoped_lock lock(mutex_);
    keys_.insert(std::move(key));
  }

 private:
  std::mutex mutex_;
  std::set<std::string> keys_;
};

}  // namespace portcullis::pipeline

#endif  // PORTCULLIS_PIPELINE_INPUTS_VALID_CRDS_H_
