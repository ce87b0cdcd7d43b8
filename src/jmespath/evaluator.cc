#include "jmespath/evaluator.h"

#include <algorithm>
#include <cmath>
#include <string>
#include <utility>

#include "base/shorten.h"
#include "base/work_meter.h"
#include "doc/go_text.h"
#include "go/text.h"

namespace portcullis::jmespath {
namespace {

using doc::Value;

// What one evaluation may add to an arena, whatever its host allows.
constexpr std::size_t kMaxArenaBytes = std::size_t{1} << 30;

const Value kRootStandIn = Value::EmptyMap();

bool Satisfies(const Value& value, Type type) {
  const auto all = [&](auto accepts) {
    return value.is_list() && std::all_of(value.as_list().begin(), value.as_list().end(), accepts);
  };
  switch (type) {
    case Type::kNumber:
      return value.is_number();
    case Type::kString:
      return value.is_string();
    case Type::kArray:
      return value.is_list();
    case Type::kObject:
      return value.is_map();
    case Type::kArrayOfNumbers:
      return all([](const Value& v) { return v.is_number(); });
    case Type::kArrayOfStrings:
      return all([](const Value& v) { return v.is_string(); });
    case Type::kExpref:
      return value.tag() == doc::Tag::kHost;
    case Type::kAny:
      return true;
  }
  return false;
}

// Most functions look at each byte or item of their arguments once.
std::uint64_t WorkToRead(std::span<const Value> arguments) {
  std::uint64_t work = 1;
  for (const Value& argument : arguments) {
    if (argument.is_string()) work += argument.size() / base::kBytesPerUnit;
    if (argument.is_list() || argument.is_map()) work += argument.size();
  }
  return work;
}

}  // namespace

bool IsFalse(const Value& value) {
  switch (value.tag()) {
    case doc::Tag::kNull:
      return true;
    case doc::Tag::kBool:
      return !value.as_bool();
    case doc::Tag::kString:
    case doc::Tag::kList:
    case doc::Tag::kMap:
      return value.size() == 0;
    default:
      return false;
  }
}

std::span<const doc::MapEntry> SortedMembers(const Value& map, base::Arena& arena) {
  const std::span<const doc::MapEntry> members = map.as_map();
  const auto before = [](const doc::MapEntry& a, const doc::MapEntry& b) {
    base::CountWork(1);
    return a.key.as_string() < b.key.as_string();
  };
  if (std::is_sorted(members.begin(), members.end(), before)) return members;
  auto* sorted = arena.AllocateArray<doc::MapEntry>(members.size());
  std::copy(members.begin(), members.end(), sorted);
  std::sort(sorted, sorted + members.size(), before);
  return {sorted, members.size()};
}

Answer Evaluator::Run(const Value& document) {
  Answer answer;
  first_byte_ = arena_.bytes_used();
  bool ok = Eval(*program_.code, root_ != nullptr ? kRootStandIn : document, answer.value) &&
            IsReasonable(answer.value) && CheckPrintable(answer.value);
  // Whatever failed was worked for, too.
  if (!Spend(0)) ok = false;
  if (ok) return answer;
  answer.value = Value::Null();
  answer.state = failure_ == Failure::kNotFound ? Answer::State::kNotFound : Answer::State::kError;
  answer.error = text_;
  if (failure_ == Failure::kNotFound && !written_) {
    answer.error = base::JoinShortened(arena_, {"Unknown key \"", text_, "\" in path"});
  }
  return answer;
}

bool Evaluator::Fail(std::string_view text) {
  if (failure_ == Failure::kEnd) return false;
  failure_ = Failure::kError;
  text_ = base::JoinShortened(arena_, {text});
  return false;
}

bool Evaluator::NotFound(std::string_view key) {
  failure_ = Failure::kNotFound;
  written_ = false;
  text_ = key;
  return false;
}

bool Evaluator::End(std::string_view text) {
  failure_ = Failure::kEnd;
  text_ = text;
  return false;
}

bool Evaluator::Spend(std::uint64_t steps) {
  if (failure_ == Failure::kEnd) return false;
  steps += steps_;
  steps_ = 0;
  const std::string_view ended =
      host_.Spend(static_cast<std::uint32_t>(std::min<std::uint64_t>(steps, 0xFFFFFFFFU)));
  if (!ended.empty()) return End(ended);
  if (arena_.exhausted() || arena_.bytes_used() - first_byte_ > kMaxArenaBytes) {
    return End("operation cancelled: memory limit of the evaluation exceeded");
  }
  return true;
}

bool Evaluator::Weigh(const Value& value) {
  if (!value.is_list() && !value.is_map()) return true;
  const std::size_t weight = doc::Weight(value, kMaxResultBytes);
  if (!arena_.Fits(weight + 1, kMaxResultBytes)) {
    return End("operation cancelled: value too large");
  }
  return Spend(weight / 64);
}

bool Evaluator::CheckPrintable(const Value& value) {
  if (!has_unprintable_) return true;
  if (value.tag() == doc::Tag::kDouble && !std::isfinite(value.as_double())) {
    return Fail("json: unsupported value: " + go::GoFloat(value.as_double()));
  }
  if (value.is_list()) {
    for (const Value& item : value.as_list()) {
      if (!CheckPrintable(item)) return false;
    }
  } else if (value.is_map()) {
    for (const doc::MapEntry& member : value.as_map()) {
      if (!CheckPrintable(member.value)) return false;
    }
  }
  return true;
}

bool Evaluator::Eval(const Code& code, const Value& current, Value& out) {
  if (++steps_ >= kPollInterval && !Spend(0)) return false;
  using enum Code::Op;
  switch (code.op) {
    case kCurrent:
      if (code.at_root && root_ != nullptr) return Take(root_->Whole(arena_), out);
      out = current;
      return true;
    case kReference:
    case kLiteral:
      out = code.value;
      return true;
    case kText:
      out = Value::String(Fill(code.value.as_string(), code.hole));
      return true;
    case kVariable: {
      const Value* value = host_.Variable(code.name);
      if (value == nullptr) return Fail("undefined variable: $" + std::string(code.name));
      out = *value;
      return true;
    }
    case kPath:
      return EvalPath(code, current, out);
    case kThen: {
      Value left;
      return Eval(*code.parts[0], current, left) && Eval(*code.parts[1], left, out);
    }
    case kPipe:
      return EvalPipe(code, current, out);
    case kOr:
      return EvalOr(code, current, out);
    case kAnd:
      return EvalAnd(code, current, out);
    case kNot: {
      Value value;
      if (!EvalOrNull(*code.parts[0], current, value)) return false;
      out = Value::Bool(IsFalse(value));
      return true;
    }
    case kCompare:
      return EvalCompare(code, current, out);
    case kSlice:
      return EvalSlice(code, current, out);
    case kFlatten:
    case kProjection:
    case kFilter:
    case kValues:
      return EvalItems(code, current, out);
    case kList:
      return EvalList(code, current, out);
    case kMap:
      return EvalMap(code, current, out);
    case kCall:
      return EvalCall(code, current, out);
  }
  return false;
}

bool Evaluator::EvalOrNull(const Code& code, const Value& current, Value& out) {
  if (Eval(code, current, out)) return true;
  out = Value::Null();
  return failure_ == Failure::kNotFound;
}

bool Evaluator::EvalForgiving(const Code& code, const Value& current, Value& out) {
  const bool was_forgiving = std::exchange(is_forgiving_, true);
  const bool has_value = Eval(code, current, out);
  is_forgiving_ = was_forgiving;
  if (has_value) return true;
  out = Value::Null();
  return failure_ != Failure::kEnd;
}

bool Evaluator::Take(const Answer& answer, Value& out) {
  if (answer.ok()) {
    out = answer.value;
    return true;
  }
  if (answer.state == Answer::State::kError) return End(answer.error);
  failure_ = Failure::kNotFound;
  written_ = true;
  text_ = answer.error;
  return false;
}

std::string_view Evaluator::Fill(std::string_view text, std::int32_t hole) {
  base::Scratch out;
  for (auto i = static_cast<std::size_t>(hole);; ++i) {
    const std::size_t at = text.find(kHole);
    *out += text.substr(0, at);
    if (at == std::string_view::npos) break;
    text.remove_prefix(at + kHole.size());
    if (i < holes_.size() && holes_[i].is_string()) *out += holes_[i].as_string();
  }
  // A projection fills the text for each item, so the next step must look at the memory.
  constexpr std::size_t kLongText = 4096;
  if (out->size() > kLongText) steps_ = std::max(steps_, kPollInterval);
  base::CountWork(out->size() / base::kBytesPerUnit);
  return arena_.CopyString(*out);
}

PathStep Evaluator::Fill(const PathStep& step) {
  PathStep out = step;
  if (!step.is_index()) {
    const std::string_view key = Fill(step.key, step.hole);
    out.key = key.data() != nullptr ? key : std::string_view("", 0);
    out.hash = base::HashBytes(key);
  } else if (const auto i = static_cast<std::size_t>(step.hole);
             i < holes_.size() && holes_[i].is_int()) {
    out.index = holes_[i].as_int();
  }
  return out;
}

bool Evaluator::EvalPath(const Code& code, const Value& current, Value& out) {
  std::span<const PathStep> steps = code.steps;
  Value at = current;
  if (!code.parts.empty()) {
    if (!Eval(*code.parts[0], current, at)) return false;
  } else if (code.at_root && root_ != nullptr && !steps.front().is_index()) {
    const PathStep& first = steps.front();
    const std::string_view name = first.hole < 0 ? first.key : Fill(first).key;
    const Answer member = root_->Find(name, arena_);
    if (member.state == Answer::State::kNotFound && member.error.empty()) return NotFound(name);
    if (!Take(member, at)) return false;
    steps = steps.subspan(1);
  }
  PathStep filled;
  for (const PathStep& written : steps) {
    if (written.hole >= 0) filled = Fill(written);
    const PathStep& step = written.hole >= 0 ? filled : written;
    if (at.is_map() && !step.is_index()) {
      const Value* member = at.FindHashed(step.key, step.hash);
      if (member == nullptr) return NotFound(step.key);
      at = *member;
    } else if (at.is_list() && step.is_index()) {
      const auto size = static_cast<std::int64_t>(at.size());
      const std::int64_t index = step.index < 0 ? step.index + size : step.index;
      at = index >= 0 && index < size ? at.as_list()[static_cast<std::size_t>(index)]
                                      : Value::Null();
    } else {
      // Nothing is inside of a text, a number or null, and that is no error.
      at = Value::Null();
      break;
    }
  }
  out = at;
  return true;
}

bool Evaluator::EvalPipe(const Code& code, const Value& current, Value& out) {
  Value value = current;
  for (const Code* stage : code.parts) {
    Value next;
    if (!EvalOrNull(*stage, value, next)) return false;
    value = next;
  }
  out = value;
  return true;
}

bool Evaluator::EvalOr(const Code& code, const Value& current, Value& out) {
  for (const Code* operand : code.parts) {
    if (!EvalOrNull(*operand, current, out)) return false;
    if (!IsFalse(out)) return true;
  }
  return true;
}

// Only the last operand may not be missing.
bool Evaluator::EvalAnd(const Code& code, const Value& current, Value& out) {
  for (const Code* operand : code.parts.first(code.parts.size() - 1)) {
    if (!EvalOrNull(*operand, current, out)) return false;
    if (IsFalse(out)) return true;
  }
  return Eval(*code.parts.back(), current, out);
}

bool Evaluator::EvalCompare(const Code& code, const Value& current, Value& out) {
  Value left;
  Value right;
  if (!EvalOrNull(*code.parts[0], current, left) || !EvalOrNull(*code.parts[1], current, right)) {
    return false;
  }
  using enum syntax::TokenType;
  if (code.comparison == kEQ || code.comparison == kNE) {
    if (!Weigh(left) || !Weigh(right)) return false;
    out = Value::Bool(doc::DataEqual(left, right) == (code.comparison == kEQ));
    return true;
  }
  out = Value::Null();
  if (!left.is_number() || !right.is_number()) return true;
  const int order = doc::CompareNumbers(left, right);
  constexpr int kUnordered = 2;
  switch (code.comparison) {
    case kLT:
      out = Value::Bool(order == -1);
      break;
    case kLTE:
      out = Value::Bool(order == -1 || order == 0);
      break;
    case kGT:
      out = Value::Bool(order == 1);
      break;
    default:
      out = Value::Bool(order != kUnordered && order >= 0);
      break;
  }
  return true;
}

bool Evaluator::EvalSlice(const Code& code, const Value& current, Value& out) {
  Value list;
  if (!Eval(*code.parts[0], current, list)) return false;
  out = Value::Null();
  if (!list.is_list()) return true;
  const syntax::Slice& slice = *code.slice;
  const auto size = static_cast<std::int64_t>(list.size());
  const std::int64_t step = slice[2].value_or(1);
  if (step == 0) return Fail("Invalid slice, step cannot be 0");
  const std::int64_t first = step > 0 ? 0 : -1;
  const std::int64_t last = step > 0 ? size : size - 1;
  const auto bound = [&](const std::optional<std::int64_t>& written, std::int64_t missing) {
    if (!written) return missing;
    return std::clamp(*written < 0 ? *written + size : *written, first, last);
  };
  std::int64_t at = bound(slice[0], step > 0 ? 0 : size - 1);
  const std::int64_t end = bound(slice[1], step > 0 ? size : -1);
  const std::span<const Value> items = list.as_list();
  if (step == 1) {
    out = Value::List(
        at < end ? items.subspan(static_cast<std::size_t>(at), static_cast<std::size_t>(end - at))
                 : std::span<const Value>());
    return true;
  }
  if (!Spend(items.size() / 16)) return false;
  auto* taken = arena_.AllocateArray<Value>(items.size());
  std::size_t count = 0;
  while (step > 0 ? at < end : at > end) {
    taken[count++] = items[static_cast<std::size_t>(at)];
    // A step may be as large as a number can be.
    if (step > 0 ? step >= end - at : step <= end - at) break;
    at += step;
  }
  out = Value::List({taken, count});
  return true;
}

bool Evaluator::EvalList(const Code& code, const Value& current, Value& out) {
  out = Value::Null();
  if (current.is_null()) return true;
  auto* items = arena_.AllocateArray<Value>(code.parts.size());
  for (std::size_t i = 0; i < code.parts.size(); ++i) {
    if (!EvalOrNull(*code.parts[i], current, items[i])) return false;
  }
  out = Value::List({items, code.parts.size()});
  return true;
}

bool Evaluator::EvalMap(const Code& code, const Value& current, Value& out) {
  out = Value::Null();
  if (current.is_null()) return true;
  auto* entries = arena_.AllocateArray<doc::MapEntry>(code.parts.size());
  for (std::size_t i = 0; i < code.parts.size(); ++i) {
    entries[i].key = code.keys[i];
    if (!EvalOrNull(*code.parts[i], current, entries[i].value)) return false;
  }
  out = doc::MakeMap(arena_, {entries, code.parts.size()});
  return true;
}

bool Evaluator::EvalCall(const Code& code, const Value& current, Value& out) {
  auto* arguments = arena_.AllocateArray<Value>(code.parts.size());
  for (std::size_t i = 0; i < code.parts.size(); ++i) {
    if (!EvalOrNull(*code.parts[i], current, arguments[i]) || !IsReasonable(arguments[i])) {
      return false;
    }
  }
  if (code.function == nullptr) {
    return Fail("unknown function: " + std::string(code.name));
  }
  const std::span<const Value> all(arguments, code.parts.size());
  if (!base::CountWork(WorkToRead(all))) return End("operation interrupted");
  if (!CheckArguments(*code.function, all)) return false;
  // Whoever asks for an expression says so; for all others it is an object without members.
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].tag() == doc::Tag::kHost && !code.function->TakesExpression(i)) {
      arguments[i] = Value::EmptyMap();
    }
  }
  out = Value::Null();
  Call call(*this, arena_, host_, code.name, all);
  const bool done = code.function->row->run(call, out);
  if (const provider::TextWatch* watch = host_.texts(); watch != nullptr) {
    const doc::ErrorRep error{text_};
    watch->Note(all, done ? out : Value::Error(&error));
  }
  return done;
}

