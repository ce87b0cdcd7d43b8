#include "policy/kyverno/classic/context_entries.h"

#include <algorithm>
#include <utility>

#include "base/shorten.h"
#include "doc/edit.h"
#include "doc/go_text.h"
#include "policy/kyverno/classic/api_call.h"
#include "policy/kyverno/classic/context.h"
#include "policy/kyverno/common/image_access.h"
#include "policy/kyverno/common/objects.h"
#include "provider/providers.h"
#include "variables/query.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using jmespath::Answer;
using provider::Lookup;
using variables::Query;
using variables::QueryAnswer;
using variables::Rendered;
using variables::Template;

Answer FailedEntry(std::string_view error) { return {Answer::State::kError, {}, error}; }

Answer LoadedEntry(const Value& value) { return {Answer::State::kValue, value, {}}; }

// The query of a member `jmesPath`, or none.
Query QueryOf(const Value& object) {
  const std::string_view text = object.StringAt("jmesPath");
  return text.empty() ? Query() : Query::Compile(text);
}

// A value as Kyverno's texts show it.
std::string GoTextOf(const Value& value) {
  std::string out;
  doc::AppendGoText(out, value, base::kLongestText);
  return out;
}

// A text of an entry with its holes.
class EntryText {
 public:
  EntryText(const Value& object, std::string_view name, base::Arena& arena)
      : written_(object.StringAt(name)),
        text_(Template::Compile(Value::String(written_), {}, arena)) {}

  std::string_view written() const { return written_; }
  const Template& text() const { return text_; }

  // False: `error` is Kyverno's.
  bool Render(Context& context, std::string_view what, std::string_view& out,
              std::string_view& error) const {
    base::Arena& arena = context.arena();
    const Rendered rendered = text_.Render(context, arena);
    if (!rendered.ok()) {
      error = arena.Join({"failed to substitute variables in context ", what, " ", written_, ": ",
                          rendered.error});
      return false;
    }
    if (!rendered.value.is_string()) {
      error = arena.Join({"expected string, got ", arena.CopyString(GoTextOf(rendered.value))});
      return false;
    }
    out = rendered.value.as_string();
    return true;
  }

 private:
  std::string_view written_;
  Template text_;
};

// What a look-up that found nothing says.
std::string_view ProblemOf(const Lookup& answer, std::string_view not_found, base::Arena& arena) {
  switch (answer.state) {
    case Lookup::State::kNotFound:
      return not_found;
    case Lookup::State::kUnknown:
      return arena.Join({not_found, ": no cluster and no context data are given"});
    default:
      return arena.CopyString(answer.error);
  }
}

// ---- variable: {value, jmesPath, default} -------------------------------------------------------

class VariableEntry final : public ContextEntry {
 public:
  VariableEntry(std::string name, const Value& variable, base::Arena& arena)
      : ContextEntry(std::move(name)), query_(QueryOf(variable)) {
    const Value* value = doc::Member(variable, "value");
    has_value_ = value != nullptr;
    if (has_value_) value_ = Part(*value, arena);
    if (const Value* otherwise = doc::Member(variable, "default")) {
      default_ = Part(*otherwise, arena);
    }
  }

  Answer Load(Context& context, const RuleName& /*rule*/) const override {
    base::Arena& arena = context.arena();
    const Rendered otherwise = default_.text.Render(context, arena);
    if (!otherwise.ok()) return Unfilled(default_.written, otherwise.error, arena);
    const Rendered value = value_.text.Render(context, arena);
    if (!value.ok()) return Unfilled(value_.written, value.error, arena);
    Value out = has_value_ ? value.value : otherwise.value;
    if (query_.is_set()) {
      const std::size_t refused_before = context.refused_reads();
      const QueryAnswer answer = query_.Run(context, has_value_ ? &value.value : nullptr, arena);
      if (answer.no_text) {
        return FailedEntry(arena.Join({answer.error, " ", name(), " ", query_.text(), ": <nil>"}));
      }
      if (answer.of_hole) return Unfilled(query_.text(), answer.error, arena);
      if (answer.ok()) {
        // Without a value the default stands in for null, too.
        if (has_value_ || !answer.value.is_null()) out = answer.value;
      } else if (otherwise.value.is_null() || context.refused_reads() != refused_before) {
        // Kyverno means to show the value, and shows that there is none.
        constexpr std::string_view kQuery = "JMESPath query failed: ";
        std::string_view error = answer.error;
        if (has_value_ && error.starts_with(kQuery)) error.remove_prefix(kQuery.size());
        return FailedEntry(
            arena.Join({"failed to apply jmespath ", answer.text, " to variable <nil>: ", error}));
      } else {
        out = otherwise.value;
      }
    }
    if (!out.is_null()) return LoadedEntry(out);
    return FailedEntry(arena.Join(
        {"failed to add context entry for variable ", name(), " since it evaluated to nil"}));
  }

