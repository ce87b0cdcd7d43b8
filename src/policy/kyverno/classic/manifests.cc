// `validate.manifests` (docs/spec/kyverno-classic.md 6.11): the annotations of an object hold the
// manifest of which it was made, and signatures of it. The object must be that manifest, but for
// what an API server adds.

#include <algorithm>
#include <string>
#include <vector>

#include "apiserver/defaulting/defaulting.h"
#include "base/text.h"
#include "doc/edit.h"
#include "doc/metadata.h"
#include "go/encoding.h"
#include "policy/kyverno/classic/attestors.h"
#include "policy/kyverno/classic/manifest_signatures.h"
#include "policy/kyverno/classic/validate.h"
#include "yaml/yaml.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using provider::ImageCheck;

constexpr std::string_view kDomain = "cosign.sigstore.dev";
constexpr std::string_view kGzip = "\x1f\x8b";
// Written by kubectl and by controllers after a manifest was signed.
constexpr std::string_view kBookkeepingAnnotations[] = {
    "kubectl.kubernetes.io/last-applied-configuration", "deployment.kubernetes.io/revision",
    "deprecated.daemonset.template.generation"};
// Kyverno ignores these by default, whatever their value.
constexpr std::string_view kUnsignedFields[] = {"metadata.labels.app.kubernetes.io/instance",
                                                "spec.dnsPolicy",
                                                "spec.restartPolicy",
                                                "spec.schedulerName",
                                                "spec.terminationGracePeriodSeconds",
                                                "spec.containers.*.imagePullPolicy",
                                                "spec.containers.*.terminationMessagePath",
                                                "spec.containers.*.terminationMessagePolicy",
                                                "spec.template.spec.terminationGracePeriodSeconds"};

// The files of a tar archive, joined as documents of one YAML text.
std::string FilesOf(std::string_view archive) {
  constexpr std::size_t kBlock = 512;
  constexpr std::size_t kSizeAt = 124;
  constexpr std::size_t kSizeDigits = 11;
  std::string out;
  while (archive.size() >= kBlock && archive.front() != '\0') {
    std::size_t size = 0;
    for (const char digit : archive.substr(kSizeAt, kSizeDigits)) {
      if (digit >= '0' && digit <= '7') size = size * 8 + static_cast<std::size_t>(digit - '0');
    }
    archive.remove_prefix(kBlock);
    size = std::min(size, archive.size());
    out.append("---\n").append(archive.substr(0, size)).append("\n");
    archive.remove_prefix(std::min((size + kBlock - 1) / kBlock * kBlock, archive.size()));
  }
  return out;
}

// Members that say how an object lives and not what it is.
Value WithoutLife(const Value& object, const std::string& domain, base::Arena& arena) {
  const Value out = doc::WithoutEntry(arena, object, "status");
  const Value* metadata = doc::Member(object, "metadata");
  if (metadata == nullptr || !metadata->is_map()) return out;
  doc::MapBuilder kept(*metadata);
  for (const char* name : {"namespace", "uid", "resourceVersion", "generation", "selfLink",
                           "creationTimestamp", "managedFields", "finalizers"}) {
    kept.Remove(name);
  }
  if (const Value* annotations = metadata->Find("annotations");
      annotations != nullptr && annotations->is_map()) {
    doc::MapBuilder texts;
    for (const doc::MapEntry& entry : annotations->as_map()) {
      const std::string_view key = entry.key.as_string();
      const bool about_signature = key.starts_with(domain + "/");
      if (about_signature || std::ranges::count(kBookkeepingAnnotations, key) != 0) continue;
      texts.Set(entry.key, entry.value);
    }
    kept.Remove("annotations");
    if (texts.size() != 0) kept.Set("annotations", texts.Build(arena));
  }
  return doc::WithEntry(arena, out, "metadata", kept.Build(arena));
}

