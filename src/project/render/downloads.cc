#include "project/render/downloads.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include "doc/accessors.h"
#include "go/url.h"
#include "json/json.h"
#include "net/guarded_client.h"
#include "registry/protocol.h"
#include "transport/trust_store.h"
#include "yaml/yaml.h"

namespace portcullis::project {
namespace {

// Requests `url`, and returns a response with status 0 if there was no answer. `named` is the URL
// that the user's repository names. Only its host may be a loopback address.
net::HttpResponse AskServer(const std::string& url, const std::string& named,
                            std::vector<std::string> headers = {}) {
  constexpr std::size_t kLargestIndex = std::size_t{64} << 20;
  const auto origin = net::ParseEndpoint(named);
  const auto trust = transport::TrustStore::Create({});
  if (!origin.ok() || !trust.ok()) return {};
  const net::HostList any_host = net::HostList::Parse({"*"}).value();
  base::ByteBudget memory(2 * kLargestIndex);
  net::TaskBudget budget(std::chrono::steady_clock::now() + std::chrono::seconds(30), memory);
  net::HttpRequest request;
  request.url = url;
  request.headers = std::move(headers);
  request.max_buffered = kLargestIndex;
  net::GuardedClient client(*trust);
  auto response =
      client.Send(std::move(request), {&any_host, "--fetch-charts", origin->host}, budget);
  return response.ok() ? std::move(*response) : net::HttpResponse();
}

// Returns true if the response is a permanent refusal. A response with Retry-After is not, because
// some servers answer 403 when a client has sent too many requests.
bool IsRefusal(const net::HttpResponse& response) {
  constexpr int kStatuses[] = {401, 403, 404, 410};
  return std::ranges::count(kStatuses, response.status) != 0 && !response.has_retry_after;
}

std::string WithoutLastSlashes(const std::string& url) {
  return url.substr(0, url.find_last_not_of('/') + 1);
}

// Returns the version without a leading `v` and build metadata, because Helm accepts `v1.2.3+build`
// for `1.2.3`.
std::string_view BareVersion(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  return version.substr(0, version.find('+'));
}

// Returns true if an HTTP chart repository permanently refuses its index.yaml or the chart's
// archive, or does not list the chart.
bool IsRefusedByIndex(const ChartReference& chart) {
  const std::string url = WithoutLastSlashes(chart.repository) + "/index.yaml";
  const net::HttpResponse response = AskServer(url, url);
  if (response.status != 200) return IsRefusal(response);
  base::Arena arena;
  const doc::Value index = yaml::Parse(response.body, arena).value_or(doc::Value::Null());
  const doc::Value entries = doc::FieldAt(index, {"entries"});
  if (!entries.is_map()) return false;  // such as the error page of a proxy
  for (const doc::Value& entry : doc::Items(entries, chart.name)) {
    // For a version range, the newest version is tested in place of the one that Helm chooses.
    if (IsExactVersion(chart.version) &&
        BareVersion(entry.StringAt("version")) != BareVersion(chart.version))
      continue;
    const auto links = doc::Items(entry, "urls");
    if (links.empty() || !links.front().is_string()) return true;
    const auto archive =
        net::ResolveLocation(net::ParseEndpoint(url).value(), links.front().as_string());
    return archive.ok() && IsRefusal(AskServer(archive->url.ToString(), url));
  }
  return true;
}

// Returns the URL of the chart's manifest, or of its list of tags if the version may be a range.
std::string RegistryUrlOf(const ChartReference& chart, const registry::ImageName& image,
                          bool plain_http) {
  const std::string url =
      (plain_http ? "http://" : "https://") + image.host + "/v2/" + image.repository;
  if (!IsExactVersion(chart.version) && !registry::IsDigest(chart.version))
    return url + "/tags/list";
  std::string tag = chart.version;
  std::ranges::replace(tag, '+', '_');
  return url + "/manifests/" + tag;
}

bool IsRefusedByRegistry(const ChartReference& chart, bool plain_http) {
  constexpr std::string_view kScheme = "oci://";
  const std::string name = WithoutLastSlashes(chart.repository.substr(kScheme.size())) +
                           (chart.name.empty() ? "" : "/" + chart.name);
  const auto image = registry::ParseImageName(name);
  // An image name without a host implies Docker Hub, but a chart's name must begin with its host.
  if (!image.ok() || (image->host == registry::kDockerHub && !name.starts_with("docker.io/")))
    return false;
  const std::string url = RegistryUrlOf(chart, *image, plain_http);
  const std::string accept =
      "Accept: application/vnd.oci.image.manifest.v1+json, application/vnd.oci.image.index.v1+json";
  const net::HttpResponse response = AskServer(url, url, {accept});
  const registry::Challenge challenge = registry::ParseChallenge(response.challenges);
  if (response.status != 401 || !challenge.is_bearer) return IsRefusal(response);
  // Even a public chart needs a token.
  const net::HttpResponse grant =
      AskServer(challenge.realm + (challenge.realm.contains('?') ? "&" : "?") +
                    "service=" + go::UrlEscape(challenge.service, go::UrlPart::kQueryComponent) +
                    "&scope=repository:" + image->repository + ":pull",
                url);
  if (grant.status != 200) return IsRefusal(grant);
  base::Arena arena;
  const doc::Value body = json::Parse(grant.body, arena).value_or(doc::Value::Null());
  const std::string token(body.StringAt("token", body.StringAt("access_token")));
  const bool fits_in_header = std::ranges::all_of(token, [](unsigned char c) { return c > ' '; });
  return !token.empty() && fits_in_header &&
         IsRefusal(AskServer(url, url, {accept, "Authorization: Bearer " + token}));
}

}  // namespace

bool IsRefusedByRepository(const ChartReference& chart, bool plain_http) {
  return chart.repository.starts_with("oci://") ? IsRefusedByRegistry(chart, plain_http)
                                                : IsRefusedByIndex(chart);
}

}  // namespace portcullis::project