  bool is_computed() const override { return true; }
  bool IsAuthored(const variables::Scope& scope) const override {
    return query_.IsAuthored(scope) && value_.text.IsAuthored(scope) &&
           default_.text.IsAuthored(scope);
  }

 private:
  struct Part {
    Part() = default;
    Part(const Value& value, base::Arena& arena)
        : text(Template::Compile(value, {}, arena)), written(GoTextOf(value)) {}
    Template text;
    std::string written;  // for messages
  };

  Answer Unfilled(std::string_view written, std::string_view error, base::Arena& arena) const {
    return FailedEntry(arena.Join(
        {"failed to substitute variables in context entry ", name(), " ", written, ": ", error}));
  }

  Query query_;
  bool has_value_ = false;
  Part value_;
  Part default_;
};

// ---- configMap: {name, namespace} ---------------------------------------------------------------

class ConfigMapEntry final : public ContextEntry {
 public:
  ConfigMapEntry(std::string name, const Value& config_map, base::Arena& arena)
      : ContextEntry(std::move(name)),
        name_(config_map, "name", arena),
        namespace_(config_map, "namespace", arena) {}

  Answer Load(Context& context, const RuleName& rule) const override {
    base::Arena& arena = context.arena();
    const auto fail = [&](std::string_view error) {
      return FailedEntry(
          arena.Join({"failed to retrieve config map for context entry ", name(), ": ", error}));
    };
    std::string_view config_map;
    std::string_view ns;
    std::string_view error;
    if (!name_.Render(context, arena.Join({name(), " configMap.name"}), config_map, error) ||
        !namespace_.Render(context, arena.Join({name(), " configMap.namespace"}), ns, error)) {
      return fail(error);
    }
    if (ns.empty()) ns = rule.policy_namespace.empty() ? "default" : rule.policy_namespace;
    if (!rule.policy_namespace.empty() && ns != rule.policy_namespace) {
      context.NoteLookup(Lookup::Failed({}));
      return fail(
          arena.Join({"context entry ", name(), ": configMap namespace \"", ns,
                      "\" is different from policy namespace \"", rule.policy_namespace, "\""}));
    }
    const provider::KyvernoContext* world = context.request().providers.kyverno;
    const Lookup found =
        world == nullptr ? Lookup::Unknown()
                         : world->GetResource({"", "v1", "configmaps", ""}, ns, config_map, arena);
    if (!found.found()) {
      context.NoteLookup(found);
      const std::string_view missing = arena.Join({"configmaps \"", config_map, "\" not found"});
      return fail(arena.Join({"failed to get configmap ", ns, "/", config_map, " : ",
                              ProblemOf(found, missing, arena)}));
    }
    const Value* data = doc::Member(found.object, "data");
    const Value* metadata = doc::Member(found.object, "metadata");
    // As in Kyverno, a key of an empty ConfigMap is null, and no error.
    const bool is_empty = data == nullptr || (data->is_map() && data->size() == 0);
    const doc::MapEntry entries[] = {
        {Value::String("data"), is_empty ? Value::Null() : *data},
        {Value::String("metadata"), metadata == nullptr ? Value::EmptyMap() : *metadata},
    };
    return LoadedEntry(doc::MakeMap(arena, entries));
  }

