#include "controllers/registration/configuration_writer.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "controllers/registration/keyed_paths.h"
#include "controllers/registration/partial_planner.h"
#include "controllers/registration/webhook_edits.h"
#include "json/json.h"

namespace portcullis::controllers {
namespace {

using doc::Value;
using Deed = WebhookChange::Deed;

// The pause after a failed write starts at this many milliseconds, and doubles up to three times.
constexpr std::uint64_t kFirstRetryMilliseconds = 1'500;
constexpr unsigned kMostDoublings = 3;
// Refused parts are retried after this many milliseconds, because no event reports that a
// platform's rules have changed. A search delays new policies, so each omitted part lengthens the
// interval.
constexpr std::uint64_t kSearchAgainAfterMilliseconds = 30'000;
constexpr std::uint64_t kSearchAgainPerPartMilliseconds = 1'000;
constexpr std::uint64_t kRewriteAfterMilliseconds = 600'000;
constexpr std::uint64_t kRotateAgainAfterMilliseconds = 30'000;

// Returns true if the API server has rejected the content of the write. With status 401 or 404, it
// has not looked at the content.
bool RefusesContent(const kube::ApiAnswer& answer) {
  return answer.is_refused() && answer.status != 401 && !answer.is_absent();
}

// Returns a message that says what follows from the API server's refusal of this part.
std::string ConsequenceOf(const ConfigurationPart& part, const Omission& omission) {
  std::string effect = "it is left out";
  if (part.type == ConfigurationPart::Type::kPolicy) effect = "the policy is not enforced";
  if (part.type == ConfigurationPart::Type::kCondition)
    effect = "the webhook is also called for the requests that the condition exempts";
  if (omission.form == Omission::Form::kAsStored)
    effect = "the policy is enforced only for the requests of its previous webhook";
  if (omission.form == Omission::Form::kBlocking)
    effect = "the stored webhook stays, and the configuration cannot be changed";
  const bool is_policy = part.type == ConfigurationPart::Type::kPolicy;
  return std::string("the API server refuses ") + (is_policy ? "this policy's webhook" : "it") +
         ", so " + effect + ": " + omission.reason;
}

}  // namespace

ConfigurationWriter::ConfigurationWriter(Context context, const WebhookKind& kind,
                                         kube::ObjectWatch& watch)
    : context_(std::move(context)),
      kind_(kind),
      watch_(watch),
      client_(context_.manager.client()) {}

ConfigurationWriter::~ConfigurationWriter() {
  client_.Cancel(call_);
  for (const std::string& what : complaints_) context_.problems.Forget(what);
  for (const auto& [name, one] : weakened_) context_.weakened.Forget("webhook " + name);
}

void ConfigurationWriter::SetProblem(const std::string& aspect, std::string_view problem) {
  const std::string what = aspect + " " + watch_.path();
  context_.problems.Tell(what, problem);
  if (problem.empty()) {
    complaints_.erase(what);
  } else {
    complaints_.insert(what);
  }
}

ConfigurationWriter::Progress ConfigurationWriter::Keep(const Wish& wish) {
  if (is_writing()) return Progress::kWriting;
  // A running search delays other changes, but not the emergency stop that removes the
  // configuration.
  if (search_ && wish.state != nullptr) return Progress::kSearching;
  if (search_) {
    client_.Cancel(std::exchange(call_, 0));
    search_.reset();
  }
  if (wish != wish_) Adopt(wish);
  if (Now() < try_again_at_) return Progress::kDelayed;
  const bool is_blocked = IsBlocked();
  const Progress progress = is_blocked ? Progress::kDelayed : Reconcile();
  const bool is_due = Now() >= search_again_at_ || (is_blocked && watch_.text() != searched_);
  if (omissions_.empty() || !is_due || (!is_blocked && progress != Progress::kDone))
    return progress;
  follows_refusal_ = false;
  StartSearch(wanted_.SearchAgain(omissions_, watch_.text()));
  return search_ ? Progress::kSearching : progress;
}

void ConfigurationWriter::Adopt(const Wish& wish) {
  if (wish.authorities != wish_.authorities || wish.owners != wish_.owners) edited_form_.reset();
  if (wish.secret != wish_.secret) rotate_again_at_ = 0;
  checked_.reset();
  try_again_at_ = std::min(try_again_at_, new_wish_at_);
  if (std::exchange(wish_, wish).state == wish.state) return;
  WantedConfiguration next;
  if (wish.state != nullptr) next = WantedConfiguration(wish.state, kind_, context_.fails_open);
  // An omitted part that has changed is tried again at once.
  Omissions kept = omissions_;
  std::erase_if(kept, [&](const auto& entry) {
    return next.whole().empty() ||
           next.Fingerprint(entry.first) != wanted_.Fingerprint(entry.first);
  });
  wanted_ = std::move(next);
  SetOmissions(std::move(kept));
}

void ConfigurationWriter::SetOmissions(Omissions omissions) {
  omissions_ = std::move(omissions);
  std::string text = wanted_.Without(omissions_, searched_);
  base::Arena arena;
  if (!omissions_.empty() && doc::Items(*json::Parse(text, arena), "webhooks").empty())
    text.clear();
  if (text != to_write_) edited_form_.reset();
  to_write_ = std::move(text);
  checked_.reset();
  std::string problem;
  for (const auto& [part, omission] : omissions_) {
    problem += problem.empty() ? "" : "; ";
    problem += wanted_.Describe(part) + ": " + ConsequenceOf(part, omission);
  }
  SetProblem("refused parts of", problem);
}

bool ConfigurationWriter::IsBlocked() const {
  return std::ranges::any_of(
      omissions_, [](const auto& entry) { return entry.second.form == Omission::Form::kBlocking; });
}

Shortfall ConfigurationWriter::ShortfallAt(Progress progress) const {
  Shortfall out;
  const bool is_done = progress == Progress::kDone;
  if (!is_done) out.pending = wanted_.Policies();
  for (const auto& [name, webhook] : weakened_) {
    for (const std::string& policy : webhook.policies) {
      std::string& text = (webhook.is_removed ? out.unregistered : out.weakened)[policy];
      text += (text.empty() ? "webhook " : "; webhook ") + name + ": " + webhook.edit;
    }
  }
  for (const auto& [part, omission] : omissions_) {
    if (part.type != ConfigurationPart::Type::kPolicy ||
        (!is_done && omission.form != Omission::Form::kBlocking))
      continue;
    out.pending.erase(part.name);
    out.unregistered[part.name] = ConsequenceOf(part, omission);
  }
  return out;
}

// ---- writes -------------------------------------------------------------------------------------

WebhookChange ConfigurationWriter::ChangeTo(const std::string& wanted, const Omissions& omitted,
                                            const std::string& stored) const {
  const bool omits_owners = omitted.contains({ConfigurationPart::Type::kOwners, {}});
  return ChangeOf(WithKeys(wanted, stored, wish_.secret), stored, context_.service,
                  wish_.authorities, omits_owners ? OwnerReferences() : wish_.owners);
}

ConfigurationWriter::Progress ConfigurationWriter::Reconcile() {
  if (!weakened_.empty() && edited_form_ && Now() >= rewrite_at_) {
    edited_form_.reset();
    checked_.reset();
    if (context_.other_writers != nullptr)
      context_.other_writers->Forget({WriteType::kWebhooks, watch_.path(), 0, {}});
  }
  if (rotate_again_at_ != 0 && Now() >= rotate_again_at_) {
    rotate_again_at_ = 0;
    checked_.reset();
  }
  const std::string stored = watch_.text();
  const std::size_t hash = std::hash<std::string>()(stored);
  if (checked_ == hash) return Progress::kDone;
  const WebhookChange change = ChangeTo(to_write_, omissions_, stored);
  SetProblem("owner of", change.deed == Deed::kForeign ? "it is not managed by this server" : "");
  if (change.deed == Deed::kForeign) return Progress::kForeign;
  if (change.deed == Deed::kNone) {
    edited_form_.reset();
    SetWeakened({});
  }
  if (change.deed == Deed::kNone ||
      (change.deed == Deed::kReplace && edited_form_ == ManagedFields(stored, to_write_))) {
    SetProblem("write", "");
    failures_ = 0;
    checked_ = hash;
    return RotateKeys(stored);
  }
  intent_.reset();
  if (change.deed == Deed::kReplace && MustYieldToOtherWriter(stored)) return Progress::kDelayed;
  Send(change, "", [this, change](const kube::ApiAnswer& answer) { OnWritten(change, answer); });
  return Progress::kWriting;
}

ConfigurationWriter::Progress ConfigurationWriter::RotateKeys(const std::string& stored) {
  const std::string rotated = WithKeys(to_write_, {}, wish_.secret);
  if (rotated == WithKeys(to_write_, stored, wish_.secret)) {
    SetProblem("keys of", "");
    return Progress::kDone;
  }
  if (rotate_again_at_ != 0) return Progress::kDone;
  rotate_again_at_ = Now() + kRotateAgainAfterMilliseconds;
  Send(ChangeOf(rotated, stored, context_.service, wish_.authorities), "",
       std::bind_front(&ConfigurationWriter::OnRotated, this));
  return Progress::kWriting;
}

void ConfigurationWriter::OnRotated(const kube::ApiAnswer& answer) {
  if (answer.is_conflict() || answer.is_absent()) {
    rotate_again_at_ = 0;
    checked_.reset();
    return watch_.Refresh();
  }
  SetProblem("keys of", answer.ok() ? "" : "the old keys stay in use: " + answer.problem);
  if (answer.ok()) {
    context_.log.Write(telemetry::Level::kInfo, "rotated the keys of the webhooks",
                       {{"path", watch_.path()}});
    watch_.Put(answer.object);
    // An API server that has kept the old keys has not weakened a webhook by that.
    FindWeakeningEdits(ChangeTo(to_write_, omissions_, json::ToString(answer.object)).body,
                       answer.object);
  }
  context_.manager.election().Hurry();
}

bool ConfigurationWriter::MustYieldToOtherWriter(const std::string& stored) {
  OtherWriters* const other_writers = context_.other_writers;
  if (other_writers == nullptr) return false;
  std::string content = to_write_ + wish_.authorities;
  for (const OwnerReferences::Owner& owner : wish_.owners.owners) content += owner.uid;
  base::Arena arena;
  const IntendedWrite& write = intent_.emplace(IntendedWrite{
      WriteType::kWebhooks, watch_.path(), std::hash<std::string>()(content),
      std::string(kube::MetadataField(*json::Parse(stored, arena), "resourceVersion"))});
  const OtherWriters::Pause pause = other_writers->Ask(write);
  if (pause.is_first) {
    client_.Send({.target = write.object, .accept = kube::kMetadataOnly},
                 [other_writers, write](const kube::ApiAnswer& answer) {
                   other_writers->Blame(write, answer.object);
                 });
  }
  return pause.milliseconds != 0;
}

void ConfigurationWriter::Send(const WebhookChange& change, std::string_view query,
                               kube::ApiClient::Done done) {
  const std::string target =
      (change.deed == Deed::kCreate ? watch_.folder() : watch_.path()) + std::string(query);
  call_ = client_.Send({.target = target, .method = change.Method(), .body = change.body},
                       [this, done = std::move(done)](const kube::ApiAnswer& answer) {
                         call_ = 0;
                         done(answer);
                       });
}

void ConfigurationWriter::OnWritten(const WebhookChange& change, const kube::ApiAnswer& answer) {
  const bool deletes = change.deed == Deed::kDelete;
  // Another writer changed the object first, so it is read again before the next step is decided.
  if (answer.is_conflict() || (answer.is_absent() && change.deed != Deed::kCreate)) {
    SetProblem("write", "");
    return watch_.Refresh();
  }
  SetProblem("write", answer.problem);
  if (!answer.ok()) {
    watch_.Refresh();
    if (deletes || !RefusesContent(answer)) return Delay(answer.retry_after);
    follows_refusal_ = true;
    return StartSearch(wanted_.SearchAmongOthers(omissions_, watch_.text()));
  }
  context_.log.Write(telemetry::Level::kInfo, "wrote a managed object",
                     {{"method", change.Method()}, {"path", watch_.path()}});
  if (intent_) {
    context_.other_writers->Wrote(*intent_);
  } else if (context_.other_writers != nullptr) {
    context_.other_writers->Forget({WriteType::kWebhooks, watch_.path(), 0, {}});
  }
  watch_.Put(deletes ? Value() : answer.object);
  if (!deletes) FindWeakeningEdits(change.body, answer.object);
  context_.manager.election().Hurry();
}

void ConfigurationWriter::Delay(std::uint64_t retry_after) {
  new_wish_at_ = Now() + std::max(kFirstRetryMilliseconds, retry_after);
  try_again_at_ = std::max(
      new_wish_at_, Now() + (kFirstRetryMilliseconds << std::min(failures_++, kMostDoublings)));
}

// ---- edits --------------------------------------------------------------------------------------

void ConfigurationWriter::FindWeakeningEdits(const std::string& sent, const Value& stored) {
  edited_form_ = ManagedFields(json::ToString(stored), to_write_);
  rewrite_at_ = Now() + kRewriteAfterMilliseconds;
  const PartialPlanner& planner = *wanted_.state()->planner;
  base::Arena arena;
  std::map<std::string, Weakened> weakened;
  for (const WeakenedWebhook& one :
       WeakenedWebhooks(*json::Parse(sent, arena), stored, planner.types())) {
    weakened[std::string(one.sent.StringAt("name"))] = {
        one.fields.empty()
            ? "the API server removes it when it is written, so it gets no requests"
            : "the API server edits it when it is written, so requests may bypass it (changed: " +
                  one.fields + ")",
        one.fields.empty(), planner.PoliciesOf(one.sent)};
  }
  SetWeakened(std::move(weakened));
}

void ConfigurationWriter::SetWeakened(std::map<std::string, Weakened> weakened) {
  for (const auto& [name, one] : weakened) context_.weakened.Tell("webhook " + name, one.edit);
  for (const auto& [name, one] : weakened_) {
    if (!weakened.contains(name)) context_.weakened.Tell("webhook " + name, "");
  }
  weakened_ = std::move(weakened);
}

// ---- refusals -----------------------------------------------------------------------------------

void ConfigurationWriter::StartSearch(RefusalSearch::Options options) {
  searched_ = watch_.text();
  search_.emplace(std::move(options));
  SendDryRun();
}

void ConfigurationWriter::SendDryRun() {
  const Omissions omitted = search_->Next();
  const WebhookChange change = ChangeTo(wanted_.Without(omitted, searched_), omitted, searched_);
  if (change.deed != Deed::kForeign)
    return Send(change, "?dryRun=All", std::bind_front(&ConfigurationWriter::OnDryRun, this));
  search_.reset();
  SetOmissions({});
}

void ConfigurationWriter::OnDryRun(const kube::ApiAnswer& answer) {
  if (answer.ok() || RefusesContent(answer)) {
    search_->Answer(answer.ok() ? std::nullopt : std::optional(answer.problem));
    return search_->is_running() ? SendDryRun() : EndSearch();
  }
  // An error, or a conflict with a change to the stored configuration, does not show which parts
  // are refused, so the search is abandoned.
  search_.reset();
  search_again_at_ = Now() + kSearchAgainAfterMilliseconds;
  watch_.Refresh();
  if (follows_refusal_) Delay(answer.retry_after);
  context_.manager.election().Hurry();
}

void ConfigurationWriter::EndSearch() {
  std::optional<Omissions> found = search_->result();
  search_.reset();
  // If the search found nothing more to omit, the same write would be refused again.
  const bool found_nothing_new = follows_refusal_ && (!found || found->size() <= omissions_.size());
  if (found_nothing_new) Delay(0);
  if (found) {
    // Keep the earlier reasons. A reason may contain a request ID, and a new text would cause a new
    // status write after every search.
    for (auto& [part, omission] : *found) {
      if (const auto old = omissions_.find(part); old != omissions_.end())
        omission.reason = old->second.reason;
    }
  }
  // If the known omissions no longer help, the next search starts without them.
  SetOmissions(std::move(found).value_or(Omissions()));
  search_again_at_ =
      Now() + kSearchAgainAfterMilliseconds + kSearchAgainPerPartMilliseconds * omissions_.size();
  context_.manager.election().Hurry();
}

}  // namespace portcullis::controllers
