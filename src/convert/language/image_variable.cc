// Translates the `images` variable of classic rules, such as `images.containers.NAME.registry`, by
// splitting the image string. CEL's `image()` is not used, because it spells Docker Hub
// differently: index.docker.io and library/nginx.

#include <algorithm>

#include "convert/language/scope.h"

namespace portcullis::convert {
namespace {

constexpr std::string_view kContainerLists[] = {"containers", "initContainers",
                                                "ephemeralContainers"};
constexpr std::string_view kRegistryPrefix = "^([^/]*[.:A-Z][^/]*|localhost)/";

// This regular expression matches a valid image reference. CEL's isImage is not used, because it
// has other rules and the API server lacks it.
constexpr std::string_view kImageReference =
    R"(^(\b[a-zA-Z0-9-]+\b(\.\b[a-zA-Z0-9-]+\b)*(:\d+)?/)?[a-z0-9]+(([./_]|__|-+)[a-z0-9]+)*)"
    R"((:\w[\w.-]{0,127})?(@sha(256:[0-9a-f]{64}|384:[0-9a-f]{96}|512:[0-9a-f]{128}))?$)";

Expr PartOfText(const Expr& text, std::string_view separator, std::int64_t index) {
  return Index(Method(text, "split", {Text(separator)}), Int(index), Type::kString);
}

Cases ImageMember(const Expr& container, const Expr& key, Job& job) {
  const Expr part = ImagePart(Select(container, "image", false, Type::kString), key->text);
  if (key->op != Op::kString || part == nullptr)
    return job.Decline("this member of `images` is not converted");
  Shape shape = Shape::OfName();
  shape.is_name = key->text != "tag";
  if (key->text != "digest" && key->text != "tag") return Always(part, shape);
  return Choose(Equal(part, Text("")), Always(State::kMissing), Always(part, shape));
}

// Returns the shape of one entry of `images`. Its CEL value is the container, and its members are
// computed from the container's image.
Shape ImageShape(Job& job) {
  Shape shape = Shape::Of(Type::kMap);
  shape.member_of = [&job](const Expr& value, const Expr& key) {
    return ImageMember(value, key, job);
  };
  return shape;
}

Shape ImageGroupShape(Job& job) {
  Shape shape = Shape::Of(Type::kMap);
  shape.item = std::make_shared<const Shape>(ImageShape(job));
  return shape;
}

// Translates one group of `images`, such as `images.containers`, which maps container names to
// images.
Cases ImageGroup(const Expr& list, Job& job) {
  Shape shape = ImageGroupShape(job);
  shape.member = [list, &job](const Expr& name) {
    // If the key is `element.name` in a loop over these same containers, use the element without
    // searching for it.
    const Expr& path = list->op == Op::kOrValue ? list->args[0] : list;
    if (name->op == Op::kSelect && name->args[0]->range == path->key &&
        Is(name->args[1], Op::kString, "name"))
      return Always(name->args[0], ImageShape(job));
    const Expr c = NewLocal("c");
    const Expr is_named = Equal(Select(c, "name", false, Type::kString), name);
    const Expr container = Index(Loop("filter", list, c, is_named), Int(0));
    return Choose(Loop("exists", list, c, is_named), Always(container, ImageShape(job)),
                  Always(State::kMissing));
  };
  shape.values = [list, &job] {
    const Expr sorted = Method(list, "sortBy", {Name("c"), Select(Name("c"), "name")}, Type::kList);
    return Always(sorted, Shape::OfList(ImageShape(job)));
  };
  const Expr entry = Map({Select(Name("c"), "name"), Name("c")});
  const Expr by_name = Method(list, "transformMapEntry", {Name("i"), Name("c"), entry}, Type::kMap);
  return Choose(Equal(Size(list), Int(0)), Always(State::kMissing), Always(by_name, shape));
}

}  // namespace

Expr ImagePart(const Expr& image, std::string_view name) {
  const auto find = [](const Expr& text, std::string_view regex) {
    return Method(text, "find", {Text(regex)}, Type::kString);
  };
  const auto part = [&](std::string_view other) { return ImagePart(image, other); };
  const Expr is_pinned = Test(image, "contains", Text("@"));
  const Expr unpinned = PartOfText(image, "@", 0);
  if (name == "registry") {
    return If(Test(image, "matches", Text(kRegistryPrefix)), PartOfText(image, "/", 0),
              Text("docker.io"));
  }
  if (name == "path") {
    const Expr start = Size(find(image, kRegistryPrefix));
    return find(Method(image, "substring", {start}, Type::kString), "^[^:@]*");
  }
  if (name == "name") return PartOfText(find(unpinned, "[^/]*$"), ":", 0);
  if (name == "digest") return If(is_pinned, PartOfText(image, "@", 1), Text(""));
  if (name == "tag") {
    return If(Test(unpinned, "matches", Text(":[^/]*$")), find(unpinned, "[^:]*$"),
              If(is_pinned, Text(""), Text("latest")));
  }
  if (name != "reference" && name != "referenceWithTag") return nullptr;
  const Expr repository = Plus(Plus(part("registry"), Text("/")), part("path"));
  const Expr tag = Plus(Text(":"), part("tag"));
  return Plus(repository,
              name == "reference" ? If(is_pinned, Plus(Text("@"), part("digest")), tag) : tag);
}

Cases NormalizedImage(const Expr& image) {
  return Choose(Test(image, "matches", Text(kImageReference)),
                Always(ImagePart(image, "reference"), Shape::OfName()), Always(State::kError));
}

Cases ImagesVariable(const Cases& object, Job& job) {
  const auto is_pod_spec = [](const Cases& spec) {
    const Shape shape = ShapeOf(spec);
    return !shape.schemas.empty() && std::ranges::all_of(shape.schemas, [](const auto* schema) {
      return schema->type_name.ends_with(".PodSpec");
    });
  };
  Cases spec = Member(object, "spec");
  if (const Cases job_spec = Member(Member(spec, "jobTemplate"), "spec");
      !ShapeOf(job_spec).schemas.empty())
    spec = job_spec;
  if (!is_pod_spec(spec)) spec = Member(Member(spec, "template"), "spec");
  if (!is_pod_spec(spec))
    return job.Decline("`images` is only converted for one kind of workload",
                       "write one rule for each kind");
  Expr all = List({});
  for (const std::string_view name : kContainerLists)
    all = Plus(all, ValueOf(Member(spec, name), List({})));
  const Expr is_valid = All(all, "c", [](const Expr& c) {
    return Test(Select(c, "image", false, Type::kString), "matches", Text(kImageReference));
  });
  Cases images = WithMembers("images", [spec, &job](const Expr& key) {
    if (key->op != Op::kString) return job.Decline("the group of `images` is computed");
    if (std::ranges::count(kContainerLists, key->text) == 0) return Always(State::kMissing);
    return ImageGroup(ValueOf(Member(spec, key->text), List({})), job);
  });
  images[0].shape.values = [spec, &job] {
    Expr groups = List({});
    for (const std::string_view name : {"containers", "ephemeralContainers", "initContainers"}) {
      const Cases group = ImageGroup(ValueOf(Member(spec, name), List({})), job);
      groups = Plus(groups, If(When(group, State::kValue), List({ValueOf(group)}), List({})));
    }
    return Always(groups, Shape::OfList(ImageGroupShape(job)));
  };
  return Choose(Variable("imagesAreValid", is_valid), images, Always(State::kFatal));
}

}  // namespace portcullis::convert
