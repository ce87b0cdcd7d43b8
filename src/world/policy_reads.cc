#include "world/policy_reads.h"

#include <algorithm>

#include "cel/syntax/ast.h"
#include "cel/syntax/parser.h"
#include "doc/path.h"
#include "go/text.h"
#include "policy/common/kinds.h"
#include "schema/schema.h"
#include "world/api_path.h"

namespace portcullis::world {
namespace {

using doc::Value;

// Stands in a path where only a request tells what belongs there.
constexpr char kHole = '\x1F';

std::string WithoutVariables(std::string_view path) {
  std::string out;
  while (!path.empty()) {
    const std::size_t begin = path.find("{{");
    out += path.substr(0, begin);
    if (begin == std::string_view::npos) break;
    out += kHole;
    const std::size_t end = path.find("}}", begin);
    path = end == std::string_view::npos ? std::string_view() : path.substr(end + 2);
  }
  return out;
}

std::string NameOfReader(const input::Document& document) {
  return std::string(document.kind) + " " + std::string(document.name());
}

bool HasHole(std::string_view text) { return text.find(kHole) != std::string_view::npos; }

// What one policy reads is found at several places of it, one after the other.
void AddReader(std::vector<std::string>& readers, const std::string& reader) {
  if (readers.empty() || readers.back() != reader) readers.push_back(reader);
}

bool VerifiesOrReadsImages(const Value& value) {
  if (value.is_string())
    return value.as_string().find("etMetadata(") != std::string_view::npos;  // Get or get
  if (value.is_list()) return std::ranges::any_of(value.as_list(), VerifiesOrReadsImages);
  if (!value.is_map()) return false;
  for (const char* field : {"verifyImages", "attestors", "imageRegistry"}) {
    if (value.Find(field) != nullptr) return true;
  }
  return std::ranges::any_of(value.as_map(), VerifiesOrReadsImages, &doc::MapEntry::value);
}

}  // namespace

void PolicyReads::AddResource(ResourceRead read, const std::string& reader) {
  AddReader(resources_[std::move(read)], reader);
}

void PolicyReads::AddConfigMap(const Value& config_map, const std::string& reader) {
  AddResource({"", "v1", "configmaps"}, reader);
  const std::string name(config_map.StringAt("name"));
  const std::string ns(config_map.StringAt("namespace"));
  constexpr const char* kVariables[] = {"{{", "$("};
  for (const char* variable : kVariables) {
    if (name.find(variable) != std::string::npos || ns.find(variable) != std::string::npos) return;
  }
  AddReader(config_maps_[{ns, name}], reader);
}

bool PolicyReads::IsParam(std::string_view api_version, std::string_view kind) const {
  return !param_kinds_.empty() &&
         param_kinds_.contains(
             {std::string(schema::ParseApiVersion(api_version).group), std::string(kind)});
}

void PolicyReads::AddParam(std::string_view api_version, std::string_view kind,
                           const input::Document& reader) {
  param_kinds_.emplace(schema::ParseApiVersion(api_version).group, kind);
  const std::pair<std::string, std::string> key(api_version, kind);
  AddReader(params_[key], NameOfReader(reader));
  const policy::PolicyKind* type = policy::FindPolicyKind(reader.kind);
  if (type == nullptr || !type->namespaced) cluster_params_.insert(key);
}

void PolicyReads::AddPolicy(const input::Document& document, const policy::LoadReport& report) {
  for (const policy::LoadReport::Param& param : report.params) {
    AddParam(param.api_version, param.kind, document);
    any_param_ = any_param_ || param.name.empty();
    param_names_.emplace(param.name);
  }
  if (const Value* kind = doc::LookupKeys(document.root, {"spec", "paramKind"});
      kind != nullptr && kind->is_map()) {
    AddParam(kind->StringAt("apiVersion"), kind->StringAt("kind"), document);
  }
  if (const Value* ref = doc::LookupKeys(document.root, {"spec", "paramRef"});
      ref != nullptr && ref->is_map()) {
    const std::string_view name = ref->StringAt("name");
    any_param_ = any_param_ || name.empty();
    if (!name.empty()) param_names_.emplace(name);
  }
  uses_secrets_ = uses_secrets_ || VerifiesOrReadsImages(document.root);
  if (!report.looks_up_objects) return;
  looks_up_objects_ = true;
  AddText(document.root, NameOfReader(document));
}

void PolicyReads::AddGlobalEntry(const Value& entry) {
  const Value* metadata = doc::Member(entry, "metadata");
  const std::string reader =
      "GlobalContextEntry " +
      std::string(metadata == nullptr ? std::string_view() : metadata->StringAt("name"));
  if (const Value* call = doc::LookupKeys(entry, {"spec", "apiCall"});
      call != nullptr && call->is_map()) {
    if (const std::string_view path = call->StringAt("urlPath"); !path.empty()) {
      AddPath(path, reader);
    }
  }
  const Value* listed = doc::LookupKeys(entry, {"spec", "kubernetesResource"});
  if (listed == nullptr || !listed->is_map()) return;
  AddResource({std::string(listed->StringAt("group")), std::string(listed->StringAt("version")),
               std::string(listed->StringAt("resource"))},
              reader);
}

void PolicyReads::AddPath(std::string_view path, const std::string& reader) {
  const std::string known = WithoutVariables(path);
  ApiName name;
  if (!ReadApiPath(std::string_view(known).substr(0, known.find('?')), &name)) {
    if (HasHole(known)) AddResource({}, reader);
    return;
  }
  const provider::ResourceName& resource = name.resource;
  if (HasHole(resource.group) || HasHole(resource.version) || HasHole(resource.resource)) {
    AddResource({}, reader);
    return;
  }
  AddResource(
      {std::string(resource.group), std::string(resource.version), std::string(resource.resource)},
      reader);
}

// resource.Get("apps/v1", "deployments", ...) and List.
void PolicyReads::AddExpression(std::string_view source, const std::string& reader) {
  cel::ParserOptions options;  // a macro is a call like any other here
  options.standard_macros = options.optional_macros = false;
  cel::Ast ast;
  cel::Issues issues;
  if (!cel::Parse(source, options, ast, issues)) return;  // it is a message and no expression
  for (cel::ExprId id = 1; id < ast.size(); ++id) {
    const cel::Expr& call = ast.node(id);
    if (call.kind != cel::ExprKind::kCall || call.target == cel::kNoExpr || call.count == 0 ||
        ast.node(call.target).kind != cel::ExprKind::kIdent ||
        ast.node(call.target).name != "resource" ||
        (go::ToLower(call.name) != "get" && go::ToLower(call.name) != "list")) {
      continue;
    }
    std::string_view texts[2];
    for (std::size_t i = 0; i < std::size(texts) && i < call.count; ++i) {
      const cel::Expr& argument = ast.node(ast.children(call)[i].expr);
      if (argument.kind == cel::ExprKind::kConst && argument.value.is_string()) {
        texts[i] = argument.value.as_string();
      }
    }
    const schema::GroupVersion version = schema::ParseApiVersion(texts[0]);
    const std::string_view resource = texts[1].substr(0, texts[1].find('/'));
    ResourceRead read;
    if (!texts[0].empty() && !resource.empty()) {
      read = {std::string(version.group), std::string(version.version), std::string(resource)};
    }
    AddResource(std::move(read), reader);
  }
}

void PolicyReads::AddText(const Value& value, const std::string& reader) {
  if (value.is_string()) {
    if (value.as_string().find("resource") != std::string_view::npos) {
      AddExpression(value.as_string(), reader);
    }
  } else if (value.is_list()) {
    for (const Value& item : value.as_list()) AddText(item, reader);
  } else if (value.is_map()) {
    // An entry of a context has exactly one of them.
    if (const Value* config_map = value.Find("configMap");
        config_map != nullptr && config_map->is_map() && value.Find("name") != nullptr) {
      AddConfigMap(*config_map, reader);
    }
    if (const std::string_view path = value.StringAt("urlPath");
        !path.empty() && value.StringAt("method", "GET") != "POST") {
      AddPath(path, reader);
    }
    for (const doc::MapEntry& entry : value.as_map()) AddText(entry.value, reader);
  }
}

}  // namespace portcullis::world
