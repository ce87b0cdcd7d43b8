#include "signature/kms_address.h"

#include <array>
#include <cstddef>
#include <map>
#include <memory>
#include <vector>

#include "go/regex.h"
#include "signature/decode.h"

namespace portcullis::signature {
namespace {

struct KmsSyntax {
  KmsAddress::Service service;
  std::string_view scheme;
  std::string_view form;  // The form of the address after the scheme, as error messages show it.
  // A regular expression for the address after the scheme. Its groups are named after the fields of
  // KmsAddress.
  std::string_view pattern;
};

constexpr std::array<KmsSyntax, 4> kKmsSyntaxes = {{
    {KmsAddress::Service::kAmazon, "awskms://",
     "[HOST]/KEY, where KEY is an ID, an ARN or alias/NAME",
     R"((?P<host>\w[\w.-]*(?::\d{1,5})?)?/)"
     R"((?P<key>(?:arn:aws[a-z-]*:kms:(?P<region>[a-z0-9-]+):\d{12}:(?:key/)?)?)"
     R"((?:(?:mrk-)?[0-9a-fA-F-]{32,36}|alias/[\w:/-]+)))"},
    {KmsAddress::Service::kGoogle, "gcpkms://",
     "projects/PROJECT/locations/LOCATION/keyRings/RING/cryptoKeys/KEY[/versions/NUMBER]",
     R"((?P<key>projects/\w[\w.:-]*/locations/[\w-]+/keyRings/[\w-]+/cryptoKeys/[\w-]+))"
     R"((?:/(?:versions|cryptoKeyVersions)/(?P<version>\d+))?)"},
    {KmsAddress::Service::kAzure, "azurekms://", "HOST/KEY[/VERSION]",
     R"((?P<host>\w[\w.-]*(?::\d{1,5})?)/(?P<key>[\w-]+)(?:/(?P<version>[a-z0-9]*))?)"},
    {KmsAddress::Service::kVault, "hashivault://", "KEY", R"((?P<key>\w(?:[\w.-]*\w)?))"},
}};

const KmsSyntax* KmsSyntaxOf(std::string_view text) {
  for (const KmsSyntax& syntax : kKmsSyntaxes) {
    if (text.starts_with(syntax.scheme)) return &syntax;
  }
  return nullptr;
}

const go::Regex& KmsPatternOf(const KmsSyntax& syntax) {
  static const auto kPatterns = [] {
    std::map<KmsAddress::Service, std::shared_ptr<const go::Regex>> out;
    for (const KmsSyntax& one : kKmsSyntaxes)
      out[one.service] = go::Regex::Compile("^" + std::string(one.pattern) + "$").value();
    return out;
  }();
  return *kPatterns.at(syntax.service);
}

}  // namespace

bool HasKmsScheme(std::string_view text) { return KmsSyntaxOf(text) != nullptr; }

base::Result<KmsAddress> ParseKmsAddress(std::string_view text) {
  const KmsSyntax* syntax = KmsSyntaxOf(text);
  if (syntax == nullptr)
    return Invalid(
        "the address must start with awskms://, gcpkms://, azurekms:// or hashivault://");
  const go::Regex& pattern = KmsPatternOf(*syntax);
  std::vector<go::Group> groups;
  if (!pattern.FindSubmatch(text.substr(syntax->scheme.size()), groups)) {
    return Invalid("the address must have the form " + std::string(syntax->scheme) +
                   std::string(syntax->form));
  }
  const auto part = [&](std::string_view name) {
    for (std::size_t i = 1; i < groups.size(); ++i) {
      if (pattern.group_names()[i - 1] == name) return std::string(groups[i].value_or(""));
    }
    return std::string();
  };
  return KmsAddress{syntax->service, part("host"), part("key"), part("version"), part("region")};
}

std::string KmsHostCaution(std::string_view text) {
  const std::string host = ParseKmsAddress(text).value_or({}).host;
  if (host.empty()) return {};
  return std::string(text) + " sends the cloud credentials of Portcullis to the host " + host +
         ", so allow it only if that is your KMS";
}

}  // namespace portcullis::signature
