// Everything that leaves the program passes here on its way to a writer. Values of Secrets stay
// behind; and where people read it, nothing from a manifest or policy acts on a terminal or in the
// log of a pipeline.

#include <map>
#include <memory>

#include <cstdint>
#include <cstring>
#include "doc/edit.h"
#include "input/source_names.h"
#include "report/output.h"
#include "report/test_report.h"
#include "report/writers.h"

namespace portcullis::report {
namespace {

// Whether the text is printable ASCII that cannot be a workflow command. Nearly all text is, and it
// is checked on the one thread that writes, so this takes eight bytes at a time.
bool NeedsNoEscape(std::string_view text) {
  constexpr std::uint64_t kEachByte = 0x0101010101010101;
  std::uint64_t outside = 0;
  std::size_t at = 0;
  for (std::uint64_t word = 0; at + sizeof word <= text.size(); at += sizeof word) {
    std::memcpy(&word, &text[at], sizeof word);
    outside |= word | (word + kEachByte) | (word - (kEachByte * ' '));
  }
  for (const char c : text.substr(at)) {
    if (c < ' ' || c > '~') return false;
  }
  return text.empty() ||
         ((outside & (kEachByte << 7U)) == 0 && text.find("::") == std::string_view::npos &&
          text.find('#') == std::string_view::npos);
}

void ShowUrls(std::initializer_list<std::string*> texts) {
  if (!input::HasClones()) return;
  for (std::string* text : texts) *text = input::WithCloneUrls(std::move(*text));
}

void MakeLine(std::string* text) {
  if (!NeedsNoEscape(*text)) *text = PrintableLine(*text);
}
void MakeText(std::string* text) {
  if (!NeedsNoEscape(*text)) *text = PrintableText(*text);
}

// Applies one of the functions that change a string to texts and lists of a row, which are views.
class RowTexts {
 public:
  explicit RowTexts(base::Arena& arena) : arena_(arena) {}

  template <typename F>
  void Change(std::string_view& text, F&& change) {
    if (text.empty()) return;
    std::string changed(text);
    change(&changed);
    if (changed != text) text = arena_.CopyString(changed);
  }
  template <typename F>
  void Change(std::span<const policy::WithheldException>& list, F&& change) {
    policy::WithheldList out(list.begin(), list.end(),
                             base::ArenaAllocator<policy::WithheldException>(arena_));
    for (policy::WithheldException& withheld : out) Change(withheld.text, change);
    list = out;
  }
  template <typename F>
  void Change(std::span<const policy::TextPair>& list, F&& change) {
    policy::TextPairs out(list.begin(), list.end(), base::ArenaAllocator<policy::TextPair>(arena_));
    for (auto& [name, text] : out) Change(text, change);
    list = out;
  }

 private:
  base::Arena& arena_;
};

class GuardedWriter final : public Writer {
 public:
  GuardedWriter(std::unique_ptr<Writer> inner, const input::SecretMask& mask)
      : inner_(std::move(inner)), mask_(mask) {}

  void Add(const ResourceResults& results) override {
    const bool is_secret = results.resource.kind == "Secret";
    const bool may_have_secrets =
        !mask_.empty() || is_secret || results.patched || !results.produced.empty();
    if (inner_->Escapes() && !may_have_secrets && !input::HasClones()) return inner_->Add(results);
    ResourceResults out = results;
    ShowUrls({&out.file});
    for (Result& result : out.results)
      ShowUrls({&result.place.file, &result.policy_place.file, &result.rendered});
    if (may_have_secrets) Mask(out);
    if (!inner_->Escapes()) MakePrintable(out);
    inner_->Add(out);
    arena_.Reset();
  }
  void Add(const Diagnostic& diagnostic) override {
    Diagnostic out = Masked(diagnostic, mask_);
    ShowUrls({&out.error.span.file, &out.error.message, &out.error.hint});
    inner_->Add(inner_->Escapes() ? out : Printable(std::move(out)));
  }
  void Finish(const Summary& summary) override { inner_->Finish(summary); }
  bool Wants(policy::Outcome outcome) const override { return inner_->Wants(outcome); }
  bool WantsChanges() const override { return inner_->WantsChanges(); }
  bool ShowsSource(const policy::ResultRow& row) override { return inner_->ShowsSource(row); }
  bool GivesObjects() const override { return inner_->GivesObjects(); }
  bool Escapes() const override { return inner_->Escapes(); }