bool Evaluator::CheckArguments(const Function& function, std::span<const Value> arguments) {
  if (function.any_arity) return true;
  const std::size_t declared = function.parameters.size();
  if (!function.TakesCount(arguments.size()))
    return Fail(function.variadic ? "Invalid arity." : "incorrect number of args");
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::vector<Type>& types = function.parameters[std::min(i, declared - 1)];
    const Value& argument = arguments[i];
    if (std::any_of(types.begin(), types.end(),
                    [&](Type type) { return Satisfies(argument, type); })) {
      continue;
    }
    std::string text = "Invalid type for: ";
    if (argument.tag() == doc::Tag::kHost) {
      text += syntax::GoText(*static_cast<const Reference*>(argument.host())->node);
    } else {
      doc::AppendGoText(text, argument, base::kLongestText);
    }
    text += ", expected: []jmespath.JpType{";
    for (const Type& type : types) {
      if (&type != types.data()) text += ", ";
      text += '"';
      text += TypeName(type);
      text += '"';
    }
    return Fail(text + "}");
  }
  return true;
}

// ---- what functions use ---------------------------------------------------------------------

bool Call::Fail(std::string_view text) { return evaluator_.Fail(text); }

bool Call::Refuse(std::string_view text) {
  return Fail("JMESPath function '" + std::string(name) + "': " + std::string(text));
}

bool Call::Reserve(std::size_t bytes) {
  return arena.Fits(bytes, kMaxResultBytes) ? Scan(bytes) : Refuse("result is too large");
}

bool Call::Scan(std::size_t bytes) { return bytes < 1024 || evaluator_.Spend(bytes / 64); }

bool Call::Return(double number, Value& out) {
  if (!std::isfinite(number)) evaluator_.NoteUnprintable();
  out = Value::Double(number);
  return true;
}

bool Call::CheckPrintable(const Value& value) { return evaluator_.CheckPrintable(value); }

bool Call::Return(std::string_view text, Value& out) {
  if (!Reserve(text.size())) return false;
  out = doc::MakeString(arena, text);
  return true;
}

bool Call::Apply(std::size_t i, const Value& element, Value& out) {
  const auto* reference = static_cast<const Reference*>(args[i].host());
  return evaluator_.EvalOrNull(*reference->code, element, out);
}

}  // namespace portcullis::jmespath
