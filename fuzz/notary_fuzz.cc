// Notary envelopes and revocation responses. The parts of an input are the bytes under test, PEM
// certificates, and the signed descriptor as JSON. CBOR must read as libcbor reads it.

#ifdef PORTCULLIS_HAS_LIBCBOR
#include <cbor.h>
#endif

#include "parts.h"
#include "signature/cbor.h"
#include "signature/decode.h"
#include "signature/notary.h"
#include "signature/notary_envelope.h"
#include "signature/revocation.h"

namespace portcullis::signature {
namespace {

#ifdef PORTCULLIS_HAS_LIBCBOR
void CompareItems(const Cbor& ours, const cbor_item_t* theirs) {
  PC_CHECK(static_cast<int>(ours.type) == static_cast<int>(cbor_typeof(theirs)));
  if (cbor_is_int(theirs)) {
    PC_CHECK(ours.number == cbor_get_int(theirs));
  } else if (cbor_isa_bytestring(theirs)) {
    PC_CHECK(ours.bytes == View(cbor_bytestring_handle(theirs), cbor_bytestring_length(theirs)));
  } else if (cbor_isa_string(theirs)) {
    PC_CHECK(ours.bytes == View(cbor_string_handle(theirs), cbor_string_length(theirs)));
  } else if (cbor_isa_array(theirs)) {
    PC_CHECK(ours.items.size() == cbor_array_size(theirs));
    for (std::size_t i = 0; i < ours.items.size(); ++i) {
      CompareItems(ours.items[i], cbor_array_handle(theirs)[i]);
    }
  } else if (cbor_isa_map(theirs)) {
    PC_CHECK(ours.items.size() == 2 * cbor_map_size(theirs));
    for (std::size_t i = 0; i < ours.items.size(); ++i) {
      const cbor_pair& pair = cbor_map_handle(theirs)[i / 2];
      CompareItems(ours.items[i], i % 2 == 0 ? pair.key : pair.value);
    }
  } else if (cbor_isa_tag(theirs)) {
    PC_CHECK(ours.number == cbor_tag_value(theirs));
    CompareItems(ours.items.at(0),
                 Owned<cbor_item_t>(cbor_tag_item(theirs), cbor_intermediate_decref).get());
  }
}

// libcbor 0.8 rejects the tags 6 to 20 as unassigned. COSE_Sign1 is 18.
bool HasNewTag(const Cbor& item) {
  bool found = item.type == Cbor::Type::kTag && item.number >= 6 && item.number <= 20;
  for (const Cbor& child : item.items) found = found || HasNewTag(child);
  return found;
}

// Only what we accept is compared: libcbor allocates whatever a length asks for.
void CompareWithLibcbor(std::string_view bytes) {
  if (bytes.starts_with('\xd2')) bytes.remove_prefix(1);
  const auto ours = ParseCbor(bytes);
  if (!ours.ok()) return;
  cbor_load_result result = {};
  const Owned<cbor_item_t> theirs(cbor_load(Octets(bytes), bytes.size(), &result),
                                  cbor_intermediate_decref);
  if (!theirs && HasNewTag(*ours)) return;
  PC_CHECK(theirs && result.read == bytes.size());
  CompareItems(*ours, theirs.get());
}
#endif

base::Result<void> Fuzz(std::string_view bytes, std::string_view pem, std::string_view descriptor) {
  const ErrorQueueGuard guard;
#ifdef PORTCULLIS_HAS_LIBCBOR
  CompareWithLibcbor(bytes);
#endif
  const Environment environment = {.now = 1800000000, .fetch = [&](const FetchRequest&) {
                                     return FetchResponse{200, std::string(bytes)};
                                   }};
  if (bytes.starts_with('\x30')) {
    PC_ASSIGN(const Certificates chain, CertificatesFromPem(pem));
    return CheckRevocation(chain, environment);
  }
  const char* type = bytes.starts_with('{') ? "application/jose+json" : "application/cose";
  PC_TRY(ReadNotaryEnvelope(bytes, type));
  base::Arena arena;
  PC_ASSIGN(const doc::Value fields, ParseObject(descriptor, "", arena));
  PC_ASSIGN(const NotaryVerifier verifier, NotaryVerifier::Create(pem));
  Descriptor target = {TextAt(fields, "mediaType"), TextAt(fields, "digest"),
                       CountAt(fields, "size").value_or(0)};
  PC_TRY(verifier.Verify(bytes, type, target, environment));
  target.digest.remove_suffix(1);
  PC_CHECK(!verifier.Verify(bytes, type, target, environment).ok());
  return {};
}

}  // namespace
}  // namespace portcullis::signature

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto parts = SplitParts(data, size);
  static_cast<void>(portcullis::signature::Fuzz(parts[0], parts[1], parts[2]));
  return 0;
}
