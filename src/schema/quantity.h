#ifndef PORTCULLIS_SCHEMA_QUANTITY_H_
#define PORTCULLIS_SCHEMA_QUANTITY_H_

// Kubernetes resource quantities ("500m", "1.5Gi", "1e3"): apimachinery's resource.Quantity with
// its two representations, which decide IsInteger (docs/spec/cel.md 16.4). A trivially copyable
// value; exact up to 38 significant digits, saturating beyond.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.h"
#include "base/hash.h"

namespace portcullis::schema {

class Quantity {
 public:
  enum class Format : std::uint8_t { kDecimalExponent, kBinarySI, kDecimalSI };

  Quantity() = default;  // 0, decimal SI

  // Errors carry Go's texts.
  static base::Result<Quantity> Parse(std::string_view text);
  // The same without building a message; `out` is set when it is true.
  static bool Parse(std::string_view text, Quantity& out);
  static bool IsValid(std::string_view text);
  // resource.NewQuantity(value, format).
  static Quantity FromInt(std::int64_t value, Format format);

  int Sign() const;
  // -1, 0, 1; exact across formats.
  int Compare(const Quantity& other) const;
  bool operator==(const Quantity& other) const { return Compare(other) == 0; }

  Quantity Add(const Quantity& other) const;
  Quantity Sub(const Quantity& other) const;
  Quantity Negated() const;
  // Products with a plain integer, for JMESPath and quota-like arithmetic; exact or saturating.
  Quantity Multiply(const Quantity& other) const;
  // The quotient, cut off behind as many decimals as the one of both has that has more: 10 / 3 is
  // 3, 10.0 / 3 is 3.3. The divisor must not be 0.
  Quantity Divide(const Quantity& divisor) const;
  // The value if it is a whole number of 64 bits, however it was written.
  std::optional<std::int64_t> Whole() const;

  // Returns true if the value is not a whole number, whatever its size.
  bool HasFraction() const;
  // AsInt64: nullopt when the representation is not "fast", or scaled below 1, or too large.
  std::optional<std::int64_t> AsInt64() const;
  bool IsInteger() const { return AsInt64().has_value(); }
  double AsApproximateFloat() const;
  // Quantity.Value(): rounded up to the next integer, saturating.
  std::int64_t Value() const;

  // Canonical text: "1500m", "1536Mi", "1k".
  std::string ToString() const;
  // True for a parsed value whose text counts as canonical already: it prints as it was written
  // ("00100", "1e+3"), and ToString does not apply.
  bool keeps_text() const { return keeps_text_; }
  // The text that Kubernetes prints for a parsed quantity; `text` must be valid.
  static std::string Canonical(std::string_view text);

  Format format() const { return format_; }
  // Is it held as int64 x 10^scale (apimachinery's fast representation)?
  bool fast() const { return fast_; }
  // The value is mantissa x 10^exponent.
  base::Int128 mantissa() const { return (static_cast<base::Int128>(high_) << 64) | low_; }
  std::int32_t exponent() const { return exponent_; }

 private:
  enum class Fault : std::uint8_t { kNone, kMalformed, kSuffix };
  static Fault Read(std::string_view text, Quantity& out);

  Quantity(base::Int128 mantissa, std::int32_t exponent, Format format, bool fast)
      : low_(static_cast<std::uint64_t>(mantissa)),
        high_(static_cast<std::int64_t>(mantissa >> 64)),
        exponent_(exponent),
        format_(format),
        fast_(fast) {}

  // Two halves, so that the type needs no 16-byte alignment.
  std::uint64_t low_ = 0;
  std::int64_t high_ = 0;
  std::int32_t exponent_ = 0;
  Format format_ = Format::kDecimalSI;
  bool fast_ = true;
  bool keeps_text_ = false;
};

}  // namespace portcullis::schema

#endif  // PORTCULLIS_SCHEMA_QUANTITY_H_
