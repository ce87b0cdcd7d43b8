// Computes the identities (lookup keys) under which formats 2 and 3 of a baseline, the committed
// file of accepted problems, recorded errors, warnings and inputs that could not be checked. Each
// problem gets several candidates, because Portcullis versions hashed its content differently.

#include <initializer_list>
#include <string_view>
#include <utility>

#include "base/join.h"
#include "baseline/digests.h"
#include "baseline/legacy/old_formats.h"
#include "doc/edit.h"
#include "project/files/file_kind.h"

namespace portcullis::baseline {
namespace {

using doc::Value;

Value WithoutImagesAndReplicas(const Value& value, base::Arena& arena) {
  if (value.is_list()) {
    doc::ListBuilder items;
    for (const Value& item : value.as_list()) items.Add(WithoutImagesAndReplicas(item, arena));
    return items.Build(arena);
  }
  if (!value.is_map()) return value;
  doc::MapBuilder members;
  for (const auto& [key, member] : value.as_map()) {
    const bool is_routine = (key.as_string() == "image" && member.is_string()) ||
                            (key.as_string() == "replicas" && member.is_number());
    if (!is_routine) members.Set(key.as_string(), WithoutImagesAndReplicas(member, arena));
  }
  return members.Build(arena);
}

// Returns the digest that format 2 stored for an unchecked object. It ignores `metadata`, images
// and numbers of replicas.
std::string Version2ValuesDigest(const Value& object) {
  base::Arena arena;
  return ObjectDigest(
      WithoutImagesAndReplicas(doc::WithoutEntry(arena, object, "metadata"), arena));
}

bool IsImageKeyInVersion3(std::string_view key) { return key == "image" || key == "images"; }

// The digest rules of the first Portcullis release with format 3. It accepted any text as an image
// tag. It also left out an unparsable text that merely mentioned a Secret.
constexpr DigestRules kFirstVersion3Rules = {
    .is_routine =
        [](std::string_view name, const Value& value) {
          const bool is_tag = value.is_string() && value.as_string() != "latest";
          return IsTagOrReplicas(name, is_tag ? Value::String("tag") : value);
        },
    .string_text =
        [](std::string_view key, std::string_view text) {
          const bool has_version = IsImageKeyInVersion3(key) && !text.ends_with(":latest");
          return std::string(has_version ? RepositoryOfImage(text) : text);
        },
    .unparsed_text =
        [](std::string_view text) {
          return std::string(project::Mentions(text, "kind: Secret") ? "Secret" : text);
        }};

// The digest rules of the later Portcullis releases with format 3.
constexpr DigestRules kLaterVersion3Rules = {
    .is_routine = IsTagOrReplicas,
    .string_text =
        [](std::string_view key, std::string_view text) {
          return IsImageKeyInVersion3(key) ? WithoutImageVersion(text) : std::string(text);
        },
    .unparsed_text = [](std::string_view text) { return kDigestRules.unparsed_text(text); }};

// Returns one copy of `id` for each digest. The oldest entries of format 2 have no digest, so
// callers end the list for that format with an empty digest.
std::vector<Identity> WithEachDigest(const Identity& id,
                                     std::initializer_list<std::string> digests) {
  std::vector<Identity> identities;
  for (const std::string& digest : digests) identities.emplace_back(id).digest = digest;
  return identities;
}

OldIdentities CandidatesFor(project::UncheckedInput unchecked, const InputFiles& files) {
  project::UncheckedReason& reason = unchecked.reason;
  const project::OldRecord& old = reason.old;
  if (reason.error) {
    if (old.source.empty()) return {};  // no old baseline could accept this error
    reason.error->span.file = old.source;
    return OldIdentitiesOfError(*reason.error, nullptr, files);
  }
  if (!old.source.empty()) {
    unchecked.file = old.source;
    unchecked.object.clear();
    reason.code = old.code;
  }
  if (old.possible) reason.possible = old.possible;
  const Identity id = IdentityOfUnchecked(unchecked, files, kLaterVersion3Rules);
  const Value& object = unchecked.unread;
  if (!object.is_map()) {
    const std::string second =
        StoredDigest(DigestOfUnread(reason.gap, reason.unread, kLaterVersion3Rules) +
                     (reason.verbatim.empty() ? "" : TextsDigest(reason.verbatim)));
    const std::string first =
        DigestOfUnread(reason.gap, old.unread.value_or(reason.unread), kFirstVersion3Rules);
    return {WithEachDigest(id, {id.digest, second, first}), WithEachDigest(id, {""})};
  }
  if (reason.gap == project::Gap::kSchema)
    return {{id}, WithEachDigest(id, {FieldsDigest(object), ""})};
  base::Arena arena;
  const std::string first =
      UnreadDigest(doc::WithoutEntry(arena, object, "metadata"), kFirstVersion3Rules);
  return {WithEachDigest(id, {id.digest, first}),
          WithEachDigest(id, {Version2ValuesDigest(object), FieldsDigest(object), ""})};
}

}  // namespace

OldIdentities OldIdentitiesOfUnchecked(project::UncheckedInput unchecked, const InputFiles& files) {
  const bool shares_entry = unchecked.reason.old.shares_entry;
  OldIdentities out = CandidatesFor(std::move(unchecked), files);
  out.shares_entry = shares_entry;
  return out;
}

OldIdentities OldIdentitiesOfError(const base::Error& error, const input::Document* object,
                                   const InputFiles& files) {
  const Identity id = IdentityOfError(error, object, files);
  if (object != nullptr) return {{id}, WithEachDigest(id, {ObjectDigest(object->root), ""})};
  const std::vector<std::string> texts = TextsOf(files.WithoutSecrets(id.source));
  const std::string all = base::Join(TextsOf(files.All(id.source)), "\n---\n");
  return {WithEachDigest(id, {id.digest, StoredDigest(TextsDigest(texts)),
                              TextsDigest(texts, kFirstVersion3Rules)}),
          WithEachDigest(id, {ObjectDigest(Value::String(all)), ""})};
}

OldIdentities OldIdentitiesOfWarning(const Identity& warning) {
  return {{warning}, WithEachDigest(warning, {warning.digest, ""})};
}

}  // namespace portcullis::baseline
