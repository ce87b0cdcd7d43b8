#ifndef PORTCULLIS_TESTS_SIMULATION_OBJECTS_H_
#define PORTCULLIS_TESTS_SIMULATION_OBJECTS_H_

// Reads the objects and writes of the simulated API server, and fills in texts. All functions are
// pure.

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>

#include "api_server.h"
#include "doc/accessors.h"
#include "kube/reflector.h"

namespace portcullis::simulation {

using doc::FieldAt;
using doc::MapAt;
using doc::Value;
using kube::LabelsOf;
using kube::MetadataField;

inline constexpr std::string_view kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";
// Tools and mutate-existing rules add labels with this prefix, which are no part of the content.
inline constexpr std::string_view kToolPrefix = "tool.example.com/";
// A mutate-existing rule writes this label. Its values are numbers that never decrease.
inline constexpr std::string_view kMarkLabel = "tool.example.com/size";

// Replaces each %1 to %9.
inline std::string Fill(std::string_view text, std::initializer_list<std::string_view> parts) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '%') {
      out += parts.begin()[text[++i] - '1'];
    } else {
      out += text[i];
    }
  }
  return out;
}

inline std::string UidOf(const Value& object) { return std::string(MetadataField(object, "uid")); }
inline std::string TriggerUidOf(const Value& object) {
  return std::string(LabelsOf(object).StringAt("generate.kyverno.io/trigger-uid"));
}
inline std::string PolicyOf(const Value& object) {
  return std::string(LabelsOf(object).StringAt("generate.kyverno.io/policy-name"));
}
// Returns the object's namespace, or its name if it is a Namespace.
inline std::string_view HomeOf(const Value& object) {
  return MetadataField(object, object.StringAt("kind") == "Namespace" ? "name" : "namespace");
}
inline bool HasAnnotation(const Value& object, std::string_view name) {
  return !FieldAt(object, {"metadata", "annotations", name}).is_null();
}

inline bool IsByControllers(const Write& write) { return write.request.replica >= 0; }
// Returns whether the write is that of the mutate-existing rule for kMarkLabel.
inline bool IsMarking(const Write& write) {
  const std::string_view mark = LabelsOf(write.after).StringAt(kMarkLabel);
  return IsByControllers(write) && !mark.empty() &&
         mark != LabelsOf(write.before).StringAt(kMarkLabel);
}
inline bool IsByGeneration(const Write& write) {
  return IsByControllers(write) && !IsMarking(write);
}
// Returns whether the write concerns the namespace of the controllers' own state.
inline bool IsInternal(const Write& write) {
  return MetadataField(write.object(), "namespace") == "portcullis";
}

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_OBJECTS_H_