 private:
  void Mask(ResourceResults& out) {
    const std::string& kind = out.resource.kind;
    const auto mask = [this](std::string* text) { mask_.Mask(text); };
    for (Result& result : out.results) {
      texts_.Change(result.message, mask);
      texts_.Change(result.expression, mask);
      texts_.Change(result.value,
                    [&](std::string* text) { mask_.MaskMember(kind, result.path, text); });
      MaskSource(kind, result);
      mask_.Mask(&result.ignored);
      mask(&result.help);
      texts_.Change(result.path, mask);  // a value may have served as a key
      if (result.coarse_path) texts_.Change(*result.coarse_path, mask);
      texts_.Change(result.withheld_exceptions, mask);
      texts_.Change(result.properties, mask);
    }
    for (Change& change : out.changes) {
      mask_.MaskMember(kind, change.path, &change.before);
      mask_.MaskMember(kind, change.path, &change.after);
    }
    if (inner_->GivesObjects()) return;
    const auto masked = [this](const doc::Value& object) {
      return WithMaskedTexts(mask_.MaskObject(object, arena_));
    };
    if (out.patched && inner_->Escapes()) out.object = masked(out.object);
    for (Produced& produced : out.produced) produced.object = masked(produced.object);
  }

  // Masks the values of Secrets that a policy has copied into other fields or objects.
  doc::Value WithMaskedTexts(const doc::Value& value) {
    if (mask_.empty()) return value;
    if (value.is_string())
      return doc::MakeString(arena_, mask_.Masked(std::string(value.as_string())));
    if (value.is_list()) {
      doc::ListBuilder items;
      for (const doc::Value& item : value.as_list()) items.Add(WithMaskedTexts(item));
      return items.Build(arena_);
    }
    if (!value.is_map()) return value;
    std::vector<doc::MapEntry> entries(value.as_map().begin(), value.as_map().end());
    for (doc::MapEntry& entry : entries) entry.value = WithMaskedTexts(entry.value);
    return doc::MakeMap(arena_, entries);
  }

  // Of a line with a Secret, or one that may hold a value of it, only the member itself is shown.
  void MaskSource(const std::string& kind, Result& result) {
    input::SourceLine& line = result.source;
    if (line.empty() || !mask_.is_on() || (mask_.empty() && kind != "Secret")) return;
    line.before.clear();
    line.after.clear();
    line.cut_before = line.cut_after = false;
    mask_.Mask(&line.key);
    if (line.value.empty()) return;
    mask_.MaskMember(kind, result.path, &line.value);
    if (result.value.find(input::kMasked) != std::string_view::npos) line.value = input::kMasked;
  }

  void MakePrintable(ResourceResults& out) {
    for (std::string* text : {&out.resource.api_version, &out.resource.kind, &out.resource.ns,
                              &out.resource.name, &out.file}) {
      MakeLine(text);
    }
    for (Result& result : out.results) {
      if (!NeedsNoEscape(result.message)) texts_.Change(result.message, MakeText);
      for (std::string_view* text : {&result.rule, &result.binding, &result.path, &result.value}) {
        if (!NeedsNoEscape(*text)) texts_.Change(*text, MakeLine);
      }
      MakeLine(&result.place.file);
      MakeLine(&result.rendered);
      MakeLine(&result.policy_place.file);
      texts_.Change(result.withheld_exceptions, MakeText);
      MakeText(&result.ignored);
      MakeText(&result.help);  // lines of source are printable when they are shown
      if (result.policy != nullptr) result.policy = PrintableInfo(result.policy);
      if (result.texts != nullptr) result.texts = PrintableTexts(result.texts);
    }
    for (Change& change : out.changes) {
      for (std::string* text : {&change.path, &change.before, &change.after, &change.policy})
        MakeLine(text);
    }
    for (Produced& produced : out.produced) {
      MakeLine(&produced.policy);
      MakeLine(&produced.rule);
    }
  }

