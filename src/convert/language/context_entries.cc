// Translates the entries of a classic rule's `context` into CEL: variables, and lookups through
// Kyverno's CEL libraries. `Cases` (cases.h) lists what a value can be, such as null or missing,
// each with a CEL condition. The results must agree with
// src/policy/kyverno/classic/context_entries.cc.

#include <algorithm>

#include "convert/language/scope.h"
#include "convert/tree/print.h"
#include "convert/tree/simplify.h"
#include "doc/accessors.h"
#include "variables/scan.h"

namespace portcullis::convert {
namespace {

using doc::Value;

// Turns null and missing values into errors. A context entry without a value fails, and expressions
// that read it cannot treat it as missing.
Cases Required(const Cases& value) {
  return Each(value, [](const Case& one) {
    return one.state == State::kValue ? Always(one.value, one.shape) : Always(State::kError);
  });
}

// Applies the `jmesPath` of a context entry's `source` to `data`, if it has one.
Cases Queried(const Value& source, const Cases& data, const Scope& scope) {
  const std::string_view query = source.StringAt("jmesPath");
  if (query.empty()) return data;
  return Each(scope.Query(query, &data), [](const Case& one) {
    if (one.state == State::kValue) return Always(one.value, one.shape);
    return Always(one.state == State::kNull ? State::kNull : State::kError);
  });
}

Cases VariableEntry(const Value& variable, const Scope& scope) {
  const Value* written = doc::Member(variable, "value");
  const Value* fallback = doc::Member(variable, "default");
  const Cases otherwise = fallback != nullptr ? scope.Fill(*fallback) : Always(State::kNull);
  const Cases value = written != nullptr ? scope.Fill(*written) : otherwise;
  Cases out = value;
  if (const std::string_view query = variable.StringAt("jmesPath"); !query.empty()) {
    out = Each(scope.Query(query, written != nullptr ? &value : nullptr), [&](const Case& one) {
      if (one.state == State::kValue) return Always(one.value, one.shape);
      return one.state == State::kNull && written != nullptr ? Always(State::kError) : otherwise;
    });
  }
  return Required(
      Choose(Or(WhenUnusable(otherwise), WhenUnusable(value)), Always(State::kError), out));
}

// Stores the result of `call` in a CEL variable, so that the call is made only once. A call that
// uses a loop variable stays inline.
Expr CalledOnce(const std::string& name, const Expr& call, const Scope& scope) {
  const Expr value = Call("dyn", {call});
  const Request& request = scope.request();
  return IsClosed(call) ? Variable(request.variable_prefix + name, value, request.stage) : value;
}

// Passes the values of `texts` to `call`. The result is an error if a `{{ }}` in one of them cannot
// be substituted.
Cases WithTexts(const std::vector<Cases>& texts, const std::function<Cases(Exprs)>& call) {
  Exprs values;
  Exprs unusable;
  for (const Cases& text : texts) {
    values.push_back(ValueOf(text));
    unusable.push_back(WhenUnusable(text));
  }
  return Choose(Or(unusable), Always(State::kError), call(std::move(values)));
}

// Turns a null lookup result into an error. Without a cluster, looking up an object that does not
// exist gives null.
Cases Existing(const Expr& object, const Shape& shape) {
  return Choose(Equal(object, Null()), Always(State::kError), Always(object, shape));
}

Shape ShapeOfResource(const schema::Kind* kind) {
  if (kind == nullptr) return Shape::Of(Type::kMap);
  Shape shape = Shape::OfSchemas({kind->schema});
  shape.type = Type::kMap;
  shape.has_any_name = kind->group == "rbac.authorization.k8s.io";
  return shape;
}

Cases ConfigMapEntry(const std::string& name, const Value& source, const Scope& scope) {
  const std::string& own = scope.request().policy_namespace;
  std::string_view ns = source.StringAt("namespace");
  if (ns.empty()) ns = own.empty() ? std::string_view("default") : own;
  if (!own.empty() && ns != own)
    return scope.job().Decline("a Policy can only read ConfigMaps of its own namespace");
  return WithTexts({scope.FillText(ns), scope.FillText(source.StringAt("name"))}, [&](Exprs at) {
    if (!own.empty()) at.erase(at.begin());
    at.insert(at.begin(), {Text("v1"), Text("configmaps")});
    const Expr object = CalledOnce(name, Call("resource.Get", std::move(at)), scope);
    const Shape stored = ShapeOfResource(scope.job().types().FindKind("v1", "ConfigMap"));
    Shape shape = stored;
    shape.member = [object, stored](const Expr& key) -> std::optional<Cases> {
      if (Is(key, Op::kString, "metadata")) return std::nullopt;
      if (!Is(key, Op::kString, "data")) return Always(State::kMissing);
      return OrNull(Member(Always(object, stored), "data"));
    };
    return Existing(object, shape);
  });
}

// Splits a URL path into its segments, followed by its query, which may be empty. Slashes inside
// `{{ }}` do not split.
std::vector<std::string> StepsOf(std::string_view path) {
  std::vector<std::string> steps;
  bool in_query = false;
  for (const variables::Piece& piece : variables::ScanText(path).pieces) {
    if (!piece.hole.empty() && !steps.empty()) steps.back() += piece.hole[0].source;
    for (const char c : piece.text) {
      if (!in_query && (c == '/' || c == '?')) {
        steps.emplace_back();
        in_query = c == '?';
      } else if (!steps.empty()) {
        steps.back() += c;
      }
    }
  }
  if (!in_query && !steps.empty() && steps.back().empty()) steps.pop_back();
  if (!in_query) steps.emplace_back();
  return steps;
}

// The parts of an API path such as
// `/apis/GROUP/VERSION/namespaces/NAMESPACE/RESOURCE/NAME?labelSelector=KEY=VALUE`.
struct ResourcePath {
  std::string api_version, ns, resource, name;
  std::vector<std::string> labels;  // the label selector as key, value, key, value ...
};

std::optional<ResourcePath> ParseResourcePath(std::string_view path) {
  std::vector<std::string> steps = StepsOf(path);
  if (!path.starts_with('/') || steps.size() < 4) return std::nullopt;
  std::string query = steps.back();
  steps.pop_back();
  ResourcePath out;
  std::size_t at = steps[0] == "api" ? 2 : 3;
  if ((at == 3 && steps[0] != "apis") || steps.size() <= at) return std::nullopt;
  out.api_version = at == 2 ? steps[1] : steps[1] + "/" + steps[2];
  if (steps[at] == "namespaces" && steps.size() > at + 2) {
    out.ns = steps[at + 1];
    at += 2;
  }
  if (steps.size() > at + 2) return std::nullopt;
  out.resource = steps[at];
  if (steps.size() > at + 1) out.name = steps[at + 1];
  if (query.empty()) return out;
  constexpr std::string_view kSelector = "labelSelector=";
  if (!query.starts_with(kSelector) || query.find_first_of("&!%()") != std::string::npos)
    return std::nullopt;
  query = query.substr(kSelector.size()) + ",";
  for (std::size_t end = 0; (end = query.find(',')) != std::string::npos; query.erase(0, end + 1)) {
    const std::size_t equals = query.find('=');
    if (equals > end || query[equals + 1] == '=') return std::nullopt;
    out.labels.insert(out.labels.end(),
                      {query.substr(0, equals), query.substr(equals + 1, end - equals - 1)});
  }
  return out;
}

Cases ListOfObjects(const Expr& list, const Shape& item) {
  Shape shape = Shape::Of(Type::kMap);
  shape.member = [list, item](const Expr& key) -> std::optional<Cases> {
    if (!Is(key, Op::kString, "items")) return std::nullopt;
    return Always(Select(list, "items", false, Type::kList), Shape::OfList(item));
  };
  return Always(list, std::move(shape));
}

// Returns the body of an HTTP response, or an error unless the status is 2xx. CEL's `http` library
// adds `statusCode` to a body that is an object, and puts any other body under `body`.
Cases BodyOfResponse(const Expr& response) {
  const Expr status = Select(response, "statusCode", false, Type::kInt);
  const Expr body = Select(response, "body", true);
  const Expr is_wrapped =
      And({Has(body), Equal(Size(response), Int(2)), Not(HasType(body, Type::kMap))});
  return Choose(And(Binary(">=", status, Int(200)), Binary("<", status, Int(300))),
                Choose(is_wrapped, Existing(body, Shape::OfJson()),
                       Always(response, Shape::OfJson(Type::kMap))),
                Always(State::kError));
}

Cases ServiceEntry(const Value& service, const Scope& scope) {
  if (!scope.request().policy_namespace.empty())
    return scope.job().Decline("a Policy cannot call a service", "make it a ClusterPolicy");
  scope.job().Differs(difference::kServiceCalls);
  std::vector<Cases> texts{scope.FillText(service.StringAt("url")),
                           scope.FillText(service.StringAt("caBundle"))};
  for (const Value& header : doc::Items(service, "headers"))
    texts.insert(texts.end(), {scope.FillText(header.StringAt("key")),
                               scope.FillText(header.StringAt("value"))});
  return WithTexts(texts, [&](const Exprs& values) {
    Exprs args{values[0]};
    if (values.size() > 2) args.push_back(Map(Exprs(values.begin() + 2, values.end())));
    const Expr call = Is(values[1], Op::kString, "")
                          ? Call("http.Get", args)
                          : Method(Call("http.Client", {values[1]}), "Get", args);
    return BodyOfResponse(CalledOnce("response", call, scope));
  });
}

Cases ApiCallEntry(const Value& call, const Scope& scope) {
  Job& job = scope.job();
  const Value service = doc::MapAt(call, "service");
  const Job::Quote quote(job, call.StringAt("urlPath", service.StringAt("url")));
  if (doc::Member(call, "default") != nullptr)
    return job.Decline("CEL cannot fall back to a default when a call fails",
                       "remove `default`, or list the objects and filter them by name");
  const std::string_view method = call.StringAt("method", "GET");
  if (method != "GET")
    return job.Decline(
        "only GET requests are converted, because CEL may repeat or leave out a call",
        "write the rule in CEL by hand, with http.Post or resource.Post");
  if (call.StringAt("urlPath").empty()) return ServiceEntry(service, scope);
  const std::optional<ResourcePath> path = ParseResourcePath(call.StringAt("urlPath"));
  if (!path)
    return job.Decline("CEL can only get and list resources, by name or by exact labels",
                       "list the resource, and filter it in `jmesPath`");
  const bool is_confined = !scope.request().policy_namespace.empty();
  if (is_confined && path->ns != scope.request().policy_namespace &&
      scope.FillText(path->ns)[0].value != nullptr &&
      Print(scope.FillText(path->ns)[0].value) != "request.namespace")
    return job.Decline("a Policy can only read objects of its own namespace");
  std::vector<Cases> texts{scope.FillText(path->api_version), scope.FillText(path->resource)};
  if (!is_confined) texts.push_back(scope.FillText(path->ns));
  if (!path->name.empty()) texts.push_back(scope.FillText(path->name));
  const auto fixed = static_cast<std::ptrdiff_t>(texts.size());
  for (const std::string& text : path->labels) texts.push_back(scope.FillText(text));
  const auto [group, version] = schema::ParseApiVersion(path->api_version);
  const schema::Kind* kind = job.types().FindResource(group, version, path->resource);
  const std::string name = IsIdentifier(path->resource) ? path->resource : "objects";
  return WithTexts(texts, [&](Exprs args) {
    const Exprs labels(args.begin() + fixed, args.end());
    args.erase(args.begin() + fixed, args.end());
    if (!path->name.empty()) {
      const std::string single = kind != nullptr ? std::string(kind->singular) + "Object" : name;
      return Existing(CalledOnce(single, Call("resource.Get", args), scope), ShapeOfResource(kind));
    }
    if (!labels.empty()) args.push_back(Map(labels));
    return ListOfObjects(CalledOnce(name, Call("resource.List", args), scope),
                         ShapeOfResource(kind));
  });
}

Cases ImageRegistryEntry(const Value& source, const Scope& scope) {
  if (doc::Member(source, "imageRegistryCredentials") != nullptr)
    return scope.job().Decline(
        "image.GetMetadata takes no credentials",
        "give the engine the registry's credentials, and remove imageRegistryCredentials");
  return WithTexts({scope.FillText(source.StringAt("reference"))}, [&](const Exprs& image) {
    const Expr data = CalledOnce("imageMetadata", Call("image.GetMetadata", image), scope);
    const auto field = [data](std::string_view name) {
      return Select(data, name, false, Type::kString);
    };
    return WithMembers("the image data", [data, field](const Expr& key) -> Cases {
      const Cases all = Always(data, Shape::Of(Type::kMap));
      if (key->text == "configData") return Member(all, "config");
      if (key->text == "manifestList") return OrNull(Member(all, "imageIndex"));
      if (key->text == "registry" || key->text == "repository")
        return Always(field(key->text), Shape::OfName());
      if (key->text == "identifier") {
        const Expr parsed = Call("image", {field("image")});
        return Always(Method(parsed, "identifier", {}, Type::kString), Shape::OfName());
      }
      if (key->text != "resolvedImage") return Member(all[0], key);
      Expr text = field("registry");
      for (const Expr& part : {Text("/"), field("repository"), Text("@"), field("digest")})
        text = Plus(text, part);
      return Always(text, Shape::OfName());
    });
  });
}

}  // namespace

Cases TranslateEntry(const Value& entry, const Scope& scope) {
  if (const Value* variable = doc::Member(entry, "variable"))
    return VariableEntry(*variable, scope);
  if (const Value* source = doc::Member(entry, "configMap")) {
    const std::string name(entry.StringAt("name"));
    return ConfigMapEntry(IsIdentifier(name) ? name : "configMap", *source, scope);
  }
  if (const Value* call = doc::Member(entry, "apiCall"))
    return Queried(*call, ApiCallEntry(*call, scope), scope);
  if (const Value* source = doc::Member(entry, "imageRegistry"))
    return Queried(*source, ImageRegistryEntry(*source, scope), scope);
  const Value* global = doc::Member(entry, "globalReference");
  if (global == nullptr) return scope.job().Decline("this kind of context entry is not converted");
  // The reference has the form `name` or `name.projection`.
  const std::string_view name = global->StringAt("name");
  const std::size_t dot = HasVariables(Value::String(name)) ? name.npos : name.find('.');
  const Cases data = WithTexts({scope.FillText(name.substr(0, dot))}, [&](Exprs args) {
    args.push_back(Text(dot == name.npos ? "" : name.substr(dot + 1)));
    return Existing(CalledOnce("globalEntry", Call("globalContext.Get", args), scope), Shape());
  });
  return Queried(*global, data, scope);
}

}  // namespace portcullis::convert