// Finds members in which an object is not what was signed.
class Comparison {
 public:
  // Adds the path of every difference to `out`. `completed`: the manifest with the defaults of an
  // API server; `filled`: also with what it chooses itself, whose values are not compared.
  static void Run(const Value& object, const Value& manifest, const Value* completed,
                  const Value* filled, const std::string& path, std::vector<std::string>& out) {
    if (doc::DataEqual(object, manifest) ||
        (completed != nullptr && doc::DataEqual(object, *completed))) {
      return;
    }
    if (object.is_map() && manifest.is_map()) {
      for (const doc::MapEntry& entry : manifest.as_map()) {
        const std::string_view key = entry.key.as_string();
        if (object.Find(key) == nullptr) out.push_back(Below(path, key));
      }
      for (const doc::MapEntry& entry : object.as_map()) {
        const std::string_view key = entry.key.as_string();
        const Value* written = manifest.Find(key);
        const Value* added = MemberOf(completed, key);
        const Value* chosen = MemberOf(filled, key);
        if (written != nullptr) {
          Run(entry.value, *written, added, chosen, Below(path, key), out);
        } else if (added != nullptr ? !doc::DataEqual(entry.value, *added) : chosen == nullptr) {
          out.push_back(Below(path, key));
        }
      }
      return;
    }
    if (object.is_list() && manifest.is_list() && object.size() == manifest.size()) {
      for (std::size_t i = 0; i < object.size(); ++i) {
        Run(object.as_list()[i], manifest.as_list()[i], ItemOf(completed, object.size(), i),
            ItemOf(filled, object.size(), i), Below(path, std::to_string(i)), out);
      }
      return;
    }
    out.push_back(path);
  }

 private:
  static std::string Below(const std::string& path, std::string_view name) {
    return path.empty() ? std::string(name) : path + "." + std::string(name);
  }
  static const Value* MemberOf(const Value* value, std::string_view name) {
    return value == nullptr || !value->is_map() ? nullptr : value->Find(name);
  }
  static const Value* ItemOf(const Value* value, std::size_t size, std::size_t at) {
    return value == nullptr || !value->is_list() || value->size() != size ? nullptr
                                                                          : &value->as_list()[at];
  }
};

class ManifestCheck final : public Check {
 public:
  ManifestCheck(const Value& manifests, CompileContext& compile)
      : settings_(variables::Template::Compile(manifests, {.path = "/validate/manifests"},
                                               compile.arena)),
        domain_(manifests.StringAt("annotationDomain", kDomain)) {
    for (const Value& ignored : doc::Items(manifests, "ignoreFields")) {
      Ignored& added = ignored_.emplace_back();
      for (const Value& field : doc::Items(ignored, "fields")) {
        if (field.is_string()) added.fields.emplace_back(field.as_string());
      }
      for (const Value& object : doc::Items(ignored, "objects")) added.objects.push_back(object);
    }
  }

  std::optional<RuleResult> Evaluate(RuleRun& run, const Value& subject) const override {
    if (subject.is_null()) return std::nullopt;
    if (run.request.request.dry_run) {
      return RuleResult::Of(Outcome::kPass, "allowed because of DryRun request");
    }
    const variables::Rendered settings = settings_.RenderToApply(run.context, run.arena());
    if (!settings.ok()) {
      return RuleResult::Error(run.Join({"variable substitution failed: ", settings.error}));
    }
    const SignedManifest signed_manifest = ReadSignedManifest(subject, domain_);
    std::vector<std::string> signers;
    AttestorDefaults defaults;
    defaults.separator = ",";
    const AttestorAnswer answer = CheckAttestors(
        doc::Items(settings.value, "attestors"), ".attestors", defaults,
        [&](const Value& attestor) {
          ImageCheck signer = VerifyManifestSigner(signed_manifest, attestor, run.policy.info.ns,
                                                   run.request.providers, run.arena());
          if (signer.state != ImageCheck::State::kVerified) return signer;
          signers.push_back(signer.text);
          return CompareWithManifest(signed_manifest, subject, run);
        },
        run.arena());
    if (answer.state == ImageCheck::State::kError) {
      return RuleResult::Error(
          run.Join({"error occurred during manifest verification: ", answer.text}));
    }
    const bool good = answer.state == ImageCheck::State::kVerified;
    std::string text = good ? "verified manifest signatures; manifest verification succeeded"
                            : "manifest verification failed";
    text += "; verifiedCount " + std::to_string(answer.verified) + "; requiredCount " +
            std::to_string(answer.required) + "; message ";
    if (!good) text += answer.text;
    for (std::size_t i = 0; good && i < answer.verified; ++i) {
      text += i == 0 ? "singed by a valid signer: " : ",singed by a valid signer: ";
      text += signers[signers.size() - answer.verified + i];
    }
    RuleResult out =
        RuleResult::Of(good ? Outcome::kPass : Outcome::kFail, run.arena().CopyString(text));
    if (!good) out.rule_path = "validate.manifests";
    return out;
  }

