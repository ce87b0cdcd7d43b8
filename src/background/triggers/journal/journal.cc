#include "background/triggers/journal/journal.h"

#include <algorithm>
#include <utility>

#include "background/cluster/objects.h"
#include "background/switches.h"
#include "background/triggers/journal/unseen_writes.h"
#include "go/encoding.h"
#include "json/json.h"

namespace portcullis::background {

using doc::Value;

namespace {

// Returns true if the API server has rejected a write as too large. The status 422 alone does not
// show that, because admission policies deny with it too.
bool IsTooLarge(const kube::ApiAnswer& answer) {
  const auto is_size = [](const Value& cause) {
    return cause.StringAt("reason") == "FieldValueTooLong";
  };
  return answer.status == 413 ||
         std::ranges::any_of(doc::Items(MapAt(answer.object, "details"), "causes"), is_size);
}

}  // namespace

std::size_t ShardOf(std::span<const std::size_t> shards, std::string_view digest, bool is_tenant) {
  return is_tenant ? shards.back()
                   : shards[static_cast<unsigned char>(digest.front()) % (shards.size() - 1)];
}

std::string JournalName(const RuntimeOptions& options, std::size_t shard) {
  return options.name + "-journal-" + std::to_string(shard);
}

std::string JournalPath(const RuntimeOptions& options, std::size_t shard) {
  return kube::CollectionPath("", "v1", "secrets", options.ns) + "/" + JournalName(options, shard);
}

std::size_t DataBytesOf(const Value& secret) {
  std::size_t bytes = 0;
  const Value data = MapAt(secret, "data");
  for (const auto& [key, value] : data.as_map()) {
    if (value.is_string()) bytes += go::Base64DecodedSize(value.as_string().size());
  }
  return bytes;
}

std::string PackEntry(std::string_view text) { return go::Base64Encode(go::GzipCompress(text)); }

std::string UnpackEntry(std::string_view packed) {
  constexpr std::size_t kMaxEntry = std::size_t{16} << 20;
  base::Result<std::string> text = go::Base64Decode(packed);
  if (text.ok()) text = go::GzipDecompress(*text, kMaxEntry);
  return text.ok() ? *text : "";
}

base::Result<std::map<std::string, std::string>> ReadJournal(ClusterClient& client,
                                                             const RuntimeOptions& options,
                                                             std::size_t shard,
                                                             std::string_view prefix) {
  base::Arena arena;
  PC_ASSIGN(const Value secret, client.Get(JournalPath(options, shard), arena));
  std::map<std::string, std::string> out;
  for (const auto& [key, value] : MapAt(secret, "data").as_map()) {
    if (key.as_string().starts_with(prefix) && value.is_string())
      out.emplace(key.as_string(), UnpackEntry(value.as_string()));
  }
  return out;
}

JournalWriter::JournalWriter(Environment& env, OnWritten on_written)
    : env_(env),
      on_written_(std::move(on_written)),
      recovery_(env.loop(), [this] { ForgetComplaints(); }),
      pace_(env.loop(), [this] {
        for (std::size_t shard = 0; shard < shards_.size(); ++shard) Flush(shard);
      }) {}

void JournalWriter::ForgetComplaints() {
  for (std::size_t i = 0; i < shards_.size(); ++i) {
    if (std::exchange(shards_[i].has_complained, false))
      env_.complaints.Forget("write the Secret " + JournalName(env_, i));
  }
}

JournalWriter::~JournalWriter() {
  ForgetComplaints();
  for (const Shard& shard : shards_) env_.client.api().Cancel(shard.call);
}

void JournalWriter::Set(std::size_t shard, const std::string& key, std::string packed, Done done) {
  if (const auto unseen = env_.unseen_writes.lock()) unseen->Begin(shard, key, packed);
  std::deque<Batch>& next = shards_[shard].next;
  if (next.empty() || next.back().bytes + packed.size() > kMaxBatchBytes) next.emplace_back();
  next.back().bytes += packed.size();
  next.back().entries[key] = std::move(packed);
  next.back().waiting.push_back(std::move(done));
  Flush(shard);
}

void JournalWriter::SetLarge(std::size_t shard, std::map<std::string, std::string> entries,
                             Done done) {
  if (const auto unseen = env_.unseen_writes.lock()) {
    for (const auto& [key, packed] : entries) unseen->Begin(shard, key, packed);
  }
  std::deque<Batch>& next = shards_[shard].next;
  if (next.empty()) next.emplace_back();
  next.back().large = {std::move(entries), std::move(done)};
  Flush(shard);
}

void JournalWriter::FinishLarge(std::size_t shard, const LargeEntries& large, bool is_stored,
                                std::string_view version) {
  if (large.entries.empty()) return;
  if (const auto unseen = env_.unseen_writes.lock()) unseen->End(shard, large.entries, version);
  large.done(is_stored);
}

std::size_t JournalWriter::UnsentBytes(std::size_t shard) const {
  std::size_t bytes = 0;
  for (const Batch& batch : shards_[shard].next) bytes += batch.bytes;
  return bytes;
}

bool JournalWriter::IsWriting() const {
  return std::ranges::any_of(
      shards_, [](const Shard& shard) { return shard.call != 0 || !shard.next.empty(); });
}

void JournalWriter::Flush(std::size_t shard) {
  // The wait is cut into short steps, so that a shutdown ends it.
  constexpr std::uint64_t kStepMilliseconds = 20;
  Shard& own = shards_[shard];
  if (own.call != 0 || own.next.empty()) return;
  if (!env_.is_stopping && !own.pace.AllowsWrite(uv_now(env_.loop())))
    return pace_.StartWithin(kStepMilliseconds);
  own.sent = std::move(own.next.front());
  own.next.pop_front();
  Send(shard, /*creates=*/false);
}

void JournalWriter::Send(std::size_t shard, bool creates) {
  base::Arena arena;
  doc::MapBuilder data;
  for (const auto& [key, packed] : shards_[shard].sent.entries) {
    if (!creates || !packed.empty())
      data.Set(key, packed.empty() ? Value() : Value::String(packed));
  }
  for (const auto& [key, packed] : shards_[shard].sent.large.entries)
    data.Set(key, Value::String(packed));
  const std::string name = JournalName(env_, shard);
  const std::string path = kube::CollectionPath("", "v1", "secrets", env_.ns);
  const std::string now = std::to_string(env_.client.NowSeconds());
  // All replicas write to the shards with requests, and count each other by their stamps there.
  // Only the leader writes to the other shards, so those need no stamp.
  const Value stamp = std::ranges::count(kRequestShards, shard) != 0 ? Value::String(now) : Value();
  const Value metadata = MapWithoutUnset(
      arena,
      {{"name", name},
       {"labels",
        creates ? MapWithoutUnset(arena, {{"app.kubernetes.io/part-of", "portcullis"}}) : Value()},
       {"annotations",
        MapWithoutUnset(arena, {{kJournalMark, "written"}, {env_.stamp_name, stamp}})}});
  const auto finish = [this, shard, name](bool is_stored, const std::string& problem,
                                          std::string_view version = {}) {
    env_.complaints.Tell("write the Secret " + name, problem);
    // A failure is a lasting problem only while it recurs.
    shards_[shard].has_complained = !is_stored;
    if (!is_stored) recovery_.Start(60'000);
    const Batch sent = std::exchange(shards_[shard].sent, {});
    shards_[shard].call = 0;
    if (const auto unseen = env_.unseen_writes.lock()) unseen->End(shard, sent.entries, version);
    for (const Done& done : sent.waiting) done(is_stored);
    FinishLarge(shard, sent.large, is_stored, version);
    Flush(shard);
  };
  // Helm deletes the journal when the controllers are disabled, before their Pods stop. It would
  // refuse to enable them again if it found a Secret of ours in that place.
  const auto create_unless_helm_does = [this, shard, finish](const kube::ApiAnswer& lease) {
    if (!lease.ok() && !lease.is_refused()) return finish(false, lease.problem);
    if (lease.ok() && LabelsOf(lease.object).StringAt(kManagedByLabel) == "Helm")
      return finish(false, "it was deleted; `helm upgrade` creates it again");
    Send(shard, /*creates=*/true);
  };
  const auto on_answer = [=, this](const kube::ApiAnswer& answer) {
    shards_[shard].is_full = IsTooLarge(answer);
    if (Batch& sent = shards_[shard].sent;
        shards_[shard].is_full && !sent.large.entries.empty() && !sent.entries.empty()) {
      const LargeEntries large = std::exchange(sent.large, {});
      Send(shard, creates);
      return FinishLarge(shard, large, /*is_stored=*/false, {});
    }
    if (creates && answer.is_conflict()) return Send(shard, /*creates=*/false);
    if (answer.ok()) {
      shards_[shard].pace.Count(answer.object, env_.client.NowSeconds(), uv_now(env_.loop()));
      if (on_written_) on_written_(shard, answer.object);
      return finish(true, {}, MetadataField(answer.object, "resourceVersion"));
    }
    if (creates || !IsMissing(answer)) return finish(false, answer.problem);
    shards_[shard].call = env_.client.api().Send(
        {.target = SwitchesPath(env_.ns, env_.name), .silence = 5'000}, create_unless_helm_does);
  };
  shards_[shard].call = env_.client.api().Send(
      {.target = creates ? path : path + "/" + name,
       .method = creates ? "POST" : "PATCH",
       .content_type = creates ? "application/json" : "application/merge-patch+json",
       .body = json::ToString(
           MapWithoutUnset(arena, {{"metadata", metadata}, {"data", data.Build(arena)}})),
       .silence = 5'000},
      on_answer);
}

}  // namespace portcullis::background
