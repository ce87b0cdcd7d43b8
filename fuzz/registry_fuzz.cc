// What registries, Pods, pull secrets and cloud token services supply. The parts of an input are an
// image reference, a header value and a JSON body. For a policy bundle, the header stands for the
// archive or for a file in it, and the body for the config.

#include <cstring>

#include "cloud/credentials.h"
#include "go/encoding.h"
#include "json/json.h"
#include "net/destinations.h"
#include "parts.h"
#include "registry/bundle.h"
#include "registry/docker_config.h"
#include "registry/protocol.h"

namespace portcullis::registry {
namespace {

// The URL that is sent must name the host that was checked.
void FuzzLocation(const net::Endpoint& from, std::string_view location) {
  const auto next = net::ResolveLocation(from, location);
  if (!next.ok()) return;
  const std::string url = next->url.ToString();
  PC_CHECK(url.find_first_of("\r\n") == std::string::npos);
  const auto again = net::ParseEndpoint(url);
  PC_CHECK(again.ok() && again->host == next->host && again->port == next->port);
}

// Nothing is sent: every request gets `body` as its response.
void FuzzCloud(const std::string& host, std::string_view body) {
  cloud::Environment environment;
  environment.variable = [](const char* name) {
    return std::strstr(name, "_KEY") != nullptr ? "" : "127.0.0.1";
  };
  environment.read_file = [](const std::string&) { return std::string("token"); };
  environment.fetch = [&](const signature::FetchRequest& request) {
    for (const auto& [name, value] : request.headers) {
      PC_CHECK(value.find_first_of("\r\n") == std::string::npos);
    }
    return signature::FetchResponse{body.starts_with(' ') ? 400 : 200, std::string(body)};
  };
  for (const char* provider : {"amazon", "google", "azure", "github"}) {
    const auto login = cloud::RegistryLogin(provider, host, environment);
    PC_CHECK(!login.ok() || !*login || (*login)->expires <= 3600);
  }
}

void FuzzBundle(std::string_view content, std::string_view config) {
  for (const BundleFile& file : UnpackBundle(go::GzipCompress(content)).value_or({}))
    PC_CHECK(!file.path.starts_with('/') && !("/" + file.path).contains("/."));
  base::Arena arena;
  static_cast<void>(CheckBundleIndex(json::Parse(config, arena).value_or({}),
                                     {{"a.yaml", std::string(content)}}));
}

void Fuzz(std::string_view reference, std::string_view header, std::string_view body) {
  static const net::Endpoint kFrom = net::ParseEndpoint("https://registry.test/v2/app").value();
  FuzzBundle(header, body);
  FuzzLocation(kFrom, header);
  FuzzLocation(kFrom, NextLink(header));
  FuzzLocation(kFrom, ParseChallenge(header).realm);
  static_cast<void>(net::HostList::Parse({std::string(header)}));
  PC_CHECK(DescribeFailure(400, body).size() < 40);

  const auto image = ParseImageName(reference);
  if (!image.ok()) return;
  PC_CHECK((image->Name() + image->reference()).find_first_of("?#@ \r\n") == std::string::npos);
  const std::string path = "/v2/" + image->repository + "/manifests/" + image->reference();
  const auto endpoint = net::ParseEndpoint("https://" + image->host + path);
  PC_CHECK(!endpoint.ok() || (endpoint->url.path == path && path.find("/.") == std::string::npos));
  FuzzCloud(image->host, body);

  base::Arena arena;
  const doc::Value document = json::Parse(body, arena).value_or({});
  LoginsInConfig(document, *image, "");
  LoginsInSecret(document, *image, "");
  HelperFor(document, *image);
}

}  // namespace
}  // namespace portcullis::registry

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto parts = SplitParts(data, size);
  portcullis::registry::Fuzz(parts[0], parts[1], parts[2]);
  return 0;
}
