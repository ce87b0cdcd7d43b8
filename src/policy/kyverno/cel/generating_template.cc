#include "policy/kyverno/cel/generating_template.h"

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "cel/eval/value_json.h"
#include "cel/lib/format.h"
#include "doc/path.h"
#include "go/text.h"
#include "policy/common/object_size.h"
#include "policy/kyverno/cel/generating.h"
#include "yaml/events.h"
#include "yaml/yaml.h"

namespace portcullis::policy::kyverno {
namespace {

using doc::Value;

constexpr int kGeneratingTemplateMaxDepth = 1000;

std::string AtLine(std::size_t line, std::string_view text) {
  return "line " + std::to_string(line) + ": " + std::string(text);
}

// The text of a scalar within other text; false for what is no scalar.
bool ScalarText(const Value& value, std::string& out) {
  switch (value.tag()) {
    case doc::Tag::kString:
      out += value.as_string();
      return true;
    case doc::Tag::kBool:
    case doc::Tag::kInt:
    case doc::Tag::kUint:
    case doc::Tag::kDouble:
      out += cel::ValueText(value);
      return true;
    default:
      return false;
  }
}

}  // namespace

class TemplateCompiler {
 public:
  // `add_error` takes what is wrong, and our help.
  using AddError = std::function<void(std::string text, base::Hint help)>;
  // `has_enough`: whether to end at an error that could be passed over.
  TemplateCompiler(Template& out, bool interpolate, const Scope& scope, base::Arena& arena,
                   AddError add_error, std::function<bool()> has_enough)
      : template_(out),
        interpolate_(interpolate),
        scope_(scope),
        arena_(arena),
        add_error_(std::move(add_error)),
        has_enough_(std::move(has_enough)) {}

  bool AddDocument(const yaml::Chunk& chunk) {
    yaml::ReadOptions options;
    options.strict = true;
    options.first_line = chunk.first_line;
    auto parsed = yaml::Parse(arena_.CopyString(chunk.text), arena_, options);
    if (!parsed.ok()) return Fail(parsed.error().message);
    const Value& root = parsed.value();
    if (root.is_null()) return true;
    text_ = doc::SourceText(chunk.text, chunk.first_line);
    root_ = root;
    if (interpolate_) {
      std::string problem = CheckTemplateKeys(chunk.text, chunk.first_line);
      if (!problem.empty()) return Fail(std::move(problem));
    }
    if (!root.is_map()) {
      return Fail(AtLine(LineOf({}), "document must be a mapping describing a resource"));
    }
    Template::Node node;
    if (!Build(root, 0, node)) return false;
    template_.documents_.push_back(std::move(node));
    return true;
  }

 private:
  bool Fail(std::string text) {
    add_error_(std::move(text), {});
    return false;
  }

  std::size_t LineOf(const doc::Path& path) const {
    return text_.At(doc::FindPlace(root_, text_.Start(), path).value).line;
  }

  // Subtrees without placeholders stay constants.
  bool Build(const Value& value, int depth, Template::Node& out) {
    if (depth > kGeneratingTemplateMaxDepth) return Fail("the template is nested too deeply");
    out.constant = value;
    if (!interpolate_) return true;
    if (value.is_string()) return BuildScalarOnce(value, out);
    bool constant = true;
    if (value.is_list()) {
      out.kind = Template::Node::Kind::kList;
      for (std::size_t i = 0; i < value.size(); ++i) {
        path_.emplace_back(static_cast<std::int64_t>(i));
        if (!Build(value.as_list()[i], depth + 1, out.children.emplace_back())) return false;
        path_.pop_back();
        constant = constant && out.children.back().kind == Template::Node::Kind::kConstant;
      }
    } else if (value.is_map()) {
      out.kind = Template::Node::Kind::kMap;
      for (const doc::MapEntry& entry : value.as_map()) {
        out.keys.push_back(entry.key);
        path_.emplace_back(std::string(entry.key.as_string()));
        if (!Build(entry.value, depth + 1, out.children.emplace_back())) return false;
        path_.pop_back();
        constant = constant && out.children.back().kind == Template::Node::Kind::kConstant;
      }
    }
    if (constant) {
      out.kind = Template::Node::Kind::kConstant;
      out.keys.clear();
      // What `\((` stands for is part of the constant.
      if (!out.children.empty()) out.constant = Unescaped(value, out);
      out.children.clear();
    }
    return true;
  }

  Value Unescaped(const Value& value, const Template::Node& node) {
    if (value.is_list()) {
      std::vector<Value> items;
      for (const Template::Node& child : node.children) items.push_back(child.constant);
      return doc::MakeList(arena_, items);
    }
    std::vector<doc::MapEntry> entries;
    for (std::size_t i = 0; i < value.size(); ++i) {
      entries.push_back({value.as_map()[i].key, node.children[i].constant});
    }
    return doc::MakeMap(arena_, entries);
  }

