#include "background/triggers/leader/trigger_definitions.h"

#include <utility>

#include "background/cluster/definitions.h"

namespace portcullis::background {

TriggerDefinitions::TriggerDefinitions(Environment& env)
    : jobs_(env),
      queue_(
          env.loop(), 1, [] { return true; }, std::bind_front(&TriggerDefinitions::Read, this)) {}

void TriggerDefinitions::LookUp(const ApiResource& resource) {
  if (!IsBuiltIn(resource)) queue_.Hurry(resource.name());
}

void TriggerDefinitions::Read(const std::string& name, const controllers::WorkQueue::Done& done) {
  jobs_.Run([name](Environment& env) { return Definition::Read(env.client, name); },
            [this, name, done](const base::Result<Definition>& definition) {
              if (!definition.ok()) return done({.retry = true});
              std::set<std::string> names = *aggregated_;
              names.erase(name);
              if (!definition->exists) names.insert(name);
              aggregated_ = std::make_shared<std::set<std::string>>(std::move(names));
              done({});
            });
}

}  // namespace portcullis::background
