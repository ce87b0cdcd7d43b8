#include "world/view.h"

#include <string>

#include "doc/accessors.h"
#include "doc/path.h"
#include "world/flux_variants.h"

namespace portcullis::world {
namespace {

using doc::Value;

constexpr std::string_view kOneAtATime =
    "define `environments` in portcullis.yaml, or check one at a time";

// Two objects of one name, of which a look-up can find one only.
base::Error GivenBefore(const HeldObject& held) {
  const Value* name = doc::LookupKeys(held.written, {"metadata", "name"});
  base::Error note(
      base::ErrorCode::kDuplicate,
      std::string(held.written.StringAt("kind"))
          .append(" ")
          .append(name != nullptr && name->is_string() ? name->as_string() : "")
          .append(" is already defined with different content: lookups use the first one"));
  note.span = held.span();
  note.hint = kOneAtATime;
  return note;
}

base::Error ForeignObjectWarning(const HeldObject& held) {
  base::Error warning(
      base::ErrorCode::kDuplicate,
      std::string(held.written.StringAt("kind"))
          .append(" ")
          .append(doc::MapAt(held.written, "metadata").StringAt("name"))
          .append(" was used for manifests in the directory of another environment"));
  warning.span = held.span();
  warning.hint = "if the environments share it, move it to a shared directory; otherwise " +
                 std::string(kOneAtATime);
  return warning;
}

base::Error GuessedPathWarning(std::string_view path) {
  base::Error warning(base::ErrorCode::kDuplicate,
                      "a list lookup treats " + std::string(path) +
                          " as a separate environment, only because of a word in that name");
  warning.span.file = path;
  warning.hint = "if it is no environment, rename it; otherwise " + std::string(kOneAtATime);
  return warning;
}

class StateView final : public View {
 public:
  StateView(std::string_view file, const Environments* environments, const FileNames& manifests,
            const DocumentNamespaces& namespaces, const DocumentParams& params,
            const DocumentKyvernoContext& kyverno)
      : file_(file),
        viewpoint_(file_, environments, manifests),
        namespaces_(namespaces, &viewpoint_),
        params_(params, &viewpoint_),
        kyverno_(kyverno, &viewpoint_) {}

  void Replace(provider::Providers& providers) const override {
    providers.namespaces = &namespaces_;
    providers.params = &params_;
    providers.kyverno = &kyverno_;
  }

  std::vector<std::string_view> TakeRivals() override {
    std::vector<std::string_view> files;
    for (const HeldObject* held : viewpoint_.TakeRivals()) files.push_back(held->file);
    return files;
  }

  void Prefer(std::string_view file) override { viewpoint_.Prefer(file); }
  void UseRules(EnvironmentRules rules) override { viewpoint_.UseRules(rules); }

  std::vector<base::Error> TakeDoubts() override {
    std::vector<base::Error> out;
    for (; told_ < viewpoint_.doubtful().size(); ++told_)
      out.push_back(GivenBefore(*viewpoint_.doubtful()[told_]));
    for (const HeldObject* variant : viewpoint_.TakeUnusedVariants())
      out.push_back(FirstVariantWarning(variant->span()));
    for (const HeldObject* held : viewpoint_.TakeForeignObjects())
      out.push_back(ForeignObjectWarning(*held));
    for (const std::string_view path : viewpoint_.TakeGuessedPaths())
      out.push_back(GuessedPathWarning(path));
    if (const auto rivals = viewpoint_.TakeRivals(); !rivals.empty())
      out.push_back(GivenBefore(*rivals.back()));
    if (const std::string_view mixed = viewpoint_.mixed_file(); !mixed.empty()) {
      const auto [first, second] = Environments::Fork(file_, mixed);
      base::Error& note = out.emplace_back(base::ErrorCode::kDuplicate,
                                           std::string("a list lookup includes objects from both ")
                                               .append(first)
                                               .append(" and ")
                                               .append(second));
      note.span.file = first;
      note.hint = kOneAtATime;
    }
    return out;
  }

 private:
  std::string file_;
  Viewpoint viewpoint_;
  DocumentNamespaces namespaces_;
  DocumentParams params_;
  DocumentKyvernoContext kyverno_;
  std::size_t told_ = 0;
};

}  // namespace

std::unique_ptr<View> MakeView(std::string_view file, const Environments* environments,
                               const FileNames& manifests, const DocumentNamespaces& namespaces,
                               const DocumentParams& params,
                               const DocumentKyvernoContext& kyverno) {
  return std::make_unique<StateView>(file, environments, manifests, namespaces, params, kyverno);
}

}  // namespace portcullis::world