 private:
  struct Ignored {
    std::vector<std::string> fields;  // "spec.replicas", also what is below
    std::vector<Value> objects;       // {kind, name ...}; none: all
  };

  ImageCheck CompareWithManifest(const SignedManifest& manifest, const Value& object,
                                 RuleRun& run) const {
    base::Arena& arena = run.arena();
    std::string text = manifest.message;
    if (text.starts_with(kGzip)) {
      const auto archive = go::GzipDecompress(text, kLongestManifest);
      if (!archive.ok()) return {ImageCheck::State::kError, archive.error().message};
      text = FilesOf(*archive);
    }
    yaml::Splitter documents(arena.CopyString(text));
    yaml::Chunk chunk;
    for (auto more = documents.Next(&chunk); more.ok() && *more; more = documents.Next(&chunk)) {
      const auto written = yaml::Parse(chunk.text, arena);
      if (!written.ok() || !IsOf(*written, object)) continue;
      const std::vector<std::string> found = Differences(object, *written, run);
      if (found.empty()) return {ImageCheck::State::kVerified, {}};
      std::string paths;
      for (const std::string& path : found) paths += (paths.empty() ? "" : ", ") + path;
      return {ImageCheck::State::kRefused, "failed to verify signature. diff found; " + paths};
    }
    return {ImageCheck::State::kRefused, "failed to verify signature."};
  }

  static bool IsOf(const Value& manifest, const Value& object) {
    const auto name = [](const Value& value) {
      const Value* metadata = doc::Member(value, "metadata");
      return metadata == nullptr ? std::string_view() : metadata->StringAt("name");
    };
    return manifest.is_map() && manifest.StringAt("kind") == object.StringAt("kind") &&
           manifest.StringAt("apiVersion") == object.StringAt("apiVersion") &&
           name(manifest) == name(object);
  }

  std::vector<std::string> Differences(const Value& object, const Value& written,
                                       RuleRun& run) const {
    base::Arena& arena = run.arena();
    const Value manifest = WithoutLife(written, domain_, arena);
    Value completed = manifest;
    Value filled = manifest;
    if (run.request.types != nullptr) {
      const Value whole = apiserver::Default(written, *run.request.types, arena);
      completed = WithoutLife(whole, domain_, arena);
      apiserver::ServerFacts facts;
      facts.cluster_ip = "10.0.0.10";
      facts.node_port = 30000;
      filled = WithoutLife(apiserver::ServerFill(whole, *run.request.types, arena, facts), domain_,
                           arena);
    }
    std::vector<std::string> out;
    Comparison::Run(WithoutLife(object, domain_, arena), manifest, &completed, &filled, {}, out);
    std::erase_if(out, [&](const std::string& path) { return IsIgnored(path, object); });
    return out;
  }

  bool IsIgnored(const std::string& path, const Value& object) const {
    const auto covers = [&path](std::string_view field) {
      return base::WildcardMatch(field, path) ||
             base::WildcardMatch(std::string(field) + ".*", path);
    };
    if (std::ranges::any_of(kUnsignedFields, covers)) return true;
    const auto is_about = [&](const Value& named) {
      const std::string_view kind = named.StringAt("kind");
      const std::string_view name = named.StringAt("name");
      return (kind.empty() || kind == "*" || kind == object.StringAt("kind")) &&
             (name.empty() || name == "*" || name == MetadataText(object, "name"));
    };
    return std::any_of(ignored_.begin(), ignored_.end(), [&](const Ignored& ignored) {
      const bool selected = ignored.objects.empty() ||
                            std::any_of(ignored.objects.begin(), ignored.objects.end(), is_about);
      return selected && std::ranges::any_of(ignored.fields, covers);
    });
  }

  variables::Template settings_;
  std::string domain_;
  std::vector<Ignored> ignored_;
};

}  // namespace

std::unique_ptr<const Check> CompileManifests(const Value& manifests, CompileContext& compile) {
  return std::make_unique<ManifestCheck>(manifests, compile);
}

}  // namespace portcullis::policy::kyverno::classic
