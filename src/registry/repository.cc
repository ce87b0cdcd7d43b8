#include "registry/repository.h"

#include <algorithm>
#include <utility>

#include "doc/accessors.h"
#include "doc/edit.h"
#include "go/encoding.h"
#include "json/json.h"

namespace portcullis::registry {
namespace {

constexpr std::size_t kMaxBlob = std::size_t{32} << 20;
constexpr int kMaxReferrerPages = 100;
constexpr int kMaxNestedIndexes = 32;

// Returns true if the response shows that the registry has no referrers API. The OCI specification
// asks for 404 in that case. Like go-containerregistry, this also accepts 400, 406 and a response
// that is not an index. A redirect gets here only if it leads to GHCR's web page, because Access
// follows all others.
bool LacksReferrersApi(const net::HttpResponse& response) {
  if (response.status == 200) {
    base::Arena arena;
    return !response.content_type.starts_with("application/vnd.oci.image.index.v1+json") &&
           !json::Parse(response.body, arena, {.max_depth = 200}).value_or({}).is_map();
  }
  return response.status == 404 || response.status == 400 || response.status == 406 ||
         response.status == 501 || IsRedirectResponse(response);
}

base::Result<std::string> CheckedDigest(std::string_view digest) {
  if (IsDigest(digest)) return std::string(digest);
  return base::Error(base::ErrorCode::kInvalid, "a descriptor has no valid sha256 digest");
}

bool IsDefaultPlatform(const doc::Value& descriptor) {
  const doc::Value platform = doc::MapAt(descriptor, "platform");
  return platform.StringAt("os", "linux") == "linux" &&
         platform.StringAt("architecture", "amd64") == "amd64";
}

bool DescribesIndex(const doc::Value& descriptor) {
  const std::string_view type = descriptor.StringAt("mediaType");
  return type == "application/vnd.oci.image.index.v1+json" ||
         type == "application/vnd.docker.distribution.manifest.list.v2+json";
}

// Returns true if a container runtime may choose this entry of an index. Builders give attestations
// the platform `unknown`. An entry with any other platform counts whatever its media type, because
// a runtime may choose by the platform alone.
bool MayBePulled(const doc::Value& descriptor) {
  if (const doc::Value* platform = doc::Member(descriptor, "platform"))
    return platform->StringAt("os") != "unknown" && platform->StringAt("architecture") != "unknown";
  const std::string_view type = descriptor.StringAt("mediaType");
  return type.empty() || type == kOciManifest || DescribesIndex(descriptor) ||
         type == "application/vnd.docker.distribution.manifest.v2+json";
}

// Returns the item of the metadata's list `platforms` for an entry of an index.
doc::Value PlatformEntry(const doc::Value& descriptor, const ImageName& image, base::Arena& arena) {
  doc::MapBuilder entry;
  entry.Set("reference",
            doc::Value::String(arena.Join({image.Name(), "@", descriptor.StringAt("digest")})));
  for (const std::string_view field : {"digest", "mediaType", "size", "platform"}) {
    if (const doc::Value* value = doc::Member(descriptor, field)) entry.Set(field, *value);
  }
  return entry.Build(arena);
}

}  // namespace

Repository::Scope::Scope(Repository& repository)
    : repository_(repository),
      outer_(std::exchange(repository.arena_, base::Arena())),
      charged_(repository.budget_.bytes) {}

Repository::Scope::~Scope() {
  repository_.arena_ = std::move(outer_);
  repository_.budget_.ReleaseTo(charged_);
}

Repository::Repository(Client& client, ImageName image, Credentials credentials,
                       net::TaskBudget& budget)
    : client_(client),
      image_(std::move(image)),
      budget_(budget),
      access_(client, image_, std::move(credentials), budget) {}

net::TaskResult Repository::TryLogins(absl::FunctionRef<net::TaskResult()> task) {
  return access_.TryLogins([&] {
    const Scope scope(*this);
    return task();
  });
}

bool Repository::HasRoomForBlob(std::size_t size) {
  const Scope scope(*this);
  return size <= kMaxBlob && budget_.Charge(size).ok();
}

base::Result<std::string> Repository::GetContent(std::string_view kind,
                                                 const std::string& reference) {
  const std::string key = access_.CacheKey() + std::string(kind);
  if (auto known = client_.contents.Find(key + reference)) {
    PC_TRY(budget_.Charge(known->size()));
    access_.NoteRead();
    return std::move(*known);
  }
  const std::string path = access_.PathOf(kind, reference);
  PC_ASSIGN(net::HttpResponse response,
            access_.Get({path, kind == "blobs" ? kMaxBlob : kMaxManifest}));
  if (response.status != 200) return access_.Failure(path, response);
  const std::string digest = DigestOf(response.body);
  if (IsDigest(reference) && digest != reference)
    return access_.MalformedResponse("GET " + access_.Origin() + path +
                                     ": the content has the digest " + digest);
  client_.contents.Put(key + digest, response.body, kRegistryCacheTtl, response.body.size());
  return std::move(response.body);
}

base::Result<doc::Value> Repository::Parse(std::string_view text, std::string_view what) {
  // Charge the memory before parsing. The number of JSON values is estimated by counting the
  // characters that can precede a value.
  const auto values =
      std::ranges::count_if(text, [](char c) { return c == ',' || c == ':' || c == '['; });
  PC_TRY(budget_.Charge(text.size() + static_cast<std::size_t>(values) * sizeof(doc::Value)));
  const auto parsed = json::Parse(text, arena_, {.max_depth = 200});
  if (parsed.ok() && parsed->is_map()) return *parsed;
  return access_.MalformedResponse(std::string(what) + " from " + image_.Name() +
                                   " is not a JSON object");
}

base::Result<Manifest> Repository::GetManifest(const std::string& reference) {
  PC_ASSIGN(const std::string text,
            GetContent("manifests", IsDigest(reference) ? reference : go::PathEscape(reference)));
  PC_ASSIGN(const doc::Value document, Parse(text, "the manifest"));
  return Manifest{document, DigestOf(text), text.size()};
}

base::Result<std::string> Repository::Resolve(const std::string& reference) {
  if (!IsDigest(reference)) {
    PC_TRY(access_.FindScheme());
    // If HEAD fails, fall back to GET. A HEAD response has no body that could explain the failure,
    // and some registries do not support HEAD.
    const auto head =
        access_.Get({access_.PathOf("manifests", go::PathEscape(reference)), 0, Read::Kind::kHead});
    if (head.ok() && head->status == 200 && IsDigest(head->content_digest))
      return head->content_digest;
    if (budget_.is_late() && !head.ok()) return head.error();
  }
  PC_ASSIGN(const Manifest manifest, GetManifest(reference));
  return manifest.digest;
}

base::Result<Manifest> Repository::GetChild(const doc::Value& descriptor) {
  PC_ASSIGN(const std::string digest, CheckedDigest(descriptor.StringAt("digest")));
  return GetManifest(digest);
}

base::Result<std::string> Repository::GetBlob(std::string_view digest) {
  PC_ASSIGN(const std::string checked, CheckedDigest(digest));
  return GetContent("blobs", checked);
}

base::Result<std::vector<doc::Value>> Repository::GetReferrers(const std::string& digest) {
  std::vector<doc::Value> out;
  std::string path = access_.PathOf("referrers", digest);
  for (int page = 0; page < kMaxReferrerPages; ++page) {
    auto response = access_.Get({path, kMaxManifest, Read::Kind::kReferrers});
    if (page == 0 && response.ok() && LacksReferrersApi(*response)) return out;
    if (response.ok() && response->status != 200) response = access_.Failure(path, *response);
    if (!response.ok()) return response.TakeError();
    PC_ASSIGN(const doc::Value index, Parse(response->body, "the list of referrers"));
    for (const doc::Value& descriptor : doc::Items(index, "manifests")) out.push_back(descriptor);
    const std::string link = NextLink(response->links);
    if (link.empty()) return out;
    PC_ASSIGN(const net::Endpoint current, net::ParseEndpoint(access_.Origin() + path));
    const auto next = net::ResolveLocation(current, link);
    if (!next.ok() || next->host != current.host)
      return access_.MalformedResponse("the list of referrers continues on another host");
    path = next->url.EscapedPath() + "?" + next->url.raw_query;
  }
  return base::Error(base::ErrorCode::kTooMany, "the list of referrers has more than " +
                                                    std::to_string(kMaxReferrerPages) + " pages");
}

base::Result<void> Repository::AddPlatformImages(const doc::Value& index, int& indexes_left,
                                                 std::vector<doc::Value>& out) {
  for (const doc::Value& descriptor : doc::Items(index, "manifests")) {
    if (!MayBePulled(descriptor)) continue;
    if (!DescribesIndex(descriptor)) {
      out.push_back(descriptor);
      continue;
    }
    if (--indexes_left < 0) {
      return base::Error(
          base::ErrorCode::kTooMany,
          "the image has more than " + std::to_string(kMaxNestedIndexes) + " nested indexes");
    }
    PC_ASSIGN(const Manifest nested, GetChild(descriptor));
    PC_TRY(AddPlatformImages(nested.document, indexes_left, out));
  }
  return {};
}

base::Result<std::string> Repository::GetMetadata(std::string_view written) {
  PC_ASSIGN(const ImageName given, ParseImageName(written));
  PC_ASSIGN(Manifest manifest, GetManifest(image_.digest));
  doc::MapBuilder out;
  const auto set = [&](std::string_view name, std::string_view text) {
    if (!text.empty()) out.Set(name, doc::MakeString(arena_, text));
  };
  set("image", written);
  set("resolvedImage",
      given.Name() + (given.tag.empty() ? "" : ":" + given.tag) + "@" + image_.digest);
  set("registry", given.host);
  set("repository", given.repository);
  set("identifier", given.reference());
  set("tag", given.tag);
  set("digest", image_.digest);
  if (manifest.document.Find("manifests") != nullptr) {
    std::vector<doc::Value> images;
    int indexes_left = kMaxNestedIndexes;
    PC_TRY(AddPlatformImages(manifest.document, indexes_left, images));
    if (images.empty()) {
      return base::Error(base::ErrorCode::kNotFound,
                         "no image for any platform in index " + std::string(written));
    }
    // The list is never shortened or left out. A policy would then take `config` for that of the
    // only platform.
    doc::ListBuilder platforms;
    for (const doc::Value& image : images) platforms.Add(PlatformEntry(image, given, arena_));
    out.Set("imageIndex", manifest.document);
    out.Set("platforms", platforms.Build(arena_));
    const auto preferred = std::ranges::find_if(images, IsDefaultPlatform);
    PC_ASSIGN(manifest, GetChild(preferred != images.end() ? *preferred : images.front()));
  }
  PC_ASSIGN(const std::string text,
            GetBlob(doc::MapAt(manifest.document, "config").StringAt("digest")));
  PC_ASSIGN(const doc::Value config, Parse(text, "the image configuration"));
  out.Set("manifest", manifest.document);
  out.Set("config", config);
  return json::ToString(out.Build(arena_));
}

}  // namespace portcullis::registry
