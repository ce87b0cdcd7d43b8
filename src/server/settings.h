#ifndef PORTCULLIS_SERVER_SETTINGS_H_
#define PORTCULLIS_SERVER_SETTINGS_H_

// An immutable snapshot of the settings that can change while the server runs. It combines the
// server's flags with Kyverno's ConfigMap, which is read under --kyverno-compat.

#include <string_view>

#include "input/document.h"
#include "webhooks/generate.h"
#include "webhooks/request_filter.h"

namespace portcullis::server {

class Settings {
 public:
  // `config` is the `data` of Kyverno's ConfigMap as JSON, or empty. An invalid value is reported
  // in `problems` and has no effect.
  Settings(webhooks::RequestFilter flags, std::string_view config, input::Diagnostics& problems);

  const webhooks::RequestFilter& filter() const { return filter_; }
  const provider::KyvernoSettings& kyverno() const { return kyverno_; }
  bool success_events() const { return success_events_; }
  std::string_view success_actions() const { return success_actions_; }
  // Returns `target` with the configured selectors, match conditions, labels and annotations. These
  // values point into this object.
  webhooks::WebhookTarget Completed(webhooks::WebhookTarget target) const;

 private:
  bool Read(std::string_view key, std::string_view text);

  base::Arena arena_;
  webhooks::RequestFilter filter_;
  provider::KyvernoSettings kyverno_;
  webhooks::HookFilter hooks_;
  doc::Value labels_;
  doc::Value annotations_;
  bool success_events_ = false;
  std::string_view success_actions_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_SETTINGS_H_
