// Maps the variables of a classic Kyverno rule, such as `request` and its context entries, to CEL.
// It also records why a policy is declined (left unconverted). `Cases` (cases.h) lists what a value
// can be, such as null or missing, each with a CEL condition.

#include "convert/language/scope.h"

#include <algorithm>

#include "base/shorten.h"
#include "base/strings.h"
#include "base/text.h"
#include "convert/tree/simplify.h"

namespace portcullis::convert {
namespace {

constexpr std::string_view kPlaceholder = "the whole of ";

// Turns a context entry's name into a CEL identifier. For example, `team-name` and `team.name`
// become `teamName`.
std::string VariableName(const std::string& prefix, std::string_view name) {
  std::string out = prefix;
  bool starts_word = !prefix.empty();
  for (const char c : name) {
    if (base::IsWordCharacter(c)) {
      out += starts_word ? base::Upper(c) : c;
      starts_word = false;
    } else {
      starts_word = true;
    }
  }
  return out.empty() || base::IsDigit(out[0]) || out == "in" ? "v" + out : out;
}

// Stores a context entry's computed value in a CEL variable called `name`. Constants and plain
// fields stay inline.
Cases Named(Cases cases, const std::string& name, int stage) {
  const auto is_value = [](const Case& one) { return one.state == State::kValue; };
  for (Case& one : cases) {
    if (one.state == State::kError) one.state = State::kFatal;
  }
  // Cases whose values have the same type are merged, so that they fit into one variable.
  if (const Shape shape = ShapeOf(cases);
      std::ranges::count_if(cases, is_value) > 1 && shape.type != Type::kAny) {
    const Case joined{When(cases, State::kValue), State::kValue, ValueOf(cases), shape};
    std::erase_if(cases, is_value);
    cases.push_back(joined);
  }
  if (std::ranges::count_if(cases, is_value) != 1) return cases;
  Case& one = *std::ranges::find_if(cases, is_value);
  const Expr value = one.value;
  if (IsConstant(value) || !IsClosed(value) || value->op == Op::kSelect ||
      value->op == Op::kVariable || value->op == Op::kName)
    return cases;
  one.value = Variable(name, value, stage);
  for (Case& each : cases) each.when = Replace(each.when, value, one.value);
  return cases;
}

Cases RequestField(const Expr& path, bool optional, Shape shape, std::string_view name) {
  const Expr field = Select(path, name, optional, shape.type);
  return Choose(Has(field), Always(field, std::move(shape)), Always(State::kMissing));
}

Cases UserInfo() {
  const Expr user = Select(Name("request"), "userInfo");
  Shape shape = Shape::Of(Type::kMap);
  // The request has no user in some tests, and when manifests are checked.
  shape.is_absent =
      Equal(OrValue(Select(user, "username", true, Type::kString), Text("")), Text(""));
  shape.member = [user](const Expr& key) -> std::optional<Cases> {
    const Shape text = Shape::Of(Type::kString);
    if (Is(key, Op::kString, "username")) return RequestField(user, true, text, "username");
    if (Is(key, Op::kString, "uid")) return RequestField(user, true, text, "uid");
    if (Is(key, Op::kString, "groups"))
      return Always(OrValue(Select(user, "groups", true, Type::kList), List({})),
                    Shape::OfList(text));
    return std::nullopt;
  };
  return Always(Call("dyn", {user}), std::move(shape));
}

// Returns CEL for part `index` of the username `system:serviceaccount:NAMESPACE:NAME`. It gives ""
// for other users.
Cases ServiceAccountPart(std::int64_t index) {
  const Expr user = RequestUsername();
  const Expr part = Index(Method(user, "split", {Text(":")}), Int(index), Type::kString);
  return Always(If(Test(user, "matches", Text("^system:serviceaccount:.*:")), part, Text("")),
                Shape::OfName());
}

}  // namespace

Job::Place::Place(Job& job, const std::string& field, bool is_relative)
    : job_(job), outer_(job.path_) {
  job.path_ = is_relative && !outer_.empty() ? outer_ + "." + field : field;
}

Cases Job::Decline(std::string reason, std::string_view remedy) {
  constexpr std::size_t kLongestQuote = 200;
  if (!quoted_.empty()) reason += " (in " + base::Shortened(quoted_, kLongestQuote) + ")";
  reason.append("; ").append(remedy);
  if (!refusal_) refusal_.emplace(base::ErrorCode::kUnsupported, std::move(reason), path_);
  return Always(State::kError);
}

std::optional<base::Error>& Job::refusal() {
  if (WorkLimit::IsReached()) Decline("it is too large or too deeply nested", "split it");
  return refusal_;
}

std::string Indexed(std::string_view name, std::size_t index) {
  return std::string(name) + "[" + std::to_string(index) + "]";
}

Cases WithMembers(std::string_view name, std::function<std::optional<Cases>(const Expr&)> member) {
  Shape shape = Shape::Of(Type::kMap);
  shape.member = std::move(member);
  return Always(Name(std::string(kPlaceholder).append(name)), std::move(shape));
}

const Node* FindPlaceholder(const Expr& e) {
  const Node* found = nullptr;
  Contains(e, [&](const Expr& x) {
    if (x->op == Op::kName && x->text.starts_with(kPlaceholder)) found = x.get();
    return found != nullptr;
  });
  return found;
}

Scope Scope::With(const std::string& name, const Cases& value) const {
  Scope out = *this;
  out.names_[name] = [value] { return value; };
  return out;
}

Scope Scope::WithRequest(Request request) const {
  Scope out = *this;
  out.request_ = std::move(request);
  return out;
}

Scope Scope::WithReader(ConditionReader reader) const {
  Scope out = *this;
  out.reader_ = std::make_shared<const ConditionReader>(std::move(reader));
  return out;
}

Scope Scope::WithPredicate(const Expr& map) const {
  Scope out = *this;
  out.predicate_ = map;
  return out;
}

Scope Scope::WithElement(const Case& element, const Expr& index) const {
  Scope out = *this;
  for (const std::string& suffix : {std::string(), std::to_string(loops_)}) {
    out = out.With("element" + suffix, Always(element.value, element.shape));
    out.names_["elementIndex" + suffix] = [index, job = job_] {
      return index != nullptr ? Always(index, Shape::Of(Type::kInt))
                              : job->Decline("elementIndex is only converted in mutations");
    };
  }
  ++out.loops_;
  return out;
}

Scope Scope::WithContext(const doc::Value& owner) const {
  Scope out = *this;
  const auto entries = doc::Items(owner, "context");
  for (std::size_t i = 0; i < entries.size(); ++i) {
    const std::string name(entries[i].StringAt("name"));
    const std::string path = job_->path() + "." + Indexed("context", i);
    const auto known = std::make_shared<Cases>();
    out.names_[name] = [before = std::make_shared<const Scope>(out), entry = entries[i], name, path,
                        known] {
      if (!known->empty()) return *known;
      const Job::Place place(before->job(), path, false);
      const Request& request = before->request();
      Cases value = Named(TranslateEntry(entry, *before),
                          VariableName(request.variable_prefix, name), request.stage);
      if (!before->job().refusal()) *known = value;
      return value;
    };
  }
  return out;
}

Cases Scope::RequestMember(const Expr& key, bool in_braces) const {
  const Expr request = Name("request");
  const std::string name = key->op == Op::kString ? key->text : "";
  if (name == "object") return in_braces ? request_.object_in_braces : request_.object;
  if (name == "oldObject") return request_.old_object;
  if (name == "operation") return Always(request_.operation, Shape::OfName());
  if (name == "userInfo") return UserInfo();
  if (name == "dryRun")
    return Always(OrValue(Select(request, name, true, Type::kBool), Bool(false)));
  if (name == "namespace")
    return RequestField(request, !request_.is_namespaced, Shape::OfName(), name);
  if (name == "subResource" || name == "requestSubResource")
    return RequestField(request, true, Shape::OfName(), name);
  if (name == "name") {
    Shape shape = Shape::OfName();
    shape.is_plain = !ShapeOf(request_.object_in_braces).has_any_name;
    return RequestField(request, !request_.is_named, shape, name);
  }
  if (name == "kind" || name == "resource" || name == "requestKind" || name == "requestResource") {
    const Expr value = Select(request, name);
    Shape shape = Shape::Of(Type::kMap);
    shape.member = [value](const Expr& part) {
      return Always(Select(value, part, false, Type::kString), Shape::OfName());
    };
    return Always(value, std::move(shape));
  }
  return job_->Decline(name == "roles" || name == "clusterRoles"
                           ? "CEL policies do not know the roles of the requester"
                           : "request." + name + " has no equivalent in CEL");
}

Cases Scope::Find(const std::string& name, bool in_braces) const {
  if (predicate_ != nullptr) {
    return Choose(Has(Select(predicate_, name, true)),
                  Member(Always(predicate_, Shape::OfJson(Type::kMap)), name),
                  WithPredicate(nullptr).Find(name, in_braces));
  }
  if (const auto found = names_.find(name); found != names_.end()) return found->second();
  if (name == "request") {
    return WithMembers(name, [scope = std::make_shared<const Scope>(*this), in_braces](
                                 const Expr& key) { return scope->RequestMember(key, in_braces); });
  }
  if (name == "serviceAccountName") return ServiceAccountPart(3);
  if (name == "serviceAccountNamespace") return ServiceAccountPart(2);
  if (name == "images" && !request_.lacks_images)
    return ImagesVariable(request_.object_in_braces, *job_);
  // An unknown variable is missing. An example is the `""` in `a || ""`, which JMESPath reads as a
  // name and not as a string.
  return Always(State::kMissing);
}

Expr RequestUsername() {
  return OrValue(Select(Select(Name("request"), "userInfo"), "username", true, Type::kString),
                 Text(""));
}

}  // namespace portcullis::convert