  // Policies are few and outlive the writer, so that each is made printable once.
  const policy::PolicyInfo* PrintableInfo(const policy::PolicyInfo* info) {
    const auto [at, is_new] = policies_.try_emplace(info, *info);
    if (is_new) {
      for (std::string* text : {&at->second.kind, &at->second.ns, &at->second.name,
                                &at->second.category, &at->second.severity}) {
        MakeLine(text);
      }
    }
    return &at->second;
  }

  const PolicyTexts* PrintableTexts(const PolicyTexts* texts) {
    const auto [at, is_new] = descriptions_.try_emplace(texts, *texts);
    if (is_new) {
      MakeLine(&at->second.title);
      MakeText(&at->second.description);
    }
    return &at->second;
  }

  std::unique_ptr<Writer> inner_;
  const input::SecretMask& mask_;
  base::Arena arena_;  // of what is changed in one resource's results
  RowTexts texts_{arena_};
  std::map<const policy::PolicyInfo*, policy::PolicyInfo> policies_;
  std::map<const PolicyTexts*, PolicyTexts> descriptions_;
};

class GuardedTestWriter final : public TestWriter {
 public:
  GuardedTestWriter(std::unique_ptr<TestWriter> inner, const input::SecretMask& mask)
      : inner_(std::move(inner)), mask_(mask) {}

  void Add(const TestSuite& suite) override {
    TestSuite out = suite;
    ShowUrls({&out.file});
    for (testfile::Row& row : out.rows) {
      ShowUrls({&row.place.file});
      for (std::string* text : {&row.expected, &row.actual, &row.reason, &row.message}) {
        mask_.Mask(text);
        if (!inner_->Escapes()) MakeText(text);
      }
      if (inner_->Escapes()) continue;
      for (std::string* text : {&row.policy, &row.rule, &row.resource, &row.place.file})
        MakeLine(text);
    }
    if (!inner_->Escapes()) {
      MakeLine(&out.file);
      MakeLine(&out.name);
    }
    out.diagnostics = Guarded(suite.diagnostics);
    inner_->Add(out);
  }
  void Finish(const TestSummary& summary, const std::vector<Diagnostic>& general) override {
    inner_->Finish(summary, Guarded(general));
  }
  bool Escapes() const override { return inner_->Escapes(); }

 private:
  std::vector<Diagnostic> Guarded(const std::vector<Diagnostic>& list) const {
    std::vector<Diagnostic> out;
    out.reserve(list.size());
    for (const Diagnostic& diagnostic : list) {
      out.push_back(Masked(diagnostic, mask_));
      base::Error& error = out.back().error;
      ShowUrls({&error.span.file, &error.message, &error.hint});
      if (!inner_->Escapes()) out.back() = Printable(std::move(out.back()));
    }
    return out;
  }

  std::unique_ptr<TestWriter> inner_;
  const input::SecretMask& mask_;
};

}  // namespace

Diagnostic Masked(Diagnostic diagnostic, const input::SecretMask& mask) {
  mask.Mask(&diagnostic.error.message);
  mask.Mask(&diagnostic.error.hint);
  return diagnostic;
}

Diagnostic Printable(Diagnostic diagnostic) {
  ShowUrls({&diagnostic.error.span.file, &diagnostic.error.message, &diagnostic.error.hint});
  MakeText(&diagnostic.error.message);
  MakeText(&diagnostic.error.hint);
  MakeLine(&diagnostic.error.path);
  MakeLine(&diagnostic.error.span.file);
  return diagnostic;
}

std::unique_ptr<Writer> MakeGuardedWriter(std::unique_ptr<Writer> inner,
                                          const input::SecretMask& mask) {
  return std::make_unique<GuardedWriter>(std::move(inner), mask);
}

std::unique_ptr<TestWriter> MakeGuardedTestWriter(std::unique_ptr<TestWriter> inner,
                                                  const input::SecretMask& mask) {
  return std::make_unique<GuardedTestWriter>(std::move(inner), mask);
}

}  // namespace portcullis::report
