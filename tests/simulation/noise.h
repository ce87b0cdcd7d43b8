#ifndef PORTCULLIS_TESTS_SIMULATION_NOISE_H_
#define PORTCULLIS_TESTS_SIMULATION_NOISE_H_

// Content that makes a recorded request large. The function is pure.

#include <cstddef>
#include <string>

#include "go/encoding.h"
#include "seeded_scheduler.h"

namespace portcullis::simulation {

// Returns `bytes` random bytes in base64. gzip cannot compress that text below `bytes`.
inline std::string Noise(std::size_t bytes) {
  Dice dice(1);
  std::string noise(bytes, ' ');
  for (char& byte : noise) byte = static_cast<char>(dice.Below(256));
  return go::Base64Encode(noise);
}

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_NOISE_H_
