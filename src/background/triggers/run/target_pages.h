#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TARGET_PAGES_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TARGET_PAGES_H_

// Shows a mutate-existing rule one page of each collection of targets at a time, so that its memory
// does not grow with the cluster. The rule is evaluated again after each Next(). Blocks.

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "background/evaluator.h"

namespace portcullis::background {

class TargetPages final : public policy::TargetSource {
 public:
  // All are borrowed. `tenant`, if not empty, is the only namespace that may be read.
  TargetPages(ClusterClient& client, std::string_view tenant, input::SecretMask& secrets)
      : client_(client), tenant_(tenant), secrets_(secrets) {}

  provider::Lookup List(const provider::ResourceName& resource, std::string_view ns,
                        const doc::Value& labels) override;
  // Discards the current pages. False: they were the last.
  bool Next();
  bool is_used() const { return !collections_.empty(); }
  // Why a page could not be read.
  const std::optional<base::Error>& error() const { return error_; }

 private:
  struct Collection {
    doc::Value page;  // null: not read yet
    std::string token;
    bool has_ended = false;
  };

  base::Result<doc::Value> Read(const provider::ResourceName& name, std::string_view ns,
                                const doc::Value& labels);

  ClusterClient& client_;
  const std::string_view tenant_;
  input::SecretMask& secrets_;
  base::Arena arena_;
  std::map<std::string, Collection> collections_;  // by path and selector
  std::optional<base::Error> error_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_TARGET_PAGES_H_
