// Verifies that Rekor, Sigstore's transparency log, contains an entry, using signed entry
// timestamps, Merkle proofs and checkpoints.

#include <algorithm>

#include "go/encoding.h"
#include "signature/decode.h"
#include "signature/rekor.h"

namespace portcullis::signature {
namespace {

std::string_view TakeUntil(std::string_view& text, char separator) {
  const std::string_view head = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(head.size() + 1, text.size()));
  return head;
}

// Returns true if the Merkle proof shows that `body` is in the tree (RFC 9162, section 2.1.3.2).
bool ProvesInclusion(const InclusionProof& proof, const std::string& body) {
  if (proof.index >= proof.tree_size) return false;
  std::int64_t node = proof.index;
  std::int64_t last = proof.tree_size - 1;
  std::string hash = Digest('\0' + body);
  for (const std::string& sibling : proof.hashes) {
    if (last == 0 || sibling.size() != hash.size()) return false;
    // The last node of a level moves up unchanged until it has a sibling.
    while (node == last && node % 2 == 0) node = last = node / 2;
    hash = Digest('\1' + (node % 2 == 1 ? sibling + hash : hash + sibling));
    node /= 2;
    last /= 2;
  }
  return last == 0 && hash == proof.root_hash;
}

// Checks that the proof's checkpoint matches the proof and is signed by the log. A checkpoint is a
// signed note (c2sp.org/tlog-checkpoint). Witnesses' signatures are ignored.
base::Result<void> VerifyCheckpoint(const InclusionProof& proof, const Log& log,
                                    std::string_view key_id) {
  constexpr std::size_t kHintSize = 4;
  constexpr int kMostNoteSignatures = 100;
  const std::string_view note = proof.checkpoint;
  const std::size_t gap = note.rfind("\n\n");
  if (gap == std::string_view::npos || !note.ends_with('\n')) {
    return Invalid("the checkpoint is missing or malformed");
  }
  const std::string_view text = note.substr(0, gap + 1);
  std::string_view lines = text;
  const std::string_view origin = TakeUntil(lines, '\n');
  if (origin.empty() || TakeUntil(lines, '\n') != std::to_string(proof.tree_size) ||
      FromBase64(TakeUntil(lines, '\n')) != proof.root_hash) {
    return Invalid("the checkpoint does not match the inclusion proof");
  }
  // The log's name ends at the first space, because Rekor 1 appends " - " and the tree ID to it.
  const std::string_view name = origin.substr(0, origin.find(' '));
  lines = note.substr(gap + 2);
  for (int i = 0; i < kMostNoteSignatures && !lines.empty(); ++i) {
    std::string_view line = TakeUntil(lines, '\n');
    if (TakeUntil(line, ' ') != "\u2014") return Invalid("malformed checkpoint signature");
    if (TakeUntil(line, ' ') != name) continue;
    const std::string signature = FromBase64(line);
    if (signature.size() > kHintSize &&
        signature.substr(0, kHintSize) == key_id.substr(0, kHintSize) &&
        log.Signed(text, signature.substr(kHintSize))) {
      return {};
    }
  }
  return Invalid("the checkpoint is not signed by the log");
}

}  // namespace

bool IsFromLog(const LogEntry& entry, const Log& log) {
  if (entry.log_id.empty()) return false;
  if (entry.log_id == log.id || entry.log_id == log.checkpoint_id) return true;
  // The ID of an Ed25519 log is a hash of its name and key. A PEM key in a policy has no name, so
  // take the name from the entry's checkpoint.
  unsigned char key[32];
  std::size_t size = sizeof key;
  if (!entry.proof || EVP_PKEY_get_base_id(log.key.get()) != EVP_PKEY_ED25519 ||
      EVP_PKEY_get_raw_public_key(log.key.get(), key, &size) != 1) {
    return false;
  }
  std::string_view note = entry.proof->checkpoint;
  return entry.log_id ==
         Digest(std::string(TakeUntil(note, '\n')).append("\n\1").append(View(key, size)));
}

base::Result<void> VerifyLogged(const LogEntry& entry, const Log& log) {
  if (!entry.promise.empty() || !entry.proof) {
    const std::string receipt = R"({"body":")" + go::Base64Encode(entry.body) +
                                R"(","integratedTime":)" + std::to_string(entry.time) +
                                R"(,"logID":")" + ToHex(entry.log_id) + R"(","logIndex":)" +
                                std::to_string(entry.index) + "}";
    if (!log.Signed(receipt, entry.promise)) return Invalid("invalid signed entry timestamp");
  }
  if (!entry.proof) return {};
  // An entry without a time comes from Rekor 2. That has one tree per log, so the two indexes must
  // be equal.
  if (entry.time == 0 && entry.index != entry.proof->index) {
    return Invalid("logIndex does not match the inclusion proof");
  }
  if (!ProvesInclusion(*entry.proof, entry.body)) return Invalid("invalid inclusion proof");
  return VerifyCheckpoint(*entry.proof, log,
                          log.checkpoint_id.empty() ? entry.log_id : log.checkpoint_id);
}

}  // namespace portcullis::signature