  bool looks_up_objects() const override { return true; }
  bool IsAuthored(const variables::Scope& /*scope*/) const override { return true; }

 private:
  EntryText name_;
  EntryText namespace_;
};

// ---- apiCall ------------------------------------------------------------------------------------

class ApiCallEntry final : public ContextEntry {
 public:
  ApiCallEntry(std::string name, const Value& call, base::Arena& arena)
      : ContextEntry(std::move(name)), call_(this->name(), call, arena), query_(QueryOf(call)) {
    if (const Value* otherwise = doc::Member(call, "default")) default_ = *otherwise;
  }

  Answer Load(Context& context, const RuleName& rule) const override {
    base::Arena& arena = context.arena();
    const std::size_t refused_before = context.refused_reads();
    const ApiCall::Response response = call_.Send(context, rule);
    if (response.was_sent && !response.error.empty() && !default_.is_null() &&
        context.refused_reads() == refused_before) {
      SilenceObserver* observer = context.request().silences;
      if (observer != nullptr && rule.info != nullptr) {
        observer->NoteDefault(*rule.info,
                              arena.Join({"rule ", rule.rule, " uses the default of ", name()}),
                              response.error);
      }
      return LoadedEntry(default_);
    }
    if (!response.error.empty()) {
      return FailedEntry(arena.Join({"failed to fetch data for APICall: ", response.error}));
    }
    if (!query_.is_set()) return LoadedEntry(response.value);
    const QueryAnswer answer = query_.Run(context, &response.value, arena);
    if (answer.ok()) return LoadedEntry(answer.value);
    if (answer.of_hole) {
      return FailedEntry(
          arena.Join({"failed to store data for APICall: failed to substitute "
                      "variables in context entry ",
                      name(), " JMESPath ", query_.text(), ": ", answer.error}));
    }
    return FailedEntry(
        arena.Join({"failed to store data for APICall: failed to apply JMESPath ", answer.text,
                    " for context entry ", name(), ": ", answer.error}));
  }

  bool calls_api() const override { return true; }
  bool looks_up_objects() const override { return true; }
  bool IsAuthored(const variables::Scope& /*scope*/) const override { return false; }

 private:
  ApiCall call_;
  Query query_;
  Value default_;
};

// ---- imageRegistry: {reference, jmesPath} -------------------------------------------------------

// What is known of an image, by the names that classic policies have for it.
Value ClassicImageData(const Value& data, base::Arena& arena) {
  constexpr std::pair<std::string_view, std::string_view> kNames[] = {
      {"config", "configData"}, {"imageIndex", "manifestList"}};
  if (!data.is_map()) return data;
  doc::MapBuilder out(data);
  for (const auto& [name, classic] : kNames) {
    const Value* member = doc::Member(data, name);
    if (member == nullptr) continue;
    out.Remove(name);
    out.Set(classic, *member);
  }
  const std::string_view digest = data.StringAt("digest");
  const std::string_view identifier = digest.empty() ? data.StringAt("tag") : digest;
  for (const char* name : {"digest", "tag", "platforms", "platformsOmitted"}) out.Remove(name);
  if (data.Find("identifier") != nullptr) {  // from a registry
    out.Set("resolvedImage", Value::String(arena.Join({data.StringAt("registry"), "/",
                                                       data.StringAt("repository"), "@", digest})));
    if (out.Find("manifestList") == nullptr) out.Set("manifestList", Value::Null());
  } else if (!identifier.empty()) {
    out.Set("identifier", Value::String(identifier));
  }
  return out.Build(arena);
}

class ImageDataEntry final : public ContextEntry {
 public:
  ImageDataEntry(std::string name, const Value& image, base::Arena& arena)
      : ContextEntry(std::move(name)),
        reference_(image, "reference", arena),
        query_(QueryOf(image)),
        credentials_(MapAt(image, "imageRegistryCredentials")) {}

