#include "policy/kyverno/classic/attestors.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "doc/edit.h"
#include "policy/common/field_errors.h"
#include "policy/common/verdict.h"
#include "policy/kyverno/common/objects.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::Value;
using provider::ImageCheck;
using VisitAttestor = absl::FunctionRef<void(const Value&)>;
using CheckAttestor = absl::FunctionRef<ImageCheck(const Value&)>;

constexpr std::string_view kPemBegin = "-----BEGIN ";
constexpr std::size_t kDeepestAttestor = 16;

// A map of those members of `from` that are set, under other names.
using Renamed = std::initializer_list<std::pair<std::string_view, std::string_view>>;
void Rename(const Value& from, Renamed names, doc::MapBuilder& to) {
  for (const auto& [old_name, new_name] : names) {
    if (const Value* member = doc::Member(from, old_name)) to.Set(new_name, *member);
  }
}

// Several keys in one text are an entry each.
std::vector<Value> ExpandKeys(std::span<const Value> entries, base::Arena& arena) {
  std::vector<Value> out;
  for (const Value& entry : entries) {
    const std::string_view text = MapAt(entry, "keys").StringAt("publicKeys");
    std::size_t at = text.find(kPemBegin);
    if (at == std::string_view::npos || text.find(kPemBegin, at + 1) == std::string_view::npos) {
      out.push_back(entry);
      continue;
    }
    while (at != std::string_view::npos) {
      const std::size_t next = text.find(kPemBegin, at + 1);
      const Value key = Value::String(text.substr(at, next - at));
      out.push_back(doc::WithEntry(arena, entry, "keys",
                                   doc::WithEntry(arena, MapAt(entry, "keys"), "publicKeys", key)));
      at = next;
    }
  }
  return out;
}

// Both an entry and its keys default to sha256, so that value must not replace another.
void SetHash(std::string_view algorithm, doc::MapBuilder& to) {
  if (!algorithm.empty() && algorithm != "sha256")
    to.Set("hashAlgorithm", Value::String(algorithm));
}

Value KeyOf(const Value& keys, std::string_view algorithm, base::Arena& arena) {
  doc::MapBuilder key;
  Rename(keys, {{"signatureAlgorithm", "hashAlgorithm"}}, key);
  SetHash(algorithm, key);
  // As in Kyverno, the first of publicKeys, secret and kms counts.
  std::string_view text = keys.StringAt("publicKeys");
  const Value secret = MapAt(keys, "secret");
  if (const std::string_view name = secret.StringAt("name"); text.empty() && !name.empty())
    text = arena.Join({"k8s://", secret.StringAt("namespace"), "/", name});
  if (text.empty()) text = keys.StringAt("kms");
  // What is no key is the address of one.
  const bool is_key = text.find(kPemBegin) != std::string_view::npos;
  if (!text.empty()) key.Set(is_key ? "data" : "kms", Value::String(text));
  return key.Build(arena);
}

Value KeylessOf(const Value& keyless, base::Arena& arena) {
  doc::MapBuilder identity;
  Rename(keyless,
         {{"issuer", "issuer"},
          {"subject", "subject"},
          {"issuerRegExp", "issuerRegExp"},
          {"subjectRegExp", "subjectRegExp"}},
         identity);
  const Value identities[] = {identity.Build(arena)};
  doc::MapBuilder out;
  out.Set("identities", doc::MakeList(arena, identities));
  Rename(keyless, {{"roots", "roots"}, {"additionalExtensions", "additionalExtensions"}}, out);
  return out.Build(arena);
}

Value TextAsValue(const Value& text, base::Arena& arena) {
  const doc::MapEntry entry[] = {{Value::String("value"), text}};
  return doc::MakeMap(arena, entry);
}

Value CertificateOf(const Value& certificates, std::string_view algorithm, base::Arena& arena) {
  doc::MapBuilder out;
  SetHash(algorithm, out);
  for (const std::string_view name : {"cert", "certChain"}) {
    if (const Value* text = doc::Member(certificates, name)) {
      out.Set(name, TextAsValue(*text, arena));
    }
  }
  return out.Build(arena);
}

// One entry as policies of policies.kyverno.io write an attestor, and the member that says who it
// is.
struct Attestor {
  Value document;
  std::string_view member;  // ".keys"
};

