// Image names, the headers and error bodies of registries, and Docker configurations.

#include "json/json.h"
#include "net/destinations.h"
#include "parts.h"
#include "registry/docker_config.h"
#include "registry/protocol.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace portcullis;
  const auto parts = SplitParts(data, size);
  const auto realm = net::ParseEndpoint(registry::ParseChallenge(parts[1]).realm);
  if (realm.ok()) {
    const auto next = net::ResolveLocation(*realm, registry::NextLink(parts[2]));
    // The host that is checked is the one in the URL that is sent.
    const auto sent = next.ok() ? net::ParseEndpoint(next->url.ToString()) : next.error();
    PC_CHECK(!sent.ok() || (sent->host == next->host && sent->port == next->port));
  }
  PC_CHECK(registry::DescribeFailure(403, parts[3]).find('\n') == std::string::npos);

  const auto image = registry::ParseImageName(parts[0]);
  if (!image.ok()) return 0;
  PC_CHECK((image->Name() + image->reference()).find_first_of("?#@ \r\n") == std::string::npos);
  base::Arena arena;
  const doc::Value config = json::Parse(parts[4], arena).value_or({});
  PC_CHECK(registry::HelperFor(config, *image).find('/') == std::string::npos);
  registry::LoginsFor(registry::ObjectField(config, "auths"), *image, "file");
  registry::LoginsInSecret(config, *image, "Secret");
  return 0;
}
