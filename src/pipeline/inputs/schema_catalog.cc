// Implements --schemas: finds JSON Schemas for the custom resources that have no CRD, in
// directories or at URLs, and registers them as CRDs for validation. Downloads are cached.

#include "pipeline/inputs/schema_catalog.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/count_text.h"
#include "base/join.h"
#include "doc/edit.h"
#include "doc/literals.h"
#include "engine/manifest.h"
#include "go/text.h"
#include "json/json.h"
#include "net/guarded_client.h"
#include "project/config/json_schema.h"
#include "project/config/schema_locations.h"
#include "project/system/cache.h"
#include "project/system/parallel.h"
#include "report/findings.h"
#include "transport/trust_store.h"

namespace portcullis::pipeline {
namespace {

using doc::Value;

// The search for the schema of one kind in one version.
struct SchemaSearch {
  std::string api_version;
  std::string kind;
  std::string place;       // where the schema was found; empty if nowhere
  std::size_t misses = 0;  // how many leading locations lack the schema
  base::Arena arena;
  Value schema;
  std::optional<base::Error> error;
  std::string outage;  // why a stale cached copy was used
};
using SchemaSearches = std::vector<std::unique_ptr<SchemaSearch>>;

// Looks for schemas in the `--schemas` locations. It is thread-safe.
class SchemaFinder {
 public:
  SchemaFinder(const Options& options, std::shared_ptr<transport::TrustStore> trust)
      : locations_(options.apply.schemas),
        cache_("schemas", options.search.cache),
        client_(std::move(trust)) {}

  base::Result<void> Find(SchemaSearch& search) {
    for (; search.misses < locations_.size(); ++search.misses) {
      PC_TRY(FindAt(locations_[search.misses], search));
      if (!search.place.empty()) break;
    }
    return {};
  }

  // Returns an error if the location's URL seems mistyped. Such a URL answers 404 to everything,
  // like a catalogue that only lacks this run's kinds. So a URL that had none of these kinds must
  // serve some other kind, or an index.
  base::Result<void> CheckUrl(std::size_t location, const SchemaSearches& searches) {
    constexpr std::size_t kMostProbes = 12;
    const std::string url(project::ResolveCatalogName(locations_[location]));
    std::vector<std::pair<std::string, std::string>> probes = {
        {"helm.toolkit.fluxcd.io/v2", "HelmRelease"},
        {"cert-manager.io/v1", "Certificate"},
        {"apps/v1", "Deployment"}};
    bool has_missed = false;
    for (const auto& search : searches) {
      if (search->error || !search->outage.empty() || search->misses == location) return {};
      has_missed = has_missed || search->misses > location;
      if (search->misses < location && probes.size() < kMostProbes)
        probes.emplace_back(search->api_version, search->kind);
    }
    if (!has_missed || !project::IsSchemaUrl(url)) return {};
    for (const auto& [api_version, kind] : probes) {
      SchemaSearch probe;
      probe.api_version = api_version;
      probe.kind = kind;
      if (FindAt(url, probe).ok() && !probe.place.empty()) return {};
    }
    std::string directory = url.substr(0, url.find_first_of("{?"));
    if (url.contains("{{")) directory.resize(directory.rfind('/'));
    PC_ASSIGN(const net::Endpoint index,
              net::ParseEndpoint(directory + (directory.ends_with('/') ? "" : "/")));
    if (!Download(index).value_or("").empty()) return {};
    base::Error error(base::ErrorCode::kNotFound,
                      "--schemas " + index.Shown() + ": the server answers 404 for every schema");
    error.hint = "check the URL; if it is right, add --accept missing-schemas";
    return error;
  }

 private:
  base::Result<void> FindAt(const std::string& location, SchemaSearch& search) {
    PC_ASSIGN(const std::vector<std::string> places,
              project::SchemaPlaces(location, search.api_version, search.kind));
    for (const std::string& place : places) {
      if (project::IsSchemaUrl(place)) {
        PC_TRY(ReadUrl(place, search));
      } else if (std::error_code error; std::filesystem::exists(place, error) || error) {
        PC_ASSIGN(const std::string text, input::ReadWhole({.path = place}));
        PC_TRY(Take(text, place, search));
      }
      if (!search.place.empty()) break;
    }
    return {};
  }

