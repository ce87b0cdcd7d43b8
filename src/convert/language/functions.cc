#include "convert/language/functions.h"

#include <algorithm>

#include "convert/language/text_tests.h"
#include "go/regex.h"
#include "jmespath/functions.h"
#include "jmespath/jmespath.h"

namespace portcullis::convert {
namespace {

// The arguments of one JMESPath call, with one Case chosen for each argument.
struct Arguments {
  const Cases& cases;
  Job& job;

  const Case& operator[](std::size_t i) const { return cases[i]; }
  const Expr& value(std::size_t i) const { return cases[i].value; }
  Expr text(std::size_t i) const { return TextOf(cases[i]); }
};

// Returns the string `value`, which is marked as free of wildcards if `source` is.
Cases TextLike(const Expr& value, const Case& source) {
  Shape shape = Shape::Of(Type::kString);
  shape.is_plain = source.shape.is_plain;
  return value->op == Op::kString ? Always(value) : Always(value, shape);
}

Cases TextMethod(const Arguments& a, std::string_view name) {
  Exprs rest;
  for (std::size_t i = 1; i < a.cases.size(); ++i) rest.push_back(a.value(i));
  const Expr value = Method(a.text(0), name, std::move(rest), Type::kString);
  return a.cases.size() == 1 ? TextLike(value, a[0]) : Always(value);
}

Expr SortedKeys(const Expr& map) {
  const Expr key = NewLocal("k", Type::kString);
  return Method(Loop("map", map, key, key), "sort", {}, Type::kList);
}

Cases ContainsFunction(const Arguments& a) {
  const Expr part = a[1].state == State::kValue ? a.value(1) : Null();
  return Each(ByType(a[0], {Type::kString}), [&](const Case& whole) {
    if (whole.is(Type::kInt)) return Always(State::kError);
    if (!whole.is(Type::kString)) {
      const Type item = whole.shape.Item().type;
      const bool differs =
          item != Type::kAny && a[1].shape.type != Type::kAny && item != a[1].shape.type;
      return Always(differs ? Bool(false) : In(part, whole.value));
    }
    return Always(Where(ByType(a[1], {Type::kString}), [&](const Case& one) {
      return one.is(Type::kString) ? Test(whole.value, "contains", one.value) : Bool(false);
    }));
  });
}

Cases JoinFunction(const Arguments& a) {
  const Expr& list = a.value(1);
  if (list->op != Op::kList || a[1].shape.Item().type != Type::kString) {
    const Expr is_mixed = Exists(list, "x", [&](const Expr& item) {
      return a[1].shape.Item().is_json ? Not(HasType(item, Type::kString)) : Bool(false);
    });
    return Choose(is_mixed, Always(State::kError),
                  Always(Method(list, "join", {a.text(0)}, Type::kString)));
  }
  Expr out = Text("");
  Expr has_null = Bool(false);
  for (std::size_t i = 0; i < list->args.size(); ++i) {
    const Cases item = a[1].shape.items != nullptr ? (*a[1].shape.items)[i] : Always(list->args[i]);
    has_null = Or(has_null, When(item, State::kNull));
    out = Plus(i == 0 ? out : Plus(out, a.text(0)), ValueOf(item));
  }
  return Choose(has_null, Always(State::kError), Always(out, Shape::Of(Type::kString)));
}

Cases LookupFunction(const Arguments& a) {
  if (!a[1].is(Type::kString))
    return a.job.Decline("lookup is only converted for a key that is a string",
                         Job::kRewriteExpression);
  return OrNull(Member(a[0], a.value(1)));
}

Cases KeysFunction(const Arguments& a) {
  // Keys are certain to have no wildcards only in built-in kinds, where they are field names, label
  // keys and the like.
  const auto is_plain = [](const schema::Schema* s) {
    return s->origin == schema::Origin::kBuiltin;
  };
  const bool are_plain =
      !a[0].shape.schemas.empty() && std::ranges::all_of(a[0].shape.schemas, is_plain);
  return Always(SortedKeys(a.value(0)),
                Shape::OfList(are_plain ? Shape::OfName() : Shape::Of(Type::kString)));
}

Cases ToNumberFunction(const Arguments& a) {
  return Each(ByType(a[0], {Type::kString, Type::kInt, Type::kDouble}), [](const Case& one) {
    if (one.state != State::kValue) return Always(State::kNull);
    if (one.is(Type::kString)) {
      const Expr is_number =
          Test(one.value, "matches", Text("^[-+]?([0-9]+[.]?[0-9]*|[.][0-9]+)([eE][-+]?[0-9]+)?$"));
      return Choose(is_number, Always(Call("double", {one.value}, Type::kDouble)),
                    Always(State::kNull));
    }
    const bool is_number = one.is(Type::kInt) || one.is(Type::kDouble);
    return is_number ? Always(one.value, one.shape) : Always(State::kNull);
  });
}

Expr AsDouble(const Case& number) {
  return number.is(Type::kDouble) ? number.value : Call("double", {number.value}, Type::kDouble);
}

Cases Arithmetic(const Arguments& a, std::string_view op) {
  const auto is_number = [](const Case& one) {
    return one.is(Type::kInt) || one.is(Type::kDouble);
  };
  if (!is_number(a[0]) || !is_number(a[1]))
    return a.job.Decline("arithmetic is only converted for values that are known to be numbers",
                         "wrap each operand in to_number() if it is no quantity or duration, or "
                         "else write the rule in CEL by hand");
  const bool are_ints = a[0].is(Type::kInt) && a[1].is(Type::kInt);
  if (op == "%" && !are_ints)
    return a.job.Decline("modulo is only converted for integers", Job::kRewriteExpression);
  Cases result = are_ints && op != "/"
                     ? Always(Binary(op, a.value(0), a.value(1)), Shape::Of(Type::kInt))
                     : Always(Binary(op, AsDouble(a[0]), AsDouble(a[1])));
  if (op != "/" && op != "%") return result;
  const Expr is_zero = Equal(a[1].is(Type::kInt) ? a.value(1) : Call("dyn", {a.value(1)}), Int(0));
  return Choose(is_zero, Always(State::kError), result);
}

Cases SumFunction(const Arguments& a) {
  if (a.value(0)->op == Op::kList && a.value(0)->args.empty()) return Always(State::kError);
  if (a[0].shape.Item().type != Type::kInt)
    return a.job.Decline("sum is only converted for lists of integers", Job::kRewriteExpression);
  return Choose(Equal(Size(a.value(0)), Int(0)), Always(State::kError),
                Always(Method(a.value(0), "sum", {}, Type::kInt)));
}

Cases LabelMatchFunction(const Arguments& a) {
  return Always(All(a.value(0), "k", [&](const Expr& key) {
    return And(In(key, a.value(1)), Equal(Select(a.value(1), key), Select(a.value(0), key)));
  }));
}

Cases MergeFunction(const Arguments& a) {
  // If both maps have a key, the value of the second map is used.
  const Expr key = NewLocal("k", Type::kString);
  const Expr own = Loop("filter", a.value(0), key, Not(In(key, a.value(1))));
  const Expr all = Plus(own, Loop("map", a.value(1), key, key));
  const Expr entry =
      Map({Name("k"), If(In(Name("k"), a.value(1)), Select(Call("dyn", {a.value(1)}), Name("k")),
                         Select(a.value(0), Name("k")))});
  return Always(
      Method(all, "transformMapEntry", {Name("i"), Name("k"), entry}, Type::kMap),
      a[0].shape.is_json || a[1].shape.is_json ? Shape::OfJson(Type::kMap) : Shape::Of(Type::kMap));
}

Cases RegexReplace(const Arguments& a, bool is_literal) {
  if (a.value(0)->op != Op::kString || a.value(2)->op != Op::kString)
    return a.job.Decline("regular expressions are only replaced with constant arguments",
                         Job::kRewriteExpression);
  // A replacement refers to a group as $1 or ${1} in Go, but as \1 in CEL.
  static const auto kGroup = go::Regex::Compile(R"(^\$(\{([0-9])\}|([0-9])\b))").value();
  std::string by;
  for (std::string_view rest = a.value(2)->text; !rest.empty();) {
    std::vector<go::Group> groups;
    if (rest[0] == '$' && !is_literal) {
      if (!kGroup->FindSubmatch(rest, groups))
        return a.job.Decline("only the groups $0 to $9 are converted in a replacement",
                             Job::kRewriteExpression);
      by.append("\\").append(1, rest[rest[1] == '{' ? 2 : 1]);
      rest.remove_prefix(rest[1] == '{' ? 4 : 2);
    } else {
      by.append(rest[0] == '\\' ? 2 : 1, rest[0]);
      rest.remove_prefix(1);
    }
  }
  return Always(Call("regex.replace", {a.text(1), a.value(0), Text(by)}, Type::kString));
}

Cases TrimPrefixFunction(const Arguments& a) {
  const Expr rest = Method(a.text(0), "substring", {Size(a.text(1))}, Type::kString);
  return TextLike(If(Test(a.text(0), "startsWith", a.text(1)), rest, a.text(0)), a[0]);
}

Cases TruncateFunction(const Arguments& a) {
  if (a.value(1)->op != Op::kInt || a.value(1)->number < 0)
    return a.job.Decline("truncate is only converted with a constant length",
                         Job::kRewriteExpression);
  const Expr start = Method(a.text(0), "substring", {Int(0), a.value(1)}, Type::kString);
  return TextLike(If(Binary(">", Size(a.text(0)), a.value(1)), start, a.text(0)), a[0]);
}

Cases ToBooleanFunction(const Arguments& a) {
  const Expr lower = Method(a.text(0), "lowerAscii", {}, Type::kString);
  return Choose(In(lower, List({Text("true"), Text("false")})), Always(Equal(lower, Text("true"))),
                Always(State::kError));
}

// Converts a time to a CEL timestamp. Classic policies hold times as strings.
Expr TimeOf(const Expr& text) {
  return Is(text, Op::kCall, "string") && Is(text->args[0], Op::kCall, "time.truncate")
             ? text->args[0]->args[0]
             : Call("timestamp", {text});
}

// Translates `time_now`, whose result is a string without fractions of a second.
Cases Now(const Arguments& /*a*/) {
  const Expr second = Call("duration", {Text("1s")});
  return Always(ToText(Call("time.truncate", {Call("time.now", {}), second})), Shape::OfName());
}

// Returns the duration from `start` to `end`.
Cases Between(const Expr& start, const Expr& end) {
  Shape shape = Shape::Of(Type::kString);
  shape.is_duration = true;
  return Always(Binary("-", end, start), shape);
}

Cases TimeSinceFunction(const Arguments& a) {
  if (!Is(a.value(0), Op::kString, ""))
    return a.job.Decline("time_since is only converted for times in RFC 3339",
                         Job::kRewriteExpression);
  return Between(TimeOf(a.value(1)),
                 Is(a.value(2), Op::kString, "") ? Call("time.now", {}) : TimeOf(a.value(2)));
}

Cases ParsedText(const Arguments& a, std::string_view function) {
  const Expr value = Call(function, {a.text(0)});
  return a[0].shape.is_json ? MaybeNull(Call("dyn", {value}), Shape::OfJson()) : Always(value);
}

struct Function {
  std::string_view name;
  // One letter for the type of each parameter: s string, n number, t string or number, l list, m
  // map, c string or list, z anything with a length, v any value but null, * any value or null.
  std::string_view parameters;
  Cases (*translate)(const Arguments&);
};

using A = const Arguments&;

constexpr Function kFunctions[] = {
    {"add", "vv", [](A a) { return Arithmetic(a, "+"); }},
    {"base64_decode", "s", [](A a) { return Always(ToText(Call("base64.decode", {a.text(0)}))); }},
    {"base64_encode", "s",
     [](A a) {
       return Always(Call("base64.encode", {Call("bytes", {a.text(0)})}, Type::kString));
     }},
    {"contains", "c*", ContainsFunction},
    {"divide", "vv", [](A a) { return Arithmetic(a, "/"); }},
    {"ends_with", "ss", [](A a) { return Always(Test(a.text(0), "endsWith", a.text(1))); }},
    {"equal_fold", "ss",
     [](A a) {
       return Always(Equal(Method(a.text(0), "lowerAscii"), Method(a.text(1), "lowerAscii")));
     }},
    {"image_normalize", "s", [](A a) { return NormalizedImage(a.text(0)); }},
    {"join", "sl", JoinFunction},
    {"keys", "m", KeysFunction},
    {"label_match", "mm", LabelMatchFunction},
    {"length", "z", [](A a) { return Always(Size(a.value(0))); }},
    {"lookup", "mv", LookupFunction},
    {"merge", "mm", MergeFunction},
    {"modulo", "vv", [](A a) { return Arithmetic(a, "%"); }},
    {"multiply", "vv", [](A a) { return Arithmetic(a, "*"); }},
    {"parse_json", "s", [](A a) { return ParsedText(a, "json.unmarshal"); }},
    {"parse_yaml", "s", [](A a) { return ParsedText(a, "yaml.parse"); }},
    {"pattern_match", "st", [](A a) { return Always(MatchesWildcard(a.text(1), a[0])); }},
    {"random", "s", [](A a) { return Always(Call("random", {a.text(0)}, Type::kString)); }},
    {"regex_match", "st", [](A a) { return Always(Test(a.text(1), "matches", a.text(0))); }},
    {"regex_replace_all", "stt", [](A a) { return RegexReplace(a, false); }},
    {"regex_replace_all_literal", "stt", [](A a) { return RegexReplace(a, true); }},
    {"replace", "sssn", [](A a) { return TextMethod(a, "replace"); }},
    {"replace_all", "sss", [](A a) { return TextMethod(a, "replace"); }},
    {"sha256", "s", [](A a) { return Always(Call("sha256", {a.text(0)}, Type::kString)); }},
    {"sort", "l",
     [](A a) {
       return Always(Method(a.value(0), "sort", {}, Type::kList), Shape::OfList(a[0].shape.Item()));
     }},
    {"split", "ss",
     [](A a) {
       return Always(Method(a.text(0), "split", {a.text(1)}, Type::kList),
                     Shape::OfList(TextLike(Name(""), a[0])[0].shape));
     }},
    {"starts_with", "ss", [](A a) { return Always(Test(a.text(0), "startsWith", a.text(1))); }},
    {"subtract", "vv", [](A a) { return Arithmetic(a, "-"); }},
    {"sum", "l", SumFunction},
    {"time_after", "ss",
     [](A a) { return Always(Binary(">", TimeOf(a.value(0)), TimeOf(a.value(1)))); }},
    {"time_before", "ss",
     [](A a) { return Always(Binary("<", TimeOf(a.value(0)), TimeOf(a.value(1)))); }},
    {"time_diff", "ss", [](A a) { return Between(TimeOf(a.value(0)), TimeOf(a.value(1))); }},
    {"time_now", "", Now},
    {"time_now_utc", "", Now},
    {"time_since", "sss", TimeSinceFunction},
    {"time_to_cron", "s",
     [](A a) { return Always(Call("time.toCron", {TimeOf(a.value(0))}, Type::kString)); }},
    {"to_array", "*",
     [](A a) {
       if (a[0].state != State::kValue) return Always(List({Null()}));
       return Always(AsList(a[0]), a[0].is(Type::kList) ? a[0].shape : Shape::OfList(a[0].shape));
     }},
    {"to_boolean", "s", ToBooleanFunction},
    {"to_lower", "s", [](A a) { return TextMethod(a, "lowerAscii"); }},
    {"to_number", "*", ToNumberFunction},
    {"to_string", "*", [](A a) { return Spliced({a[0]}); }},
    {"to_upper", "s", [](A a) { return TextMethod(a, "upperAscii"); }},
    {"trim_prefix", "ss", TrimPrefixFunction},
    {"truncate", "sn", TruncateFunction},
    {"values", "m", [](A a) { return ValuesOf(a[0]); }},
};

// Returns true if `argument` fits the type letter `parameter`. A value of unknown type is assumed
// to fit: if it does not, CEL fails just as JMESPath does.
bool Accepts(char parameter, const Case& argument) {
  if (argument.state != State::kValue) return parameter == '*';
  constexpr std::string_view kAccepting[] = {"sntlmczv*", "v*",    "ntv*", "ntv*",
                                             "stczv*",    "lczv*", "mzv*"};
  return kAccepting[static_cast<std::size_t>(argument.shape.type)].find(parameter) !=
         std::string_view::npos;
}

// Evaluates a call with constant arguments right away, using the JMESPath evaluator. Returns
// nullopt if the result is not known before run time.
std::optional<Cases> Evaluated(std::string_view name, const Cases& arguments, Job& job) {
  std::vector<doc::Value> values;
  std::string text = std::string(name) + "(";
  for (const Case& one : arguments) {
    if (one.state == State::kValue && !one.is_constant()) return std::nullopt;
    text.append(values.empty() ? "" : ", ").append(Indexed("@", values.size()));
    values.push_back(one.state == State::kValue ? *ConstantOf(one.value, job.arena())
                                                : doc::Value());
  }
  const auto call = jmespath::Expression::Parse(text + ")");
  if (!call.ok() || call->reads_clock() || call->is_random()) return std::nullopt;
  jmespath::Host host;
  const jmespath::Answer answer =
      call->Evaluate(doc::MakeList(job.arena(), values), host, job.arena());
  return answer.ok() ? Always(Literal(answer.value)) : Always(State::kError);
}

// Splits schemaless JSON into one case for each type that `parameter` accepts. Any other type is an
// error.
Cases AsParameter(char parameter, const Case& json) {
  Cases out = Always(State::kError);
  for (const Type type : {Type::kMap, Type::kList, Type::kDouble, Type::kString}) {
    for (const Case& one : ByType(json, {type})) {
      if (one.is(type) && Accepts(parameter, one))
        out = Choose(one.when, Always(one.value, one.shape), out);
    }
  }
  return out;
}

// Returns true if argument `i` of a time function is a constant but not a valid time, such as a
// default of ''. CEL would refuse to compile that as a timestamp.
bool IsInvalidTime(std::string_view function, std::size_t i, const Case& argument, Job& job) {
  if (!function.starts_with("time_") || !argument.is_constant()) return false;
  if (function == "time_since" && (i == 0 || (i == 2 && argument.value->text.empty())))
    return false;
  const std::optional<Cases> parsed = Evaluated("time_to_cron", {argument}, job);
  return parsed && parsed->front().state == State::kError;
}

// Translates one call of the function `name`, with a single Case for each argument.
Cases Apply(std::string_view name, const Cases& arguments, Job& job) {
  if (std::optional<Cases> known = Evaluated(name, arguments, job)) return *known;
  const auto* function = std::ranges::find(kFunctions, name, &Function::name);
  if (function == std::end(kFunctions) || function->parameters.size() != arguments.size())
    return job.Decline("the function " + std::string(name) + " is not converted",
                       Job::kRewriteExpression);
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (name == "lookup" && arguments[i].is(Type::kList))
      return job.Decline("lookup is only converted for maps", Job::kRewriteExpression);
    const char parameter = function->parameters[i];
    if (arguments[i].is_any_json() && parameter != 'v' && parameter != '*') {
      return Then(AsParameter(parameter, arguments[i]), [&](const Case& one) {
        Cases typed = arguments;
        typed[i] = Always(one.value, one.shape)[0];
        return Apply(name, typed, job);
      });
    }
    if (!Accepts(parameter, arguments[i])) return Always(State::kError);
    if (arguments[i].shape.is_duration)
      return job.Decline("a difference of times is only converted where it is compared",
                         Job::kRewriteExpression);
  }
  if ((name == "to_lower" || name == "to_upper" || name == "equal_fold") &&
      !std::ranges::all_of(arguments, [](const Case& one) { return one.shape.is_plain; }))
    job.Differs(difference::kLetterCase);
  Cases result = function->translate({arguments, job});
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    if (IsInvalidTime(name, i, arguments[i], job)) return Always(State::kError);
  }
  return result;
}

