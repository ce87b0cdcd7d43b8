#include "migrate/keys.h"

#include "analysis/keys.h"
#include "base/join.h"
#include "differences/facts.h"

namespace portcullis::migrate {
namespace {

const char* KmsLoginAdvice(signature::KmsAddress::Service service) {
  switch (service) {
    using enum signature::KmsAddress::Service;
    case kAmazon:
      return "Give Portcullis an AWS identity that may call kms:GetPublicKey and "
             "kms:DescribeKey. It does not log in as the node";
    case kGoogle:
      return "Portcullis will log in through Google's metadata server. Let its identity list the "
             "versions of these keys, and view their public keys";
    case kAzure:
      return "Give Portcullis an Azure identity that may read these keys. It does not log in as "
             "the node";
    case kVault:
      return "Give Portcullis a token that may read these keys: the chart value extraEnv needs "
             "VAULT_ADDR, and VAULT_TOKEN or VAULT_TOKEN_FILE. With a plan, copy its extraEnv to "
             "my-values.yaml first. Like Kyverno, Portcullis uses the first version of a key, "
             "unless VAULT_KEY_PREFIX names another";
  }
  PC_UNREACHABLE();
}

}  // namespace

void FindInKeys(const Value& policy, Findings& findings) {
  const analysis::Keys keys = analysis::KeysOf(policy);
  const std::string subject = differences::SubjectOf(policy);
  for (const base::Error& key : keys.unusable)
    findings.Attention("key-unusable", subject, key.path + ": " + key.message + "; " + key.hint);
  for (const auto& [text, address] : keys.in_kms) {
    findings.Attention(
        "kms-key", "Keys in a KMS",
        std::string("migrate plan and create chart-values list these in allowKMS. ") +
            KmsLoginAdvice(address.service),
        text);
    if (!address.host.empty())
      findings.Attention("kms-host", subject, signature::KmsHostCaution(text));
  }
  if (keys.computes_kms_address)
    findings.Attention("kms-unknown", subject,
                       "only a request tells which KMS key it uses; add the addresses to the chart "
                       "value allowKMS. With a plan, copy its allowKMS to my-values.yaml first");
}

bool IsKmsSetting(std::string_view name) {
  return IsAmong(
      "VAULT_ADDR, VAULT_NAMESPACE, VAULT_KEY_PREFIX, TRANSIT_SECRET_ENGINE_PATH,"
      "AWS_REGION, AWS_DEFAULT_REGION, AWS_ENDPOINT_URL, AWS_ENDPOINT_URL_KMS",
      name);
}

std::vector<std::string> KmsObstacles(const Value& policy, const Program& installed) {
  const analysis::Keys keys = analysis::KeysOf(policy);
  std::vector<std::string> out;
  if (keys.has_unusable_kms_address)
    out.push_back(Describe(policy) + " has a KMS key that Portcullis cannot use; see migrate plan");
  for (const auto& [text, address] : keys.in_kms) {
    if (!IsAmong(base::Join(installed.FlagValues("allow-kms"), ","), text))
      out.push_back("the installed values lack the allowKMS of " + text +
                    "; run migrate plan and observe.sh again");
    // A cloud identity does not show in the Deployment, but Vault's login does.
    const bool has_token =
        installed.HasVariable("VAULT_TOKEN") || installed.HasVariable("VAULT_TOKEN_FILE");
    if (address.service == signature::KmsAddress::Service::kVault &&
        !(has_token && installed.HasVariable("VAULT_ADDR")))
      out.push_back(text +
                    " needs VAULT_ADDR, and VAULT_TOKEN or VAULT_TOKEN_FILE; set them in extraEnv "
                    "of my-values.yaml, and run observe.sh again");
  }
  return out;
}

}  // namespace portcullis::migrate