  Answer Load(Context& context, const RuleName& rule) const override {
    base::Arena& arena = context.arena();
    const Rendered reference = reference_.text().Render(context, arena);
    if (!reference.ok()) {
      return FailedEntry(arena.Join({"failed to substitute variables in context entry ", name(),
                                     " ", reference_.written(), ": ", reference.error}));
    }
    if (!reference.value.is_string()) {
      return FailedEntry(
          arena.Join({"invalid image reference ", variables::ShownText(reference.value, arena),
                      ", image reference must be a string"}));
    }
    const std::string_view image = reference.value.as_string();
    const provider::KyvernoContext* world = context.request().providers.kyverno;
    const provider::ImageVerifier* registry = context.request().providers.images;
    Lookup found =
        registry == nullptr
            ? Lookup::Unknown()
            : registry->Metadata(
                  image, CredentialsFor(credentials_, context.request(), rule.policy_namespace),
                  arena);
    if (found.state == Lookup::State::kUnknown && world != nullptr)
      found = world->ImageData(image, arena);
    if (!found.found()) {
      context.NoteLookup(found);
      return FailedEntry(arena.Join({"failed to fetch image descriptor: ", image,
                                     ", error: ", ProblemOf(found, "no such image", arena)}));
    }
    const Value data = ClassicImageData(found.object, arena);
    if (!query_.is_set()) return LoadedEntry(data);
    const QueryAnswer answer = query_.Run(context, &data, arena);
    if (answer.ok()) return LoadedEntry(answer.value);
    return FailedEntry(
        arena.Join({"failed to apply JMESPath (", answer.text, ") results to context entry ",
                    name(), ", error: ", answer.error}));
  }

  bool IsAuthored(const variables::Scope& /*scope*/) const override { return false; }

 private:
  EntryText reference_;
  Query query_;
  Value credentials_;
};

// ---- globalReference: {name, jmesPath} ----------------------------------------------------------

class GlobalReferenceEntry final : public ContextEntry {
 public:
  GlobalReferenceEntry(std::string name, const Value& reference, base::Arena& arena)
      : ContextEntry(std::move(name)),
        name_(reference, "name", arena),
        query_(QueryOf(reference)) {}

  Answer Load(Context& context, const RuleName& rule) const override {
    // An entry may hold objects of every namespace.
    if (!rule.policy_namespace.empty()) {
      context.NoteLookup(Lookup::Failed({}));
      return FailedEntry("globalReference is not allowed in namespaced policies");
    }
    base::Arena& arena = context.arena();
    std::string_view wanted;
    std::string_view error;
    if (!name_.Render(context, arena.Join({"entry ", name()}), wanted, error)) {
      return FailedEntry(error);
    }
    const std::size_t dot = wanted.find('.');
    const std::string_view global = wanted.substr(0, dot);
    std::string_view projection;
    if (dot != std::string_view::npos) {
      projection = wanted.substr(dot + 1);
      projection = projection.substr(0, projection.find('.'));
    }
    const provider::KyvernoContext* world = context.request().providers.kyverno;
    const Lookup found =
        world == nullptr ? Lookup::Unknown() : world->GlobalReference(global, projection, arena);
    if (!found.found()) {
      // A GlobalContextEntry that is missing says nothing about the data that it would hold.
      context.NoteLookup(found.is_refused ? found : Lookup::Failed({}));
      const std::string_view missing = arena.Join({"failed to fetch entry key=", global});
      return FailedEntry(arena.Join({"failed to marshal APICall data for context entry ", name(),
                                     ": ", ProblemOf(found, missing, arena)}));
    }
    if (!query_.is_set()) return LoadedEntry(found.object);
    const QueryAnswer answer = query_.Run(context, &found.object, arena);
    if (answer.ok()) return LoadedEntry(answer.value);
    return FailedEntry(arena.Join({"failed to apply JMESPath ", answer.text, " for context entry ",
                                   name(), ": ", answer.error}));
  }

  bool looks_up_objects() const override { return true; }
  bool IsAuthored(const variables::Scope& /*scope*/) const override { return true; }

 private:
  EntryText name_;
  Query query_;
};

// ---- the checks of Kyverno's webhook ------------------------------------------------------------