Attestor ReadAttestor(const Value& entry, const AttestorDefaults& defaults, std::string_view name,
                      base::Arena& arena) {
  Attestor out;
  doc::MapBuilder cosign;
  Value who;
  if (doc::Member(entry, "keys") != nullptr) {
    out.member = ".keys";
    who = MapAt(entry, "keys");
    cosign.Set("key", KeyOf(who, entry.StringAt("signatureAlgorithm"), arena));
  } else if (doc::Member(entry, "certificates") != nullptr) {
    out.member = ".certificates";
    who = MapAt(entry, "certificates");
    cosign.Set("certificate", CertificateOf(who, entry.StringAt("signatureAlgorithm"), arena));
  } else if (doc::Member(entry, "keyless") != nullptr) {
    out.member = ".keyless";
    who = MapAt(entry, "keyless");
    cosign.Set("keyless", KeylessOf(who, arena));
  }
  doc::MapBuilder attestor;
  attestor.Set("name", Value::String(name));
  attestor.Set("classic", defaults.format);
  if (defaults.notary) {
    const std::string_view certs =
        arena.Join({who.StringAt("cert"), "\n", who.StringAt("certChain")});
    const doc::MapEntry notary[] = {
        {Value::String("certs"), TextAsValue(Value::String(certs), arena)}};
    attestor.Set("notary", doc::MakeMap(arena, notary));
    out.document = attestor.Build(arena);
    return out;
  }
  doc::MapBuilder log;
  Rename(MapAt(who, "rekor"),
         {{"url", "url"}, {"pubkey", "rekorPubKey"}, {"ignoreTlog", "insecureIgnoreTlog"}}, log);
  Rename(MapAt(who, "ctlog"),
         {{"pubkey", "ctLogPubKey"},
          {"ignoreSCT", "insecureIgnoreSCT"},
          {"tsaCertChain", "tsaCertChain"}},
         log);
  if (log.size() != 0) cosign.Set("ctlog", log.Build(arena));
  std::string_view repository = entry.StringAt("repository");
  if (repository.empty()) repository = defaults.repository;
  if (!repository.empty()) {
    const doc::MapEntry source[] = {{Value::String("repository"), Value::String(repository)}};
    cosign.Set("source", doc::MakeMap(arena, source));
  }
  const Value annotations = MapAt(entry, "annotations");
  if (annotations.size() != 0) {
    cosign.Set("annotations", annotations);
  } else if (defaults.annotations.is_map()) {
    cosign.Set("annotations", defaults.annotations);
  }
  attestor.Set("cosign", cosign.Build(arena));
  out.document = attestor.Build(arena);
  return out;
}

void VisitSet(const Value& set, const std::string& path, const AttestorDefaults& defaults,
              std::size_t depth, VisitAttestor visit, base::Arena& arena);

// Visits the attestor that `entry` describes, or each attestor of the set that is nested in it.
void VisitEntry(const Value& entry, const std::string& place, const AttestorDefaults& defaults,
                std::size_t depth, VisitAttestor visit, base::Arena& arena) {
  if (const Value* nested = doc::Member(entry, "attestor")) {
    if (depth < kDeepestAttestor)
      VisitSet(*nested, place + ".attestor", defaults, depth + 1, visit, arena);
  } else if (!NamesNoSigner(entry)) {
    visit(ReadAttestor(entry, defaults, arena.CopyString(place), arena).document);
  }
}

void VisitSet(const Value& set, const std::string& path, const AttestorDefaults& defaults,
              std::size_t depth, VisitAttestor visit, base::Arena& arena) {
  const std::vector<Value> entries = ExpandKeys(doc::Items(set, "entries"), arena);
  for (std::size_t i = 0; i < entries.size(); ++i)
    VisitEntry(entries[i], Index(path + ".entries", i), defaults, depth, visit, arena);
}

