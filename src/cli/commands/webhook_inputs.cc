#include "cli/commands/webhook_inputs.h"

#include <string>

#include "doc/accessors.h"

namespace portcullis::cli {

std::optional<base::Error> MistypedConfiguration(const input::Document& document,
                                                 const schema::TypeTable& types) {
  const std::string_view group = document.api_version.substr(0, document.api_version.find('/'));
  const bool is_unknown = group == "admissionregistration.k8s.io" &&
                          types.FindKind(document.api_version, document.kind) == nullptr;
  if (!is_unknown && !doc::FieldAt(document.root, "webhooks").is_list()) return std::nullopt;
  if (const auto unknown = input::CheckType(document, types)) return unknown->error;
  base::Error error(base::ErrorCode::kUnsupported,
                    std::string(document.kind) + " " + std::string(document.name()) +
                        " is not a webhook configuration",
                    "webhooks");
  error.hint = "check its apiVersion and kind";
  error.span = document.LocateField(error.path);
  return error;
}

}  // namespace portcullis::cli