// Why a name cannot be that of an entry; empty if it can.
std::string NameProblem(std::string_view name) {
  if (name.empty()) return "a name is required for context entries";
  constexpr std::string_view kDefined[] = {
      "images",  "request",     "serviceAccountName", "serviceAccountNamespace",
      "element", "elementIndex"};
  for (const std::string_view defined : kDefined) {
    if (name != defined && !(name.starts_with(defined) && name[defined.size()] == '.')) continue;
    return "entry name " + std::string(name) +
           " is invalid as it conflicts with a pre-defined variable " + std::string(defined);
  }
  return {};
}

// `jmesPath` without holes must be an expression.
std::string QueryProblem(const Value& object) {
  const Query query = QueryOf(object);
  if (!query.is_set() || query.error().empty()) return {};
  return "failed to parse JMESPath " + query.text() + ": " + query.error();
}

std::string VariableProblem(const Value& variable) {
  const bool has_query = !variable.StringAt("jmesPath").empty();
  if (doc::Member(variable, "value") == nullptr && !has_query) {
    return "a variable must define a value or a jmesPath expression";
  }
  return QueryProblem(variable);
}

std::string ConfigMapProblem(const Value& config_map) {
  if (config_map.StringAt("name").empty()) return "a name is required for configMap context entry";
  if (config_map.StringAt("namespace").empty()) {
    return "a namespace is required for configMap context entry";
  }
  return {};
}

std::string ApiCallProblem(const Value& call) {
  const bool has_service = doc::Member(call, "service") != nullptr;
  if (has_service && !call.StringAt("urlPath").empty()) {
    return "a URLPath cannot be used for service API calls";
  }
  return QueryProblem(call);
}

struct EntryKind {
  std::string_view member;
  std::string (*problem)(const Value& body);
  std::shared_ptr<const ContextEntry> (*make)(std::string name, const Value& body,
                                              base::Arena& arena);
};

template <typename Entry>
std::shared_ptr<const ContextEntry> MakeEntry(std::string name, const Value& body,
                                              base::Arena& arena) {
  return std::make_shared<const Entry>(std::move(name), body, arena);
}

constexpr EntryKind kEntryKinds[] = {
    {"configMap", ConfigMapProblem, MakeEntry<ConfigMapEntry>},
    {"apiCall", ApiCallProblem, MakeEntry<ApiCallEntry>},
    {"imageRegistry", QueryProblem, MakeEntry<ImageDataEntry>},
    {"variable", VariableProblem, MakeEntry<VariableEntry>},
    {"globalReference", QueryProblem, MakeEntry<GlobalReferenceEntry>},
};

// The one kind that an entry is of; null when it is none or several.
const EntryKind* KindOf(const Value& entry) {
  const EntryKind* out = nullptr;
  for (const EntryKind& kind : kEntryKinds) {
    if (doc::Member(entry, kind.member) == nullptr) continue;
    if (out != nullptr) return nullptr;
    out = &kind;
  }
  return out;
}

}  // namespace

std::string ContextEntries::ProblemOf(const Value& entry) {
  if (std::string problem = NameProblem(entry.StringAt("name")); !problem.empty()) return problem;
  const EntryKind* kind = KindOf(entry);
  if (kind == nullptr) {
    return "exactly one of configMap or apiCall or imageRegistry or variable is required for "
           "context entries";
  }
  return kind->problem(*entry.Find(kind->member));
}

ContextEntries ContextEntries::Compile(std::span<const Value> entries, const std::string& path,
                                       base::Arena& arena, FieldErrors& errors) {
  ContextEntries out;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const Value& entry = entries[i];
    const std::string_view name = entry.StringAt("name");
    if (const std::string problem = ProblemOf(entry); !problem.empty()) {
      errors.Invalid(Index(path, i), name, problem);
      continue;
    }
    const EntryKind& kind = *KindOf(entry);
    out.entries_.push_back(kind.make(std::string(name), *entry.Find(kind.member), arena));
  }
  return out;
}

bool ContextEntries::looks_up_objects() const {
  return std::ranges::any_of(entries_, [](const auto& entry) { return entry->looks_up_objects(); });
}

}  // namespace portcullis::policy::kyverno::classic
