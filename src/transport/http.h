#ifndef PORTCULLIS_TRANSPORT_HTTP_H_
#define PORTCULLIS_TRANSPORT_HTTP_H_

// HTTP/1.1 without a socket: texts of a connection go in, whole requests come out, however the
// texts were cut.
//
//   HttpReader reader(limits);
//   reader.Feed(text);                                  // borrowed until Next() gives kMore
//   HttpRequest request;
//   while (reader.Next(&request) == HttpReader::Step::kRequest) Answer(request);
//
// A request that lies in one text is not copied. What is odd is refused and not guessed at: the
// grammar is that of llhttp in its strict mode, and beside it lines end with CR LF and headers are
// not folded, so that no other reader of the same bytes sees other requests.
//
// Limits are checked before memory is taken. One reader for each connection; one thread.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace portcullis::transport {

struct HttpLimits {
  std::size_t head = std::size_t{16} << 10;  // bytes of the request line and the headers
  std::size_t body = std::size_t{8} << 20;
};

// Valid until the next call of the reader.
struct HttpRequest {
  std::string_view method;  // "POST"
  std::string_view target;  // as it was sent: "/validate/fail?timeout=10s"
  std::string_view content_type;
  std::string_view traceparent;
  std::string_view body;
  bool keep_alive = true;  // the client wants to send more on this connection
};

// Why nothing more can be read from a connection, with the status that says so.
struct HttpProblem {
  int status = 0;  // 0: there is none
  const char* text = "";
};

class HttpReader {
 public:
  enum class Step : std::uint8_t {
    kRequest,
    kMore,      // everything was taken in: feed the next text
    kContinue,  // the client waits for "100 Continue" before it sends the body; call Next() again
    kProblem,   // see problem(); the connection is of no more use
  };

  explicit HttpReader(const HttpLimits& limits);
  ~HttpReader();
  HttpReader(const HttpReader&) = delete;
  HttpReader& operator=(const HttpReader&) = delete;

  void Feed(std::string_view text) { rest_ = text; }
  Step Next(HttpRequest* out);
  // What was fed and belongs to no request so far. Who does not go on now keeps it, and feeds it
  // later.
  std::string_view rest() const { return rest_; }

  const HttpProblem& problem() const { return problem_; }
  // Whether a part of a request was read, and waits for the rest.
  bool in_request() const { return stage_ == Stage::kBody || !saved_head_.empty(); }
  // Whether the head of a request was read, and its body has not come yet.
  bool in_body() const { return stage_ == Stage::kBody; }
  // Bytes that are kept until the rest of a request comes.
  std::size_t buffered() const { return saved_head_.size() + saved_body_.size(); }
  // The Content-Length of the current request, or 0 if it has none.
  std::uint64_t announced_size() const { return body_size_; }
  // Frees the body. Unless that request was read to its end, nothing may be fed afterwards.
  void Discard() { std::string().swap(saved_body_); }

 private:
  enum class Stage : std::uint8_t { kHead, kBody, kDone, kFailed };
  struct Parser;

  Step Fail(int status, const char* text);
  // The whole head, or nothing if its end has not come.
  std::string_view TakeHead();
  bool ReadHead(std::string_view head);
  Step ReadBody(HttpRequest* out);
  Step ReadChunks(HttpRequest* out);
  Step Give(std::string_view body, HttpRequest* out);
  // Takes the texts of the head into memory of our own, for the rest of the request comes later.
  void KeepHead();
  void StartNext();

  HttpLimits limits_;
  std::unique_ptr<Parser> parser_;
  Stage stage_ = Stage::kHead;
  HttpProblem problem_;
  std::string_view rest_;  // fed and not yet read
  std::string_view head_;  // of the current request; in the fed text or in saved_head_
  std::string saved_head_;
  std::string saved_body_;
  HttpRequest request_;  // views into head_
  std::uint64_t body_size_ = 0;
  bool chunked_ = false;
  bool awaits_continue_ = false;
};

struct HttpAnswer {
  int status = 200;
  std::string_view content_type = {};
  std::string_view headers = {};  // more of them, each with its CR LF
  std::string_view body = {};
  bool keep_alive = true;
  bool without_body = false;  // to a HEAD: the body's size alone
};

void AppendAnswer(std::string& out, const HttpAnswer& answer);

// "Not Found" for 404.
std::string_view StatusText(int status);

}  // namespace portcullis::transport

#endif  // PORTCULLIS_TRANSPORT_HTTP_H_
