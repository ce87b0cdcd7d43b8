#ifndef PORTCULLIS_SERVER_OWN_ACCOUNT_H_
#define PORTCULLIS_SERVER_OWN_ACCOUNT_H_

// Asks the API server which user this process is authenticated as, because some of our webhooks
// name that user. Nothing blocks on the answer. Use this class only on the event loop's thread.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "doc/accessors.h"
#include "kube/api_client.h"
#include "net/event_loop.h"

namespace portcullis::server {

class OwnAccount {
 public:
  // `client` must outlive this object. `answered` is called once the user name is known.
  OwnAccount(kube::ApiClient& client, std::function<void()> answered)
      : client_(client), answered_(std::move(answered)) {}
  ~OwnAccount() { client_.Cancel(call_); }
  OwnAccount(const OwnAccount&) = delete;
  OwnAccount& operator=(const OwnAccount&) = delete;

  // Returns the user name, which is empty until the API server has answered.
  const std::string& name() const { return name_; }

  void Ask() {
    call_ = client_.Send({.target = "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                          .method = "POST",
                          .body = "{}"},
                         [this](const kube::ApiAnswer& answer) { OnAnswer(answer); });
  }

 private:
  void OnAnswer(const kube::ApiAnswer& answer) {
    if (!answer.ok()) {
      const std::uint64_t pause = answer.is_refused() ? 60'000 : 5'000;
      return retry_.Start(std::max(pause, answer.retry_after));
    }
    name_ = doc::MapAt(doc::MapAt(answer.object, "status"), "userInfo").StringAt("username");
    answered_();
  }

  kube::ApiClient& client_;
  std::string name_;
  const std::function<void()> answered_;
  kube::ApiClient::CallId call_ = 0;
  net::Timer retry_{client_.loop(), [this] { Ask(); }};
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_OWN_ACCOUNT_H_
