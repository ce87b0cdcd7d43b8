#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/shorten.h"
#include "doc/containers.h"
#include "jmespath/shared_expressions.h"
#include "variables/program.h"
#include "variables/references.h"
#include "variables/scan.h"

namespace portcullis::variables {
namespace {

using doc::Value;

class TemplateCompiler {
 public:
  TemplateCompiler(const Value& document, const CompileOptions& options, base::Arena& arena,
                   TemplateProgram& program)
      : options_(options), arena_(arena), program_(program), references_(document, options.path) {}

  void Run(const Value& document) {
    const Part whole = Visit(document, "", 0);
    program_.document = whole.value;
    program_.root = whole.node;
    for (const Site& site : sites_) {
      const TemplateNode& node = program_.nodes[site.node];
      AddHole(*site.code, node.path, site.in_key, node.is_embedded);
    }
  }

 private:
  // A part of the document with references replaced, and its node if it has holes.
  struct Part {
    Value value;
    std::uint32_t node = kNoNode;
  };
  struct Site {
    const HoleCode* code;
    std::size_t node;
    bool in_key;
  };
  // One step from the document to where the compiler is.
  struct Step {
    std::string_view key;  // with its anchor
    std::int64_t index = -1;
    SharedField field = nullptr;  // made when the first hole below it needs it
  };

  // Every text with holes keeps its path for messages, so a long path is shortened.
  static std::string ShownChildPath(const std::string& path, std::string_view key) {
    std::string child = ChildPath(path, key);
    if (child.size() > base::kLongestShownPath)
      return base::Shortened(child, base::kLongestShownPath);
    return child;
  }

  // The path of the current text, from which a relative reference counts.
  std::string ExactPath() const {
    std::string path = options_.path;
    if (options_.one_text) return path;
    for (const Step& step : steps_)
      path += step.index < 0 ? ChildPath({}, step.key) : '/' + std::to_string(step.index);
    return path;
  }

  void Fail(std::string error, const std::string& path) {
    if (!program_.error.empty()) return;
    program_.error = std::move(error);
    program_.error_path = path;
  }

  Part Visit(const Value& value, const std::string& path, int depth) {
    if (depth > kMaxDocumentDepth) {
      Fail("the document is nested too deeply", options_.path + path);
      return {value};
    }
    if (value.is_string()) return VisitText(value, path, false);
    if (value.is_list()) return VisitList(value, path, depth);
    if (value.is_map()) return VisitMap(value, path, depth);
    return {value};
  }

  std::uint32_t Add(TemplateNode node) {
    program_.nodes.push_back(std::move(node));
    return static_cast<std::uint32_t>(program_.nodes.size() - 1);
  }

  static bool Same(const Value& a, const Value& b) {
    return a.tag() == b.tag() && a.bits() == b.bits();
  }

  Part VisitList(const Value& list, const std::string& path, int depth) {
    TemplateNode node;
    node.kind = TemplateNode::Kind::kList;
    std::vector<Value> items(list.as_list().begin(), list.as_list().end());
    bool changed = false;
    for (std::uint32_t i = 0; i < items.size(); ++i) {
      steps_.push_back({{}, i});
      const Part part = Visit(items[i], ShownChildPath(path, std::to_string(i)), depth + 1);
      steps_.pop_back();
      changed = changed || !Same(items[i], part.value);
      items[i] = part.value;
      if (part.node != kNoNode) node.children.push_back({i, kNoNode, part.node});
    }
    node.document = changed ? doc::MakeList(arena_, items) : list;
    const Value document = node.document;
    return {document, node.children.empty() ? kNoNode : Add(std::move(node))};
  }

  Part VisitMap(const Value& map, const std::string& path, int depth) {
    TemplateNode node;
    node.kind = TemplateNode::Kind::kMap;
    std::vector<doc::MapEntry> entries(map.as_map().begin(), map.as_map().end());
    bool changed = false;
    for (const std::uint32_t at : doc::KeyOrder(map)) {
      doc::MapEntry& entry = entries[at];
      // A key stands at the path of its map.
      const Part key = VisitText(entry.key, path, true);
      steps_.push_back({entry.key.as_string()});
      const Part value = Visit(entry.value, ShownChildPath(path, entry.key.as_string()), depth + 1);
      steps_.pop_back();
      changed = changed || !Same(entry.key, key.value) || !Same(entry.value, value.value);
      entry = {key.value, value.value};
      if (key.node == kNoNode && value.node == kNoNode) continue;
      node.has_key_holes = node.has_key_holes || key.node != kNoNode;
      node.children.push_back({at, key.node, value.node});
    }
    node.document = changed ? doc::MakeMapOfLast(arena_, entries) : map;
    const Value document = node.document;
    // Keys that became the same are not what the numbers of the children mean.
    if (document.size() != map.size())
      Fail("two keys resolve to the same string", options_.path + path);
    if (node.has_key_holes) node.order = doc::KeyOrder(map);
    return {document, node.children.empty() ? kNoNode : Add(std::move(node))};
  }