  bool BuildScalarOnce(const Value& value, Template::Node& out) {
    const auto [built, is_new] =
        built_scalars_.try_emplace({value.as_string().data(), value.size()}, out);
    if (is_new && !BuildScalar(value, built->second)) return false;
    out = built->second;
    return true;
  }

  bool BuildScalar(const Value& value, Template::Node& out) {
    const std::string_view text = value.as_string();
    if (!MayHavePlaceholders(text)) return true;
    std::vector<Segment> segments;
    std::string problem;
    if (!SplitPlaceholders(text, segments, problem)) {
      return Fail(AtLine(LineOf(path_), problem));
    }
    if (segments.size() == 1 && !segments[0].is_expression) {
      out.constant = doc::MakeString(arena_, segments[0].text);
      return true;
    }
    out.kind = Template::Node::Kind::kScalar;
    std::vector<Template::Part>& parts = template_.scalars_.emplace_back();
    for (Segment& segment : segments) {
      Template::Part& part = parts.emplace_back();
      if (!segment.is_expression) {
        part.text = std::move(segment.text);
        continue;
      }
      FieldErrors errors;
      part.expression = scope_.Compile(segment.text, ResultType::kAny, {}, errors);
      if (part.expression) continue;
      add_error_(
          AtLine(LineOf(path_), "invalid placeholder expression " + go::GoQuote(segment.text) +
                                    ": " + part.expression.error),
          part.expression.help);
      if (has_enough_()) return false;
    }
    out.parts = parts;
    return true;
  }

  Template& template_;
  bool interpolate_;
  const Scope& scope_;
  base::Arena& arena_;
  AddError add_error_;
  std::function<bool()> has_enough_;
  doc::SourceText text_;
  Value root_;
  doc::Path path_;
  // By the address and size of their text, which aliases share.
  std::map<std::pair<const char*, std::size_t>, Template::Node> built_scalars_;
};

class TemplateRenderer {
 public:
  TemplateRenderer(Activation& activation, base::Arena& arena)
      : activation_(activation), arena_(arena) {}

  bool Render(const Template::Node& node, Value& out) {
    using Kind = Template::Node::Kind;
    switch (node.kind) {
      case Kind::kConstant:
        out = node.constant;
        return true;
      case Kind::kScalar:
        return node.parts.size() == 1 ? Whole(node.parts[0], out) : Embedded(node.parts, out);
      case Kind::kList: {
        std::vector<Value> items(node.children.size());
        for (std::size_t i = 0; i < items.size(); ++i) {
          if (!Render(node.children[i], items[i])) {
            return InField(std::to_string(i), "index ", false);
          }
        }
        out = doc::MakeList(arena_, items);
        return true;
      }
      case Kind::kMap: {
        std::vector<doc::MapEntry> entries(node.children.size());
        for (std::size_t i = 0; i < entries.size(); ++i) {
          entries[i].key = node.keys[i];
          if (!Render(node.children[i], entries[i].value)) {
            return InField(node.keys[i].as_string(), "field ", true);
          }
        }
        out = doc::MakeMap(arena_, entries);
        return true;
      }
    }
    return false;
  }

  std::string error;

 private:
  bool InField(std::string_view name, std::string_view word, bool quoted) {
    error = std::string(word) + (quoted ? go::GoQuote(name) : std::string(name)) + ": " + error;
    return false;
  }

  bool Evaluate(const Template::Part& part, Value& out) {
    out = activation_.ValueOf(part.expression);
    if (!out.is_error()) return true;
    error = "failed to evaluate placeholder " + go::GoQuote(part.expression.source) + ": " +
            std::string(cel::ErrorMessage(out));
    return false;
  }

  // Any value takes the place of the scalar.
  bool Whole(const Template::Part& part, Value& out) {
    Value value;
    if (!Evaluate(part, value)) return false;
    std::string problem;
    if (cel::ToNative(arena_, value, out, problem)) return true;
    error =
        "failed to evaluate placeholder " + go::GoQuote(part.expression.source) + ": " + problem;
    return false;
  }

  bool Embedded(std::span<const Template::Part> parts, Value& out) {
    std::string text;
    for (const Template::Part& part : parts) {
      if (!part.expression) {
        text += part.text;
        continue;
      }
      Value value;
      if (!Evaluate(part, value)) return false;
      if (value.is_string() &&
          (text.size() + value.size() > kLargestObject || !arena_.MayExpand(value.size()))) {
        error = kObjectTooLarge;
        return false;
      }
      if (ScalarText(value, text)) continue;
      error = "placeholder " + go::GoQuote(part.expression.source) +
              " embedded in a string must evaluate to a scalar, got " +
              std::string(cel::RuntimeTypeName(value)) +
              "; use a whole-value placeholder for structured results";
      return false;
    }
    out = doc::MakeString(arena_, text);
    return true;
  }