// Translates the call once for every combination of the arguments' cases.
Cases Combine(std::string_view name, const std::vector<Cases>& arguments, Cases& chosen, Job& job) {
  if (chosen.size() == arguments.size()) return Apply(name, chosen, job);
  return Then(OrNull(arguments[chosen.size()]), [&](const Case& one) {
    chosen.push_back(one);
    chosen.back().when = Bool(true);
    Cases out = Combine(name, arguments, chosen, job);
    chosen.pop_back();
    return out;
  });
}

}  // namespace

Cases ValuesOf(const Case& map) {
  if (map.shape.values) return map.shape.values();
  const Expr key = NewLocal("k", Type::kString);
  const Shape item = map.shape.Item();
  return Always(Loop("map", SortedKeys(map.value), key, Select(map.value, key, false, item.type)),
                Shape::OfList(item));
}

Cases CallFunction(std::string_view name, const std::vector<Cases>& arguments, Job& job) {
  if (const jmespath::Function* function = jmespath::FindFunction(name);
      function != nullptr && !function->TakesCount(arguments.size()))
    return job.Decline(function->WrongCountText(arguments.size()),
                       "correct the call, which always fails in the classic rule too");
  if (name == "not_null") {
    Cases out = Always(State::kNull);
    for (auto argument = arguments.rbegin(); argument != arguments.rend(); ++argument) {
      out = Then(OrNull(*argument), [&](const Case& one) {
        return one.state == State::kNull ? out : Always(one.value, one.shape);
      });
    }
    return out;
  }
  Cases chosen;
  return Combine(name, arguments, chosen, job);
}

}  // namespace portcullis::convert