  // Parses `text`, which was read from `place`, and stores it as the result of the search.
  static base::Result<void> Take(const std::string& text, const std::string& place,
                                 SchemaSearch& search) {
    auto parsed = json::Parse(search.arena.CopyString(text), search.arena);
    if (parsed.ok()) parsed = project::StructuralSchema(*parsed, search.arena);
    if (!parsed.ok())
      return base::Error(base::ErrorCode::kInvalid, place + ": " + parsed.error().message);
    search.schema = *parsed;
    search.place = place;
    return {};
  }

  // Returns the file's content, or an empty string if the server has no such file.
  base::Result<std::string> Download(const net::Endpoint& endpoint) {
    const net::Guard guard{&any_host_, "--schemas", endpoint.host};
    net::TaskBudget budget(std::chrono::steady_clock::now() + std::chrono::minutes(1), memory_);
    net::HttpRequest request;
    request.url = endpoint.url.ToString();
    request.max_buffered = kLargestSchema;
    PC_ASSIGN(net::HttpResponse response,
              client_.SendWithRetries(std::move(request), guard, budget));
    if (response.status == 404) return std::string();
    if (response.status == 200 && !response.body.empty()) return std::move(response.body);
    return base::Error(base::ErrorCode::kIo, "GET " + endpoint.Shown() + ": status " +
                                                 std::to_string(response.status) +
                                                 (response.status == 200 ? " without a body" : ""));
  }

  // Reads a schema from the cache or the server. A cached "not found" is trusted only if the server
  // cannot be reached.
  base::Result<void> ReadUrl(const std::string& url, SchemaSearch& search) {
    PC_ASSIGN(const net::Endpoint endpoint, net::ParseEndpoint(url));
    const auto cached = cache_.Read(url);
    if (cached && !cached->text.empty() && cached->age < std::chrono::days(1))
      return Take(cached->text, endpoint.Shown(), search);
    auto downloaded = Download(endpoint);
    if (!downloaded.ok() && !cached) return downloaded.TakeError();
    if (!downloaded.ok()) search.outage = downloaded.error().message;
    const std::string& text = downloaded.ok() ? *downloaded : cached->text;
    if (!text.empty()) PC_TRY(Take(text, endpoint.Shown(), search));
    if (downloaded.ok()) cache_.Write(url, text);
    return {};
  }

  static constexpr std::size_t kLargestSchema = std::size_t{32} << 20;