AttestorAnswer CheckSet(const Value& set, const std::string& path, const AttestorDefaults& defaults,
                        std::size_t depth, CheckAttestor check, const LastScanOf* last_scan,
                        base::Arena& arena) {
  const std::vector<Value> entries = ExpandKeys(doc::Items(set, "entries"), arena);
  const Value* count = doc::Member(set, "count");
  AttestorAnswer out;
  out.required = count != nullptr && count->is_int() && count->as_int() > 0
                     ? static_cast<std::size_t>(count->as_int())
                     : entries.size();
  TextList problems{base::ArenaAllocator<std::string_view>(arena)};
  std::size_t unknown = 0;
  const auto is_outdated = [&](const Value& entry, const std::string& place) {
    if (last_scan == nullptr || out.required != 1 || entries.size() == 1) return false;
    std::int64_t last = 0;
    const auto ask = [&](const Value& attestor) { last = std::max(last, (*last_scan)(attestor)); };
    VisitEntry(entry, place, defaults, depth, ask, arena);
    // The other attestors are asked only if this one has signed a scan.
    const std::int64_t own = last;
    if (own != 0) VisitSet(set, path, defaults, depth, ask, arena);
    return own < last;
  };
  for (std::size_t i = 0; i < entries.size() && out.verified < out.required; ++i) {
    const std::string place = Index(path + ".entries", i);
    ImageCheck::State state = ImageCheck::State::kError;
    if (is_outdated(entries[i], place)) {
      state = ImageCheck::State::kRefused;
      problems.push_back(arena.Join(
          {place, ": another attestor has signed a later scan, which must meet the conditions"}));
    } else if (const Value* nested = doc::Member(entries[i], "attestor")) {
      AttestorAnswer inner{state, "attestors are nested too deeply"};
      if (depth < kDeepestAttestor) {
        inner =
            CheckSet(*nested, place + ".attestor", defaults, depth + 1, check, last_scan, arena);
      }
      state = inner.state;
      problems.push_back(inner.text);
    } else if (NamesNoSigner(entries[i])) {
      // This is not an error, because under Ignore that would also admit what nobody has signed.
      state = ImageCheck::State::kRefused;
      problems.push_back(arena.Join({place, ".keyless: the subject is empty: ", kNameTheSigner}));
    } else {
      const Attestor attestor = ReadAttestor(entries[i], defaults, arena.CopyString(place), arena);
      const ImageCheck answer = check(attestor.document);
      state = answer.state;
      problems.push_back(arena.Join({place, attestor.member, ": ", answer.text}));
    }
    if (state == ImageCheck::State::kVerified) {
      problems.pop_back();
      ++out.verified;
    }
    if (state == ImageCheck::State::kError) ++unknown;
  }
  // A set without entries verifies nothing, which is not the same as being content.
  if (out.required != 0 && out.verified >= out.required) return out;
  // Entries without an answer matter only if they could make up the count.
  const bool known = unknown == 0 || out.verified + unknown < out.required;
  out.state = known ? ImageCheck::State::kRefused : ImageCheck::State::kError;
  out.text = problems.empty() ? arena.Join({path, ": too few entries are verified"})
                              : arena.JoinAll(problems, defaults.separator);
  return out;
}

AttestorAnswer CheckSets(std::span<const Value> sets, std::string_view path,
                         const AttestorDefaults& defaults, CheckAttestor check,
                         const LastScanOf* last_scan, base::Arena& arena) {
  AttestorAnswer out;
  for (std::size_t i = 0; i < sets.size(); ++i) {
    const AttestorAnswer answer =
        CheckSet(sets[i], Index(path, i), defaults, 0, check, last_scan, arena);
    if (answer.state == ImageCheck::State::kRefused) return answer;
    if (out.state == ImageCheck::State::kVerified) out = answer;
  }
  return out;
}

}  // namespace

bool NamesNoSigner(const Value& entry) {
  const Value* keyless = doc::Member(entry, "keyless");
  return keyless != nullptr && doc::Member(entry, "keys") == nullptr &&
         doc::Member(entry, "certificates") == nullptr && keyless->StringAt("subject").empty() &&
         keyless->StringAt("subjectRegExp").empty();
}

void VisitAttestors(std::span<const Value> sets, const AttestorDefaults& defaults,
                    VisitAttestor visit, base::Arena& arena) {
  for (const Value& set : sets) VisitSet(set, {}, defaults, 0, visit, arena);
}

AttestorAnswer CheckAttestors(std::span<const Value> sets, std::string_view path,
                              const AttestorDefaults& defaults, CheckAttestor check,
                              base::Arena& arena) {
  return CheckSets(sets, path, defaults, check, nullptr, arena);
}

AttestorAnswer CheckAttestorsOfScans(std::span<const Value> sets, std::string_view path,
                                     const AttestorDefaults& defaults, CheckAttestor check,
                                     LastScanOf last_scan, base::Arena& arena) {
  return CheckSets(sets, path, defaults, check, &last_scan, arena);
}

}  // namespace portcullis::policy::kyverno::classic