  Part VisitText(const Value& value, const std::string& path, bool in_key) {
    std::string_view text = value.as_string();
    const bool refers = References::Concern(text);
    if (!refers && text.find("{{") == std::string_view::npos) return {value};
    const std::string full_path = options_.one_text ? options_.path : options_.path + path;
    std::string replaced;
    if (refers) {
      replaced = text;
      std::string error;
      if (!references_.Replace(replaced, ExactPath(), error)) Fail(std::move(error), full_path);
      text = replaced;
    }
    ScannedText scanned = ScanText(text);
    if (scanned.unterminated) program_.unterminated.push_back(full_path);
    const bool constant =
        scanned.pieces.empty() || (scanned.pieces.size() == 1 && scanned.pieces[0].hole.empty());
    if (constant) {
      std::string_view now;
      if (!scanned.pieces.empty()) now = scanned.pieces[0].text;
      return {now == value.as_string() ? value : doc::MakeString(arena_, now)};
    }
    TemplateNode node;
    node.kind = scanned.pieces.size() == 1 ? TemplateNode::Kind::kHole : TemplateNode::Kind::kText;
    node.is_embedded = options_.is_embedded || node.kind == TemplateNode::Kind::kText;
    node.document = value;
    node.path = full_path;
    for (const Piece& piece : scanned.pieces) {
      TemplateNode::Segment& segment = node.segments.emplace_back();
      if (piece.hole.empty()) {
        segment.text = arena_.CopyString(piece.text);
        continue;
      }
      if (program_.codes.size() == kMaxHoles) {
        Fail("there are more than " + std::to_string(kMaxHoles) + " variables", full_path);
      }
      if (!program_.error.empty()) continue;
      segment.hole = &program_.codes.emplace_back(piece.hole.front(), Place(path));
      sites_.push_back({segment.hole, program_.nodes.size(), in_key});
    }
    return {value, Add(std::move(node))};
  }

  // The steps from the object to where the compiler is.
  SharedField Place(const std::string& path) {
    const std::string& shape = options_.shape;
    if (!shape.empty() && path != shape && !path.starts_with(shape + "/")) return nullptr;
    const auto above = static_cast<std::size_t>(std::ranges::count(shape, '/'));
    SharedField field;
    for (Step& step : std::span(steps_).subspan(above)) {
      if (step.field == nullptr) step.field = FieldBelow(field, BareKey(step.key), step.index);
      field = step.field;
    }
    return field;
  }

  void AddHole(const HoleCode& code, const std::string& path, bool in_key, bool is_embedded) {
    program_.holes.push_back(
        {code.source(), path, in_key, code.expression(), code.error(), is_embedded});
    for (const HoleCode& inner : code.inner()) AddHole(inner, path, in_key, true);
  }

  const CompileOptions& options_;
  base::Arena& arena_;
  TemplateProgram& program_;
  References references_;
  const jmespath::SharedExpressions expressions_;
  std::vector<Step> steps_;
  std::vector<Site> sites_;
};

}  // namespace

Template Template::Compile(const Value& document, const CompileOptions& options,
                           base::Arena& arena) {
  auto program = std::make_shared<TemplateProgram>();
  program->is_url = options.is_url;
  TemplateCompiler(document, options, arena, *program).Run(document);
  Template out;
  out.program_ = std::move(program);
  return out;
}

bool Template::constant() const {
  return program_ == nullptr || (program_->root == kNoNode && program_->error.empty());
}

const Value& Template::document() const {
  static constexpr Value kNull;
  return program_ == nullptr ? kNull : program_->document;
}

std::span<const Hole> Template::holes() const {
  return program_ == nullptr ? std::span<const Hole>() : program_->holes;
}

std::string_view Template::error() const {
  return program_ == nullptr ? std::string_view() : program_->error;
}

std::span<const std::string> Template::unterminated() const {
  return program_ == nullptr ? std::span<const std::string>() : program_->unterminated;
}

bool Template::IsAuthored(const Scope& scope) const {
  return program_ == nullptr || std::ranges::all_of(program_->codes, [&](const HoleCode& code) {
           return code.IsAuthored(scope);
         });
}

}  // namespace portcullis::variables