  const std::vector<std::string>& locations_;
  project::Cache cache_;
  net::GuardedClient client_;
  const net::HostList any_host_ = net::HostList::Parse({"*"}).value();
  base::ByteBudget memory_{16 * kLargestSchema};
};

// Rejects a mistyped location, which would otherwise look like a catalogue that lacks every kind.
base::Result<void> CheckLocation(const std::string& location) {
  PC_TRY(project::SchemaPlaces(location, "example.com/v1", "Example"));
  if (project::IsCatalogName(location) || project::IsSchemaUrl(location)) return {};
  const std::size_t variable = location.find("{{");
  const std::string directory = variable == std::string::npos
                                    ? location
                                    : location.substr(0, location.rfind('/', variable) + 1);
  if (std::error_code error;
      std::filesystem::is_directory(directory.empty() ? "." : directory, error))
    return {};
  return base::Error(base::ErrorCode::kNotFound,
                     "expected a directory, a URL, crds-catalog or flux-schema");
}

SchemaSearches KindsWithoutSchema(const schema::TypeTable& types,
                                  input::DocumentStream& resources) {
  std::set<std::pair<std::string, std::string>> kinds;
  // Catalogues ignore letter case, so skip kinds that differ from a known kind only in case.
  // Otherwise the typo `HttpRoute` would get the schema of `HTTPRoute`.
  std::set<std::pair<std::string_view, std::string>> defined;
  for (const schema::Kind* kind : types.All())
    defined.emplace(kind->group, go::ToLower(kind->kind));
  const auto note = [&](std::string_view api_version, std::string_view kind) {
    const std::string_view group = schema::ParseApiVersion(api_version).group;
    if (group.contains('.') && !defined.contains({group, go::ToLower(kind)}) &&
        input::RoleOf(api_version, kind) != input::DocumentRole::kToolConfig)
      kinds.emplace(api_version, kind);
    return false;
  };
  input::Document unused;
  resources.Next(&unused, note);
  resources.Rewind();
  SchemaSearches searches;
  for (const auto& [api_version, kind] : kinds) {
    searches.push_back(std::make_unique<SchemaSearch>());
    searches.back()->api_version = api_version;
    searches.back()->kind = kind;
  }
  return searches;
}

// Adds the found schema to `versions`, the known versions of its kind, and registers a CRD with all
// these versions in `types`.
base::ErrorList Define(SchemaSearch& search, doc::ListBuilder& versions, schema::TypeTable& types) {
  base::Arena& arena = search.arena;
  const schema::GroupVersion name = schema::ParseApiVersion(search.api_version);
  versions.Add(doc::MapWithAll(
      arena, {{"name", Value::String(name.version)},
              {"served", Value::Bool(true)},
              {"storage", Value::Bool(versions.size() == 0)},
              {"schema", doc::MapWithAll(arena, {{"openAPIV3Schema", search.schema}})}}));
  const Value names = doc::MapWithAll(
      arena, {{"kind", Value::String(search.kind)},
              {"plural", doc::MakeString(arena, engine::GuessPlural(search.kind))}});
  const Value spec = doc::MapWithAll(arena, {{"group", Value::String(name.group)},
                                             {"scope", Value::String("Namespaced")},
                                             {"names", names},
                                             {"versions", versions.Build(arena)}});
  return types.AddCrd(
      doc::MapWithAll(arena, {{"apiVersion", Value::String("apiextensions.k8s.io/v1")},
                              {"kind", Value::String("CustomResourceDefinition")},
                              {"spec", spec}}));
}

}  // namespace

std::unique_ptr<const engine::Snapshot> LoadSchemas(const Options& options,
                                                    const engine::Snapshot& snapshot,
                                                    input::DocumentStream& resources,
                                                    DiagnosticSink& sink) {
  constexpr std::size_t kDownloads = 8;
  if (options.apply.schemas.empty()) return nullptr;
  for (const std::string& location : options.apply.schemas) {
    const auto checked = CheckLocation(location);
    if (checked.ok()) continue;
    sink.Error({checked.error().code, "--schemas " + location + ": " + checked.error().message});
    return nullptr;
  }
  const auto trust = transport::TrustStore::Create({});
  if (!trust.ok()) {
    sink.Error(trust.error());
    return nullptr;
  }
  const auto searches = KindsWithoutSchema(*snapshot.types, resources);
  SchemaFinder finder(options, *trust);
  project::RunInParallel(searches.size(), kDownloads, [&](std::size_t i) {
    if (auto found = finder.Find(*searches[i]); !found.ok()) searches[i]->error = found.TakeError();
  });
  if (std::ranges::count(options.apply.accept, "missing-schemas") == 0) {
    for (std::size_t i = 0; i < options.apply.schemas.size(); ++i) {
      if (const auto checked = finder.CheckUrl(i, searches); !checked.ok())
        sink.Error(checked.error());
    }
  }
  auto types = std::make_shared<schema::TypeTable>(snapshot.types.get());
  std::map<std::pair<std::string_view, std::string_view>, doc::ListBuilder> versions;
  std::vector<std::string> failures;
  std::string outage;
  for (const auto& search : searches) {
    if (outage.empty()) outage = search->outage;
    if (search->error) failures.push_back(search->kind + ": " + search->error->message);
    if (search->place.empty()) continue;
    const std::string_view group = schema::ParseApiVersion(search->api_version).group;
    const base::ErrorList errors = Define(*search, versions[{group, search->kind}], *types);
    if (!errors.empty())
      failures.push_back(search->kind + ": " + search->place + ": " + errors.front().path + ": " +
                         errors.front().message);
  }
  if (!outage.empty())
    sink.Advice({base::ErrorCode::kIo, "using cached schemas, because " + outage});
  if (!failures.empty()) {
    base::Error error(base::ErrorCode::kIo,
                      "cannot load " + base::CountText(failures.size(), "schema", "schemas") +
                          (options.verbose || failures.size() == 1 ? "" : " (-v lists them)"));
    error.hint = options.verbose ? base::Join(failures, "\n    ") : failures.front();
    sink.Error(error);
  }
  if (versions.empty()) return nullptr;
  auto out = std::make_unique<engine::Snapshot>(snapshot);
  out->types = std::move(types);
  return out;
}

}  // namespace portcullis::pipeline
