#include "server/parsed_objects.h"

#include <set>
#include <utility>

#include "input/document_stream.h"

namespace portcullis::server {

void ParsedObjects::Read(const ClusterObjects& objects, base::Arena& arena,
                         std::vector<input::Document>& out, input::Diagnostics& problems) {
  auto before = std::exchange(known_, {});
  known_.reserve(objects.size());
  out.reserve(out.size() + objects.size());
  for (const auto& object : objects) {
    // Exceptions from the two API groups can have the same kind, namespace and name. Only the first
    // one is remembered.
    const auto [known, is_first] = known_.try_emplace(object->place, Known{object});
    const auto old = before.find(object->place);
    if (is_first && old != before.end() && old->second.object == object &&
        old->second.compiled != nullptr) {
      known->second = std::move(old->second);
      out.push_back(known->second.document);
      continue;
    }
    input::DocumentStream stream({input::TextInput(object->place, object->text)},
                                 {.arena = &arena});
    for (input::Document document; stream.Next(&document);) out.push_back(document);
    problems.insert(problems.end(), stream.diagnostics().begin(), stream.diagnostics().end());
  }
}

void ParsedObjects::Remember(const world::PolicySources& sources,
                             const input::Diagnostics& diagnostics) {
  std::set<std::string_view> with_diagnostics;
  for (const input::Diagnostic& one : diagnostics) with_diagnostics.insert(one.error.span.file);
  for (const world::PolicySource& source : sources.all()) {
    const auto found = known_.find(source.document.file);
    if (found == known_.end() || !source.loaded) continue;
    Known& known = found->second;
    // Compare the text too, because the stand-in for an invalid policy has the same name but a
    // different text.
    if (source.document.source.text().data() != known.object->text.data() ||
        known.compiled == source.compiled ||
        (known.compiled == nullptr && with_diagnostics.contains(found->first)))
      continue;
    known.compiled = source.compiled;
    input::Document& document = known.document = {};
    document.file = document.input = known.object->place;
    document.source = doc::SourceText(known.object->text, 1, 0);
    document.root = document.written = known.compiled->value;
    document.api_version = document.root.StringAt("apiVersion");
    document.kind = document.root.StringAt("kind");
    document.role = source.document.role;
  }
}

}  // namespace portcullis::server
