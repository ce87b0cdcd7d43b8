#ifndef PORTCULLIS_KUBE_SERVER_CLOCK_H_
#define PORTCULLIS_KUBE_SERVER_CLOCK_H_

// Tells the API server's time, so that this machine's clock is never compared with a timestamp of
// the API server or of another replica. For example, a node whose clock is an hour ahead must not
// delete an object an hour before its TTL ends. Measure waiting on the monotonic clock instead.
//
// The clock starts at this machine's time, and then advances with the monotonic clock. The `Date`
// header of a response (RFC 9110, section 6.6.1) has whole seconds, so it corrects the clock only
// if the two contradict each other. A corrected clock lags by up to a second, and later responses
// reduce the lag. The class is thread-safe.

#include <chrono>
#include <cstdint>
#include <mutex>
#include <string_view>

namespace portcullis::kube {

class ServerClock {
 public:
  using Time = std::chrono::sys_time<std::chrono::microseconds>;
  using Monotonic = std::chrono::steady_clock;

  // `guess` is the time that the clock shows at `now`, until a response contradicts it.
  explicit ServerClock(
      std::chrono::system_clock::time_point guess = std::chrono::system_clock::now(),
      Monotonic::time_point now = Monotonic::now());

  // Takes the `Date` header of a response, such as "Sat, 09 Jan 2027 00:41:18 GMT". The API server
  // has written it between `sent` and `received`. Any other text is ignored.
  void Observe(std::string_view date, Monotonic::time_point sent, Monotonic::time_point received);

  // Returns the API server's time. Each result is later than the last one, unless the clock has
  // been set back by more than two seconds.
  Time Now(Monotonic::time_point now = Monotonic::now());
  // Returns the result of Now in whole seconds since 1970.
  std::int64_t NowSeconds() { return UnixSeconds(Now()); }

  static std::int64_t UnixSeconds(Time time) {
    return std::chrono::floor<std::chrono::seconds>(time).time_since_epoch().count();
  }

 private:
  std::mutex mutex_;
  // The API server's time when the monotonic clock showed zero.
  Time origin_;
  // The last result of Now.
  Time last_;
};

}  // namespace portcullis::kube

#endif  // PORTCULLIS_KUBE_SERVER_CLOCK_H_
