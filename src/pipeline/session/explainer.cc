#include "pipeline/session/explainer.h"

#include <algorithm>

#include "doc/edit.h"
#include "json/json.h"
#include "model/expressions.h"
#include "report/findings.h"
#include "world/hints/policy_notes.h"

namespace portcullis::pipeline {

using doc::Value;

bool Explainer::IsChosen(const policy::PolicyInfo& policy) const {
  return names_.empty() || std::ranges::find(names_, policy.name) != names_.end();
}

// ---- what policies show -------------------------------------------------------------------------

// Evaluates what it is shown once more, with a trace.
void Explainer::Observe(const policy::ObservedExpression& expression, cel::Activation& activation,
                        policy::RequestContext& context) {
  if (!IsChosen(*expression.policy)) return;
  Explained out;
  out.policy = KeyOf(*expression.policy);
  out.binding = expression.binding;
  out.path = expression.path;
  out.name = expression.name;
  out.is_variant = !expression.variant.empty();
  // A second pass over mutations shows nothing new.
  if (!seen_.insert(out.policy + '\n' + out.binding + '\n' + out.path).second) return;
  if (expression.program == nullptr) {
    out.tree.text = expression.source;
    out.tree.value = "error: does not compile";
  } else {
    cel::Trace trace;
    cel::EvalOptions options;
    options.host = &context;
    options.trace = &trace;
    const cel::EvalResult result =
        cel::Evaluate(*expression.program, activation, context.arena, options);
    const cel::Ast& ast = expression.program->checked().ast;
    out.tree = BuildTree(ast, trace);
    constexpr std::size_t kMaxValue = 100;
    out.tree.value = ValueText(result.value, kMaxValue);
  }
  // The message of a validation that holds is never shown.
  if (model::RoleAt(out.path) == model::Role::kMessage && !items_.empty() &&
      items_.back().tree.value == "true") {
    return;
  }
  items_.push_back(std::move(out));
}

// A rule can have thousands of variables, and each can be huge.
constexpr std::size_t kLongestVariable = 4096;

void Explainer::ObserveVariable(const policy::PolicyInfo& policy, const std::string& path,
                                std::string_view text, const Value& value, std::string_view error) {
  if (!IsChosen(policy)) return;
  Explained out;
  out.policy = KeyOf(policy);
  if (!seen_.insert(out.policy + '\n' + path + '\n' + std::string(text)).second) return;
  out.path = path;
  out.tree.text = text;
  out.tree.value =
      error.empty() ? json::Excerpt(value, kLongestVariable) : "error: " + std::string(error);
  items_.push_back(std::move(out));
}

void Explainer::ObserveComparison(const policy::ObservedComparison& comparison) {
  if (!IsChosen(*comparison.policy)) return;
  Explained out;
  out.policy = KeyOf(*comparison.policy);
  out.path = comparison.path;
  out.tree.text = comparison.text;
  out.tree.value = comparison.holds ? "true" : "false";
  for (const auto& [text, value] : comparison.parts) {
    out.tree.children.push_back(
        {text, value.is_null() ? "not set" : json::Excerpt(value, kLongestVariable), {}});
  }
  // Of the elements of a loop the last one decided.
  const auto before = std::ranges::find_if(items_, [&](const Explained& item) {
    return item.policy == out.policy && item.path == out.path && item.tree.text == out.tree.text;
  });
  if (before == items_.end()) {
    items_.push_back(std::move(out));
  } else {
    *before = std::move(out);
  }
}

// ---- why others say nothing ---------------------------------------------------------------------

bool Explainer::AsksAll(const match::AdmissionRequest& request) {
  if (next_ != nullptr) next_->AsksAll(request);
  return true;
}

bool Explainer::IsWanted(const policy::PolicyInfo& policy) {
  return IsChosen(policy) || (next_ != nullptr && next_->IsWanted(policy));
}

void Explainer::Note(const policy::PolicyInfo& policy, policy::Silence silence,
                     std::string_view why) {
  if (next_ != nullptr && next_->IsWanted(policy)) next_->Note(policy, silence, why);
  if (!IsChosen(policy)) return;
  const auto [known, is_new] = silences_[KeyOf(policy)].try_emplace("", silence, why);
  if (!is_new && silence > known->second.first) known->second = {silence, std::string(why)};
}

void Explainer::NoteDefault(const policy::PolicyInfo& policy, std::string_view what,
                            std::string_view why) {
  if (next_ != nullptr) next_->NoteDefault(policy, what, why);
}

void Explainer::Meet(const policy::PolicyInfo& policy, const policy::PolicyPart& part) {
  if (next_ != nullptr) next_->Meet(policy, part);
}

bool Explainer::IsWanted(const policy::PolicyInfo& policy, const policy::PolicyPart& part) {
  return IsChosen(policy) || (next_ != nullptr && next_->IsWanted(policy, part));
}

// An author's rule and those that were made of it are one part, of which the closest one speaks.
void Explainer::Note(const policy::PolicyInfo& policy, const policy::PolicyPart& part,
                     policy::Silence silence, std::string_view why) {
  if (next_ != nullptr && next_->IsWanted(policy, part)) next_->Note(policy, part, silence, why);
  if (!IsChosen(policy)) return;
  const std::string_view place = part.span == nullptr ? part.path : part.name;
  const auto [known, is_new] =
      silences_[KeyOf(policy)].try_emplace(std::string(place), silence, why);
  if (!is_new && silence > known->second.first) known->second = {silence, std::string(why)};
}

std::vector<std::string> Explainer::ReasonsOf(const policy::PolicyInfo& policy) const {
  std::vector<std::string> out;
  if (const auto known = silences_.find(KeyOf(policy)); known != silences_.end()) {
    // What parts say is more than what the policy says of one of them.
    const bool has_parts = known->second.size() > 1;
    for (const auto& [place, reason] : known->second) {
      if (place.empty() && has_parts) continue;
      out.push_back(secrets_.Masked(reason.second));
    }
    return out;
  }
  const world::PolicySource* source = session_.policies().Find(policy.span);
  const std::string hint =
      source == nullptr ? std::string() : world::UnmatchedHint(source->document, true);
  out.push_back(hint.empty() ? "it does not apply to this request" : hint);
  return out;
}

// ---- one resource -------------------------------------------------------------------------------

void Explainer::Take(const input::Document& document, const engine::ManifestResult& result) {
  document_ = &document;
  result_ = &result;
  secrets_.Learn(result.object);
  for (const policy::ProducedObject& produced : result.answer.produced) {
    secrets_.Learn(produced.object);
  }
  for (Explained& item : items_) MaskTree(document.kind, item.tree);
}

void Explainer::Clear() {
  document_ = nullptr;
  result_ = nullptr;
  items_.clear();
  seen_.clear();
  silences_.clear();
}

void Explainer::FollowWorkload(const engine::ManifestResult& result,
                               const Session::TakeCreation& show) {
  engine::Options options;
  options.observer = this;
  options.silences = this;
  session_.FollowWorkload(result, options,
                          [&](const auto& document, const auto& created, auto rejections) {
                            Take(document, created);
                            show(document, created, rejections);
                            Clear();
                          });
}

std::vector<const policy::PolicyInfo*> Explainer::policies() const {
  std::vector<const policy::PolicyInfo*> out;
  for (const engine::PolicySet::Member& member : session_.set().families()) {
    for (std::size_t i = 0; i < member.set->size(); ++i) {
      if (IsChosen(member.set->info(i))) out.push_back(&member.set->info(i));
    }
  }
  return out;
}

std::vector<const policy::ResultRow*> Explainer::RowsOf(const policy::PolicyInfo& policy) const {
  std::vector<const policy::ResultRow*> out;
  for (const policy::ResultRow& row : result_->answer.rows) {
    if (row.policy == &policy) out.push_back(&row);
  }
  return out;
}

bool Explainer::Fails(const policy::PolicyInfo& policy) const {
  return std::ranges::any_of(RowsOf(policy), [](const policy::ResultRow* row) {
    return row->outcome == policy::Outcome::kFail || row->outcome == policy::Outcome::kError;
  });
}

// Below `object`, members of a Secret are masked whatever their length.
void Explainer::MaskTree(std::string_view kind, ExplainNode& node) const {
  std::string_view path = node.text;
  for (const std::string_view root : {"object", "oldObject"}) {
    if (path == root || path.starts_with(std::string(root) + ".")) {
      path.remove_prefix(std::min(root.size() + 1, path.size()));
      break;
    }
  }
  secrets_.MaskMember(path.size() == node.text.size() ? "" : kind, path, &node.value);
  secrets_.Mask(&node.text);
  for (ExplainNode& child : node.children) MaskTree(kind, child);
}

namespace {

// "matchConditions[0] is false" for a result that such a condition decided.
std::string FalseCondition(const policy::ResultRow& row) {
  constexpr std::string_view kConditions = "spec.matchConditions[";
  if (row.outcome != policy::Outcome::kSkip || row.ignored_error ||
      !row.policy_path.starts_with(kConditions)) {
    return {};
  }
  std::string path(row.policy_path.substr(std::string_view("spec.").size()));
  return path.substr(0, path.find(']') + 1) + " is false";
}

// What the controllers would do for the policy, such as "would delete Pod/shop/web by sweep".
std::vector<std::string> EffectsOfPolicy(const policy::PolicyInfo& policy,
                                         const engine::Answer& answer) {
  std::vector<std::string> out;
  for (const policy::ProducedObject& produced : answer.produced) {
    if (produced.policy != &policy || produced.is_unchanged) continue;
    out.push_back(
        report::ProducedText({produced.kind, policy.name, policy.kind, {}, produced.object}));
  }
  return out;
}

}  // namespace

std::string Explainer::RowText(const policy::ResultRow& row) const {
  const std::string condition = FalseCondition(row);
  const std::string message =
      condition.empty() ? secrets_.Masked(std::string(row.message)) : condition;
  std::string out(policy::OutcomeName(row.outcome));
  if (!row.binding.empty() || !message.empty()) out = style_.Outcome(row.outcome);
  if (!row.binding.empty()) out += " binding " + report::PrintableLine(row.binding);
  if (!message.empty()) out += (row.binding.empty() ? " " : ": ") + message;
  out = report::Indent(out, 2, 0);
  for (const policy::WithheldException& withheld : row.withheld_exceptions) {
    out += "        not exempted by " +
           report::PrintableLine(secrets_.Masked(std::string(withheld.text))) + "\n";
  }
  return out;
}

std::string Explainer::Text(const policy::PolicyInfo& policy) const {
  std::string out = style_.Bold(report::PrintableLine(policy.name)) + " on " +
                    report::PrintableLine(session_.IdOf(*document_).ToString()) + "  " +
                    style_.Dim(report::PrintableLine(document_->Locate({}).ToString())) + "\n";
  const std::vector<const policy::ResultRow*> rows = RowsOf(policy);
  if (rows.empty()) {
    for (const std::string& reason : ReasonsOf(policy)) {
      out += "  no match: " + report::PrintableLine(reason) + "\n";
    }
    return out;
  }
  for (const policy::ResultRow* row : rows) out += RowText(*row);
  for (const std::string& effect : EffectsOfPolicy(policy, result_->answer))
    out += "        " + report::PrintableLine(secrets_.Masked(effect)) + "\n";
  const std::string key = KeyOf(policy);
  std::string_view last_path;
  for (const Explained& item : items_) {
    if (item.policy != key) continue;
    if (item.path == last_path && item.binding.empty()) {
      out += RenderTree(item.tree, 4);
      continue;
    }
    last_path = item.path;
    std::string title = style_.Dim(session_.policies().Locate(policy, item.path).ToString()) + "  ";
    title += item.name.empty() ? item.path : item.path + " (" + item.name + ")";
    if (item.is_variant) title += "  " + style_.Dim("as rewritten for Pod controllers");
    if (!item.binding.empty()) title += "  " + style_.Dim("binding " + item.binding);
    out += "\n  " + report::PrintableLine(title) + "\n" + RenderTree(item.tree, 4);
  }
  return out;
}

namespace {

Value TreeDocument(const ExplainNode& node, base::Arena& arena) {
  doc::ListBuilder parts;
  for (const ExplainNode& child : node.children) parts.Add(TreeDocument(child, arena));
  doc::MapBuilder out;
  out.Set("expression", doc::MakeString(arena, node.text));
  out.Set("value", node.value.empty() ? Value::Null() : doc::MakeString(arena, node.value));
  out.Set("parts", parts.Build(arena));
  return out.Build(arena);
}

}  // namespace

Value Explainer::Data(const policy::PolicyInfo& policy, base::Arena& arena) const {
  const auto text = [&](std::string_view value) { return doc::MakeString(arena, value); };
  const report::ResourceId id = session_.IdOf(*document_);
  doc::MapBuilder resource;
  resource.Set("apiVersion", text(id.api_version));
  resource.Set("kind", text(id.kind));
  resource.Set("namespace", text(id.ns));
  resource.Set("name", text(id.name));
  doc::MapBuilder out;
  out.Set("policy", text(policy.name));
  out.Set("policyKind", text(policy.kind));
  out.Set("resource", resource.Build(arena));
  const std::vector<const policy::ResultRow*> rows = RowsOf(policy);
  if (rows.empty()) {
    doc::ListBuilder reasons;
    for (const std::string& reason : ReasonsOf(policy)) reasons.Add(text(reason));
    out.Set("reasons", reasons.Build(arena));
    return out.Build(arena);
  }
  doc::ListBuilder results;
  for (const policy::ResultRow* row : rows) {
    doc::MapBuilder result;
    result.Set("binding", text(row->binding));
    result.Set("result", text(policy::OutcomeName(row->outcome)));
    result.Set("message", text(secrets_.Masked(std::string(row->message))));
    if (const std::string reason = FalseCondition(*row); !reason.empty()) {
      result.Set("reason", text(reason));
    }
    results.Add(result.Build(arena));
  }
  out.Set("results", results.Build(arena));
  doc::ListBuilder effects;
  for (const std::string& effect : EffectsOfPolicy(policy, result_->answer))
    effects.Add(text(secrets_.Masked(effect)));
  out.Set("effects", effects.Build(arena));
  doc::ListBuilder expressions;
  const std::string key = KeyOf(policy);
  for (const Explained& item : items_) {
    if (item.policy != key) continue;
    const base::SourceSpan span = session_.policies().Locate(policy, item.path);
    doc::MapBuilder expression;
    expression.Set("path", text(item.path));
    expression.Set("name", text(item.name));
    expression.Set("binding", text(item.binding));
    expression.Set("file", text(span.file));
    expression.Set("line", Value::Int(span.line));
    expression.Set("column", Value::Int(span.column));
    expression.Set("tree", TreeDocument(item.tree, arena));
    expressions.Add(expression.Build(arena));
  }
  out.Set("expressions", expressions.Build(arena));
  return out.Build(arena);
}

}  // namespace portcullis::pipeline
