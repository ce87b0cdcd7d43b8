#include "policy/kyverno/classic/context.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "doc/containers.h"
#include "doc/edit.h"
#include "policy/kyverno/common/image_variables.h"

namespace portcullis::policy::kyverno::classic {
namespace {

using doc::MapEntry;
using doc::Value;
using jmespath::Answer;

constexpr std::string_view kServiceAccount = "system:serviceaccount:";

Answer FoundMember(const Value& value) { return {Answer::State::kValue, value, {}}; }
Answer NoMember() { return {Answer::State::kNotFound, {}, {}}; }

Value TextOf(std::string_view text) { return Value::String(text); }

Value KindOf(const match::GroupVersionKind& kind, base::Arena& arena) {
  const MapEntry entries[] = {{TextOf("group"), TextOf(kind.group)},
                              {TextOf("version"), TextOf(kind.version)},
                              {TextOf("kind"), TextOf(kind.kind)}};
  return doc::MakeMap(arena, entries);
}

Value ResourceOf(const match::GroupVersionResource& resource, base::Arena& arena) {
  const MapEntry entries[] = {{TextOf("group"), TextOf(resource.group)},
                              {TextOf("version"), TextOf(resource.version)},
                              {TextOf("resource"), TextOf(resource.resource)}};
  return doc::MakeMap(arena, entries);
}

bool HasUser(const match::AdmissionRequest& request) {
  return (request.user_info.is_map() && request.user_info.size() != 0) ||
         !request.roles.is_null() || !request.cluster_roles.is_null();
}

std::span<const std::string_view> TextsOf(const Value* list, base::Arena& arena) {
  if (list == nullptr || !list->is_list()) return {};
  auto* out = arena.AllocateArray<std::string_view>(list->size());
  std::size_t size = 0;
  for (const Value& item : list->as_list()) {
    if (item.is_string()) out[size++] = item.as_string();
  }
  return {out, size};
}

// Sorted, each once.
std::span<const std::string_view> SetOf(base::ArenaVector<std::string_view>& texts,
                                        base::Arena& arena) {
  std::ranges::sort(texts);
  const auto rest = std::ranges::unique(texts);
  const auto size = static_cast<std::size_t>(rest.begin() - texts.begin());
  auto* out = arena.AllocateArray<std::string_view>(size);
  std::copy_n(texts.begin(), size, out);
  return {out, size};
}

Value ListOf(std::span<const std::string_view> texts, base::Arena& arena) {
  auto* items = arena.AllocateArray<Value>(texts.size());
  std::ranges::transform(texts, items, TextOf);
  return Value::List({items, texts.size()});
}

bool DeletesObjects(const RuleName& rule) {
  return rule.info != nullptr && rule.info->type != nullptr &&
         rule.info->type->verb == Verb::kDelete;
}

// "element" and 2 are "element2".
std::string_view Numbered(std::string_view name, std::uint32_t number, base::Arena& arena) {
  char digits[12];
  const auto end = std::to_chars(std::begin(digits), std::end(digits), number).ptr;
  return arena.Join({name, {digits, static_cast<std::size_t>(end - digits)}});
}

}  // namespace

Context::Context(RequestContext& request)
    : request_(request), host_(request), members_(base::ArenaAllocator<Member>(request.arena)) {}

// ---- levels -------------------------------------------------------------------------------------

Context::Level::Level(Context& context)
    : context_(context),
      size_(context.members_.size()),
      rule_(context.rule_),
      element_(context.element_),
      loops_(context.loops_),
      extractors_(context.extractors_) {}

Context::Level::~Level() {
  context_.members_.resize(size_);
  context_.visible_ = size_;
  context_.rule_ = rule_;
  context_.element_ = element_;
  context_.loops_ = loops_;
  if (context_.extractors_.bits() != extractors_.bits()) context_.SetImageExtractors(extractors_);
}

void Context::BeginRule(const PolicyInfo& policy, std::string_view rule) {
  rule_ = {policy.name, policy.ns, rule, &policy};
  // Each rule may be given values of its own.
  if (request_.providers.variables != nullptr) ObjectChanged();
}

Value Context::GivenObject(const PolicyInfo& policy) {
  const Value written = request_.request.object;
  if (request_.providers.variables == nullptr || !written.is_map()) return written;
  const Level level(*this);
  BeginRule(policy, {});
  const std::optional<Value> request = Given("request", MakeRequest());
  const Value* object = request ? doc::Member(*request, "object") : nullptr;
  return object == nullptr ? written : *object;
}

void Context::Push(const Member& member) {
  if (members_.size() == members_.capacity()) ++cached_;
  members_.push_back(member);
  visible_ = members_.size();
}

void Context::Register(const ContextEntries& entries) {
  for (const auto& entry : entries.entries()) {
    Member member;
    member.name = entry->name();
    member.entry = entry.get();
    member.holds_templates = std::ranges::count(entries.template_names(), member.name) != 0;
    member.state = Member::State::kWaiting;
    Push(member);
  }
}

void Context::Set(std::string_view name, const Value& value) {
  Member member;
  member.name = name;
  member.value = value;
  Push(member);
}

void Context::SetElement(const Value& written, std::size_t index) {
  const Value number = Value::Int(static_cast<std::int64_t>(index));
  element_ = static_cast<std::int64_t>(index);
  const std::optional<Value> given = Given("element", written);
  const Value& element = given ? *given : written;
  Set(Numbered("element", loops_, arena()), element);
  Set(Numbered("elementIndex", loops_, arena()), number);
  Set("element", element);
  Set("elementIndex", number);
  ++loops_;
}

void Context::SetImageExtractors(const Value& extractors) {
  extractors_ = extractors;
  made_images_ = Made::kNo;
}

void Context::HideImages() { hides_images_ = true; }

bool Context::ShowImages() {
  hides_images_ = false;
  return std::exchange(missed_images_, false);
}

void Context::ReplaceObject(const Value& object) {
  request_.request.object = object;
  ObjectChanged();
}

void Context::ObjectChanged() {
  made_request_ = Made::kNo;
  made_images_ = Made::kNo;
  request_.ForgetRequestValue();
}

std::size_t Context::CountCached() const {
  const auto waiting = std::ranges::count(members_, Member::State::kWaiting, &Member::state);
  return cached_ + members_.size() - static_cast<std::size_t>(waiting);
}

// ---- members ------------------------------------------------------------------------------------

Answer Context::Find(std::string_view name, base::Arena& /*arena*/) {
  for (std::size_t i = visible_; i-- != 0;) {
    if (members_[i].name != name) continue;
    const Answer answer = Load(i);
    if (!members_[i].authored) ++unauthored_reads_;
    return answer;
  }
  ++unauthored_reads_;
  return BuiltIn(name);
}

std::string_view Context::LoadEarlier(std::size_t number) {
  for (std::size_t i = number; i-- != 0;) {
    if (members_[i].name != members_[number].name || members_[i].entry == nullptr) continue;
    Load(i);
    return members_[i].error;
  }
  return {};
}

void Context::NoteLookup(const provider::Lookup& answer) {
  ++failed_reads_;
  if (answer.is_refused ||
      (answer.state == provider::Lookup::State::kError && DeletesObjects(rule_)))
    ++refused_reads_;
}

bool Context::HasFailedEntry() const {
  return std::ranges::count(members_, Member::State::kFailed, &Member::state) != 0;
}

Answer Context::Load(std::size_t number) {
  if (Member& asked = members_[number];
      forbids_lookups_ && asked.state == Member::State::kWaiting && !asked.entry->is_computed()) {
    asked.state = Member::State::kFailed;
    asked.error = "lookups are forbidden here";
  }
  if (members_[number].state == Member::State::kWaiting) {
    const std::size_t failed_before = failed_reads_;
    const std::size_t refused_before = refused_reads_;
    // Entries of one name are loaded in their order, and what ails one ails those behind it.
    const std::string_view earlier = LoadEarlier(number);
    // Until the value is there, asking for it again means an earlier entry of the name.
    const std::size_t visible = visible_;
    visible_ = number;
    const ContextEntry& entry = *members_[number].entry;
    if (!entry.is_computed()) ++cached_;
    const provider::VariableValues* values = request_.providers.variables;
    const bool calls = values != nullptr && !values->ReplacesCalls() && entry.calls_api();
    std::optional<Value> given;
    if (!entry.is_computed() && (!calls || in_preconditions_))
      given = Given(members_[number].name, Value::Null(), calls);
    is_unknown_ = false;
    const std::size_t reads = std::exchange(unauthored_reads_, 0);
    Answer answer = !earlier.empty() ? Answer{Answer::State::kError, {}, earlier}
                    : given          ? FoundMember(*given)
                                     : entry.Load(*this, rule_);
    if (!answer.ok() && !given && (entry.is_computed() || (calls && is_unknown_))) {
      // What cannot be computed, and what no object can say, may be given.
      given = Given(members_[number].name, Value::Null());
      if (given) answer = FoundMember(*given);
    }
    Member& member = members_[number];
    const bool has_read_data = std::exchange(unauthored_reads_, reads) != 0 && entry.is_computed();
    // A template can bring in anything that the request has.
    member.authored =
        !member.holds_templates && (given || (!has_read_data && entry.IsAuthored(*this)));
    visible_ = visible;
    member.state = answer.ok() ? Member::State::kReady : Member::State::kFailed;
    member.value = answer.value;
    member.error = answer.error;
    member.is_refused =
        std::exchange(refused_reads_, refused_before) != refused_before && !answer.ok();
    member.has_failed_lookup =
        std::exchange(failed_reads_, failed_before) != failed_before && !answer.ok();
    if (answer.ok()) CheckSize(member);
  }
  const Member& member = members_[number];
  if (member.has_failed_lookup) ++failed_reads_;
  if (member.is_refused) ++refused_reads_;
  if (member.state == Member::State::kFailed) return {Answer::State::kError, {}, member.error};
  return FoundMember(member.value);
}

// Entries that are made of one another could grow without end.
void Context::CheckSize(Member& member) {
  const std::size_t limit = request_.providers.settings->max_context_size;
  if (limit == 0) return;
  size_ += doc::Weight(member.value, limit + 1);
  if (size_ <= limit) return;
  member.state = Member::State::kFailed;
  member.has_failed_lookup = !member.entry->is_computed();
  member.is_refused = member.has_failed_lookup && DeletesObjects(rule_);
  member.error =
      arena().Join({"context size limit exceeded: ",
                    variables::ShownText(Value::Int(static_cast<std::int64_t>(size_)), arena()),
                    " bytes exceeds limit of ", std::to_string(limit), " bytes"});
}

void Context::SetInPreconditions(bool in) {
  in_preconditions_ = in;
  if (in || request_.providers.variables == nullptr) return;
  // The rule itself asks again.
  for (Member& member : members_) {
    if (member.entry != nullptr && member.entry->calls_api())
      member.state = Member::State::kWaiting;
  }
}

std::optional<Value> Context::Given(std::string_view name, const Value& otherwise, bool of_rule) {
  const provider::VariableValues* values = request_.providers.variables;
  if (values == nullptr) return std::nullopt;
  return values->Give({rule_.policy, rule_.rule, request_.request.name, element_, of_rule}, name,
                      otherwise, arena());
}

Answer Context::BuiltIn(std::string_view name) {
  if (name == "request") {
    if (made_request_ == Made::kNo) {
      request_value_ = MakeRequest();
      if (const auto given = Given(name, request_value_)) request_value_ = *given;
      if (keeps_operation_ && request_.providers.variables != nullptr) {
        request_value_ = doc::WithEntry(arena(), request_value_, "operation",
                                        TextOf(match::OperationName(request_.request.operation)));
      }
      made_request_ = Made::kYes;
    }
    return FoundMember(request_value_);
  }
  const bool is_name = name == "serviceAccountName";
  if ((is_name || name == "serviceAccountNamespace") && HasUser(request_.request)) {
    const std::string_view username = request_.request.user_info.StringAt("username");
    std::string_view account =
        username.starts_with(kServiceAccount) ? username.substr(kServiceAccount.size()) : "";
    const std::size_t colon = account.find(':');
    if (colon == std::string_view::npos) return FoundMember(TextOf(""));
    const std::string_view ns = account.substr(0, colon);
    account.remove_prefix(colon + 1);
    return FoundMember(TextOf(is_name ? account.substr(0, account.find(':')) : ns));
  }
  Value made;
  if (name == "images" && hides_images_) {
    missed_images_ = true;
  } else if (name == "images") {
    if (made_images_ == Made::kNo) MakeImages();
    if (made_images_ == Made::kFailed) return {Answer::State::kError, {}, images_error_};
    made = images_;
  }
  const std::optional<Value> given = Given(name, made);
  if (!given && !made.is_null()) return FoundMember(made);
  return given ? FoundMember(*given) : NoMember();
}

void Context::MakeImages() {
  ++cached_;
  const match::AdmissionRequest& request = request_.request;
  FoundImages images(arena(), request_.providers.settings->image_registry());
  if (!images.Find(request.object.is_null() ? request.old_object : request.object, extractors_)) {
    made_images_ = Made::kFailed;
    images_error_ = images.error();
    return;
  }
  images_ = images.Variable();
  made_images_ = Made::kYes;
}

Value Context::MakeRequest() {
  const match::AdmissionRequest& request = request_.request;
  base::Arena& into = arena();
  constexpr std::size_t kMembers = 18;
  MapEntry entries[kMembers];
  std::size_t size = 0;
  const auto add = [&](std::string_view name, const Value& value) {
    entries[size++] = {TextOf(name), value};
  };
  const auto add_text = [&](std::string_view name, std::string_view text) {
    if (!text.empty()) add(name, TextOf(text));
  };
  const bool deletes = request.operation == match::Operation::kDelete;
  // The controllers ask with CONNECT what Kyverno does without a request, and so without one.
  const bool has_operation = request_.reconciling == nullptr || !request.sub_resource.empty() ||
                             request.operation != match::Operation::kConnect;
  add("operation", TextOf(has_operation ? match::OperationName(request.operation) : ""));
  // The controllers leave the user out if a rule does not read it. The rule still gets the members
  // that say which object the request was about.
  if (HasUser(request) || (request_.reconciling != nullptr && has_operation)) {
    add("kind", KindOf(request.kind, into));
    add("resource", ResourceOf(request.resource, into));
    add_text("subResource", request.sub_resource);
    if (!request.request_kind.kind.empty()) add("requestKind", KindOf(request.request_kind, into));
    if (!request.request_resource.resource.empty())
      add("requestResource", ResourceOf(request.request_resource, into));
    add_text("requestSubResource", request.request_sub_resource);
    add_text("name", request.name);
    add("dryRun", Value::Bool(request.dry_run));
  }
  if (!HasUser(request)) {
    // What Kyverno knows of an object that nobody submits.
    add("namespace", TextOf(request.ns));
    if (!request.old_object.is_null()) add("oldObject", request.old_object);
    if (!deletes || request.old_object.is_null()) add("object", request.object);
    return doc::MakeMap(into, {entries, size});
  }
  add_text("uid", request.uid);
  add_text("namespace", request.ns);
  add("userInfo", request.user_info);
  const Requester& user = requester();
  if (!user.roles.empty()) add("roles", ListOf(user.roles, into));
  if (!user.cluster_roles.empty()) add("clusterRoles", ListOf(user.cluster_roles, into));
  add("object", request.object);
  add("oldObject", request.old_object);
  if (request.dry_run) add("synchronize", Value::Bool(true));
  if (!request.options.is_null()) add("options", request.options);
  return doc::MakeMap(into, {entries, size});
}

const Requester& Context::requester() {
  if (requester_) return *requester_;
  ++cached_;
  const match::AdmissionRequest& request = request_.request;
  Requester& user = requester_.emplace();
  user.known = HasUser(request);
  if (!user.known) return user;
  user.username = request.user_info.StringAt("username");
  user.groups = TextsOf(request.user_info.Find("groups"), arena());
  if (!request.roles.is_null() || !request.cluster_roles.is_null()) {
    user.roles = TextsOf(&request.roles, arena());
    user.cluster_roles = TextsOf(&request.cluster_roles, arena());
    return user;
  }
  const provider::Authorizer* authorizer = request_.providers.authorizer;
  if (authorizer == nullptr) return user;
  const base::ArenaAllocator<std::string_view> allocator(arena());
  base::ArenaVector<std::string_view> roles(allocator);
  base::ArenaVector<std::string_view> cluster_roles(allocator);
  authorizer->VisitRolesIn(request.ns, user.username, user.groups,
                           [&](std::string_view ns, std::string_view name) {
                             if (ns.empty()) {
                               cluster_roles.push_back(name);
                             } else {
                               roles.push_back(arena().Join({ns, ":", name}));
                             }
                           });
  user.roles = SetOf(roles, arena());
  user.cluster_roles = SetOf(cluster_roles, arena());
  return user;
}

Answer Context::Whole(base::Arena& arena) {
  ++unauthored_reads_;
  base::ArenaVector<MapEntry> entries{base::ArenaAllocator<MapEntry>(arena)};
  const auto add = [&](std::string_view name, const Answer& answer) {
    if (answer.ok()) entries.push_back({TextOf(name), answer.value});
  };
  // Images are variables only where their name is written.
  for (const std::string_view name : {"request", "serviceAccountName", "serviceAccountNamespace"}) {
    add(name, BuiltIn(name));
  }
  for (std::size_t i = 0; i < visible_; ++i) add(members_[i].name, Load(i));
  return FoundMember(doc::MakeMapOfLast(arena, entries));
}

std::string_view Context::current_object() const {
  const auto visible = std::span(members_).first(visible_);
  const bool has_target = std::ranges::any_of(visible, [](const Member& member) {
    return member.name == "target" && member.entry == nullptr;
  });
  return has_target ? "target" : "request.object";
}

bool Context::deletes() const { return request_.request.operation == match::Operation::kDelete; }

const Context::Member* Context::MemberNamed(std::string_view name) const {
  for (std::size_t i = visible_; i-- != 0;) {
    if (members_[i].name == name) return &members_[i];
  }
  return nullptr;
}

bool Context::IsAuthored(std::string_view name) const {
  const Member* member = MemberNamed(name);
  return member != nullptr && member->authored;
}

bool Context::HoldsTemplates(std::string_view name) const {
  const Member* member = MemberNamed(name);
  return member != nullptr && member->holds_templates;
}

}  // namespace portcullis::policy::kyverno::classic