  Activation& activation_;
  base::Arena& arena_;
};

std::shared_ptr<const Template> Template::Compile(std::string_view text, bool interpolate,
                                                  const Scope& scope, base::Arena& arena,
                                                  const std::string& path, FieldErrors& errors) {
  auto out = std::make_shared<Template>();
  const std::size_t before = errors.size();
  const auto fail = [&](const std::string& problem, base::Hint help) {
    errors.Invalid(path, text, problem);
    errors.HelpWithLast(std::move(help));
    return nullptr;
  };
  TemplateCompiler compiler(*out, interpolate, scope, arena, fail, [&] { return errors.enough(); });
  yaml::Splitter splitter(text);
  yaml::Chunk chunk;
  while (true) {
    const base::Result<bool> next = splitter.Next(&chunk);
    if (!next.ok()) return fail(next.error().message, {});
    if (!next.value()) break;
    if (chunk.has_content && !compiler.AddDocument(chunk)) return nullptr;
  }
  if (errors.size() != before) return nullptr;
  if (out->documents_.empty()) return fail("template must contain at least one YAML document", {});
  return out;
}

std::vector<const Expression*> Template::expressions() const {
  std::vector<const Expression*> out;
  for (const std::vector<Part>& parts : scalars_) {
    for (const Part& part : parts) {
      if (part.expression) out.push_back(&part.expression);
    }
  }
  return out;
}

bool Template::Render(Activation& activation, base::Arena& arena, std::vector<doc::Value>& out,
                      std::string& error) const {
  TemplateRenderer renderer(activation, arena);
  for (std::size_t i = 0; i < documents_.size(); ++i) {
    Value object;
    if (!renderer.Render(documents_[i], object)) {
      error = "failed to render generation template: document " + std::to_string(i) + ": " +
              renderer.error;
      return false;
    }
    out.push_back(object);
  }
  return true;
}

namespace {

using yaml::Event;
using yaml::EventKind;

constexpr std::string_view kInKey =
    "placeholders are not supported in mapping keys; use a whole-value placeholder on the parent "
    "field instead (e.g. `labels: (( variables.labels ))`)";
constexpr std::string_view kMerge =
    "YAML merge keys are not supported in subtrees containing placeholders";
constexpr std::string_view kScalarKeys = "only scalar mapping keys are supported";

class KeyCheck {
 public:
  explicit KeyCheck(std::uint32_t first_line) : first_line_(first_line) {}

  // False when the document is done or wrong.
  bool Add(const Event& event) {
    switch (event.kind) {
      case EventKind::kStreamEnd:
      case EventKind::kDocumentEnd:
        return false;
      case EventKind::kDocumentStart:
        return true;
      case EventKind::kMapStart:
      case EventKind::kListStart:
        if (AtKey()) return Fail(event, kScalarKeys);
        open_.push_back({event.kind == EventKind::kMapStart, true, false, 0});
        return true;
      case EventKind::kMapEnd:
      case EventKind::kListEnd:
        return Close();
      case EventKind::kAlias:
        if (AtKey()) return Fail(event, kScalarKeys);
        Advance();
        return true;
      case EventKind::kScalar:
        return AddScalar(event);
    }
    return true;
  }

  std::string error;

 private:
  struct Container {
    bool is_map;
    bool at_key;
    bool has_placeholders;
    std::size_t merge_line;  // of the merge key; 0: there is none
  };

  std::size_t LineOf(const Event& event) const { return event.start.line + first_line_; }

  bool Fail(std::size_t line, std::string_view text) {
    error = "line " + std::to_string(line) + ": " + std::string(text);
    return false;
  }
  bool Fail(const Event& event, std::string_view text) { return Fail(LineOf(event), text); }

  bool AtKey() const { return !open_.empty() && open_.back().is_map && open_.back().at_key; }
  void Advance() {
    if (!open_.empty()) open_.back().at_key = !open_.back().at_key;
  }

  bool AddScalar(const Event& event) {
    const bool has_placeholders = MayHavePlaceholders(event.value);
    if (AtKey()) {
      if (has_placeholders) return Fail(event, kInKey);
      if (event.plain && event.value == "<<") open_.back().merge_line = LineOf(event);
    } else if (has_placeholders && !open_.empty()) {
      open_.back().has_placeholders = true;
    }
    Advance();
    return true;
  }

  bool Close() {
    const Container closed = open_.back();
    open_.pop_back();
    if (closed.has_placeholders && closed.merge_line != 0) return Fail(closed.merge_line, kMerge);
    if (closed.has_placeholders && !open_.empty()) open_.back().has_placeholders = true;
    Advance();
    return true;
  }

  std::uint32_t first_line_;
  std::vector<Container> open_;
};

}  // namespace

std::string CheckTemplateKeys(std::string_view text, std::uint32_t first_line) {
  yaml::EventReader reader(text, first_line);
  KeyCheck check(first_line);
  Event event;
  while (reader.Next(&event) && check.Add(event)) {
  }
  return std::move(check.error);
}

}  // namespace portcullis::policy::kyverno
