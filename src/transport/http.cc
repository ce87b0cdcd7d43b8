#include "transport/http.h"

#include <llhttp.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/strings.h"

namespace portcullis::transport {
namespace {

// What a connection keeps for its next request; more is given back.
constexpr std::size_t kKeptBytes = std::size_t{16} << 10;

constexpr std::string_view kEndOfHead = "\r\n\r\n";

// Whether every line ends with CR LF and none continues the one before.
bool HasPlainLines(std::string_view head) {
  for (std::size_t at = head.find('\n'); at != std::string_view::npos;
       at = head.find('\n', at + 1)) {
    if (at == 0 || head[at - 1] != '\r') return false;
    if (at + 1 < head.size() && (head[at + 1] == ' ' || head[at + 1] == '\t')) return false;
  }
  return true;
}

std::string_view Trimmed(std::string_view text) {
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}

}  // namespace

struct HttpReader::Parser {
  llhttp_t state;
  std::string_view url, name, value;
  HttpRequest* request = nullptr;
  std::string* body = nullptr;  // of chunks
  std::size_t body_limit = 0;
  bool too_large = false;
  bool expects_continue = false;
  bool head_done = false;
  bool message_done = false;

  static Parser& Of(llhttp_t* state) { return *static_cast<Parser*>(state->data); }

  // The head is one text, so each piece of it comes at once.
  static int OnUrl(llhttp_t* state, const char* at, std::size_t size) {
    Of(state).request->target = {at, size};
    return 0;
  }
  static int OnName(llhttp_t* state, const char* at, std::size_t size) {
    Of(state).name = {at, size};
    return 0;
  }
  static int OnValue(llhttp_t* state, const char* at, std::size_t size) {
    Parser& self = Of(state);
    // What follows a body in chunks is no header.
    if (self.head_done) return 0;
    const std::string_view value = Trimmed({at, size});
    if (base::EqualsIgnoringCase(self.name, "content-type")) self.request->content_type = value;
    if (base::EqualsIgnoringCase(self.name, "traceparent")) self.request->traceparent = value;
    if (base::EqualsIgnoringCase(self.name, "expect"))
      self.expects_continue = base::EqualsIgnoringCase(value, "100-continue");
    return 0;
  }
  static int OnHeadComplete(llhttp_t* state) {
    Of(state).head_done = true;
    return 0;
  }
  static int OnBody(llhttp_t* state, const char* at, std::size_t size) {
    Parser& self = Of(state);
    if (self.body == nullptr) return 0;
    if (self.body->size() + size > self.body_limit) {
      self.too_large = true;
      return -1;
    }
    self.body->append(at, size);
    return 0;
  }
  static int OnMessageComplete(llhttp_t* state) {
    Of(state).message_done = true;
    // What follows belongs to the next request.
    return HPE_PAUSED;
  }

  static const llhttp_settings_t& Settings() {
    static const llhttp_settings_t settings = [] {
      llhttp_settings_t made;
      llhttp_settings_init(&made);
      made.on_url = OnUrl;
      made.on_header_field = OnName;
      made.on_header_value = OnValue;
      made.on_headers_complete = OnHeadComplete;
      made.on_body = OnBody;
      made.on_message_complete = OnMessageComplete;
      return made;
    }();
    return settings;
  }

  void Start(HttpRequest* to) {
    llhttp_init(&state, HTTP_REQUEST, &Settings());
    state.data = this;
    request = to;
    body = nullptr;
    too_large = expects_continue = head_done = message_done = false;
  }
};

HttpReader::HttpReader(const HttpLimits& limits)
    : limits_(limits), parser_(std::make_unique<Parser>()) {}

HttpReader::~HttpReader() = default;

HttpReader::Step HttpReader::Fail(int status, const char* text) {
  stage_ = Stage::kFailed;
  problem_ = {status, text};
  return Step::kProblem;
}

void HttpReader::StartNext() {
  stage_ = Stage::kHead;
  head_ = {};
  saved_head_.clear();
  if (saved_body_.capacity() > kKeptBytes) std::string().swap(saved_body_);
  saved_body_.clear();
}

std::string_view HttpReader::TakeHead() {
  if (saved_head_.empty()) {
    // Clients may send empty lines between requests.
    while (!rest_.empty() && (rest_[0] == '\r' || rest_[0] == '\n')) rest_.remove_prefix(1);
    const std::size_t end = rest_.find(kEndOfHead);
    if (end != std::string_view::npos) {
      const std::string_view head = rest_.substr(0, end + kEndOfHead.size());
      rest_.remove_prefix(head.size());
      return head;
    }
    saved_head_ = rest_.substr(0, limits_.head + 1);
    rest_ = {};
    return {};
  }
  const std::size_t before = saved_head_.size();
  saved_head_.append(rest_.substr(0, limits_.head + 1 - std::min(before, limits_.head)));
  const std::size_t end =
      saved_head_.find(kEndOfHead, before - std::min(before, kEndOfHead.size() - 1));
  if (end == std::string::npos) {
    rest_ = {};
    return {};
  }
  saved_head_.resize(end + kEndOfHead.size());
  rest_.remove_prefix(saved_head_.size() - before);
  return saved_head_;
}

bool HttpReader::ReadHead(std::string_view head) {
  request_ = HttpRequest();
  parser_->Start(&request_);
  if (!HasPlainLines(head)) {
    Fail(400, "a header line is folded or does not end with CR LF");
    return false;
  }
  const llhttp_errno_t result = llhttp_execute(&parser_->state, head.data(), head.size());
  const llhttp_t& state = parser_->state;
  if ((result != HPE_OK && result != HPE_PAUSED) || !parser_->head_done) {
    const char* reason = llhttp_get_error_reason(&state);
    Fail(400, reason == nullptr || *reason == '\0' ? "the request cannot be read" : reason);
    return false;
  }
  if (state.http_major != 1) {
    Fail(505, "only HTTP/1.1 is supported");
    return false;
  }
  if (state.upgrade != 0) {
    Fail(400, "protocol upgrades are not supported");
    return false;
  }
  head_ = head;
  request_.method = llhttp_method_name(static_cast<llhttp_method_t>(state.method));
  request_.keep_alive = llhttp_should_keep_alive(&state) == 1;
  chunked_ = (state.flags & F_CHUNKED) != 0;
  body_size_ = (state.flags & F_CONTENT_LENGTH) != 0 ? state.content_length : 0;
  if (body_size_ > limits_.body) {
    Fail(413, "the body is too large");
    return false;
  }
  awaits_continue_ = parser_->expects_continue && (chunked_ || body_size_ != 0);
  return true;
}

HttpReader::Step HttpReader::Next(HttpRequest* out) {
  if (stage_ == Stage::kFailed) return Step::kProblem;
  if (stage_ == Stage::kDone) StartNext();
  if (stage_ == Stage::kHead) {
    const std::string_view head = TakeHead();
    if (std::max(head.size(), saved_head_.size()) > limits_.head) {
      return Fail(431, "the headers are too large");
    }
    if (head.empty()) return Step::kMore;
    if (!ReadHead(head)) return Step::kProblem;
    stage_ = Stage::kBody;
  }
  if (awaits_continue_) {
    awaits_continue_ = false;
    // Who sent a part of the body already does not wait.
    if (rest_.empty()) return Step::kContinue;
  }
  return chunked_ ? ReadChunks(out) : ReadBody(out);
}

HttpReader::Step HttpReader::ReadBody(HttpRequest* out) {
  const std::size_t missing = static_cast<std::size_t>(body_size_) - saved_body_.size();
  const std::string_view piece = rest_.substr(0, missing);
  rest_.remove_prefix(piece.size());
  if (saved_body_.empty() && piece.size() == missing) return Give(piece, out);
  saved_body_.append(piece);
  if (piece.size() == missing) return Give(saved_body_, out);
  KeepHead();
  return Step::kMore;
}

HttpReader::Step HttpReader::ReadChunks(HttpRequest* out) {
  Parser& parser = *parser_;
  parser.body = &saved_body_;
  parser.body_limit = limits_.body;
  const llhttp_errno_t result = llhttp_execute(&parser.state, rest_.data(), rest_.size());
  if (parser.too_large) return Fail(413, "the body is too large");
  if (parser.message_done && result == HPE_PAUSED) {
    const char* end = llhttp_get_error_pos(&parser.state);
    rest_.remove_prefix(static_cast<std::size_t>(end - rest_.data()));
    return Give(saved_body_, out);
  }
  if (result != HPE_OK) return Fail(400, "invalid chunked encoding");
  rest_ = {};
  KeepHead();
  return Step::kMore;
}

HttpReader::Step HttpReader::Give(std::string_view body, HttpRequest* out) {
  request_.body = body;
  *out = request_;
  stage_ = Stage::kDone;
  return Step::kRequest;
}

void HttpReader::KeepHead() {
  if (!saved_head_.empty()) return;
  saved_head_ = head_;
  const auto move = [&](std::string_view& text) {
    if (text.empty()) return;
    text = std::string_view(saved_head_)
               .substr(static_cast<std::size_t>(text.data() - head_.data()), text.size());
  };
  move(request_.target);
  move(request_.content_type);
  move(request_.traceparent);
  head_ = saved_head_;
}

std::string_view StatusText(int status) {
  constexpr std::pair<int, std::string_view> kTexts[] = {
      {200, "OK"},
      {307, "Temporary Redirect"},
      {400, "Bad Request"},
      {403, "Forbidden"},
      {404, "Not Found"},
      {405, "Method Not Allowed"},
      {408, "Request Timeout"},
      {413, "Payload Too Large"},
      {415, "Unsupported Media Type"},
      {417, "Expectation Failed"},
      {431, "Request Header Fields Too Large"},
      {500, "Internal Server Error"},
      {503, "Service Unavailable"},
      {505, "HTTP Version Not Supported"},
  };
  for (const auto& [code, text] : kTexts) {
    if (code == status) return text;
  }
  return "Unknown";
}

void AppendAnswer(std::string& out, const HttpAnswer& answer) {
  const auto number = [&out](std::size_t value) {
    char digits[24];
    const auto end = std::to_chars(digits, digits + sizeof digits, value);
    out.append(digits, end.ptr);
  };
  out += "HTTP/1.1 ";
  number(static_cast<std::size_t>(answer.status));
  out += ' ';
  out += StatusText(answer.status);
  out += "\r\n";
  if (!answer.content_type.empty()) {
    out += "Content-Type: ";
    out += answer.content_type;
    out += "\r\n";
  }
  out += answer.headers;
  out += "Content-Length: ";
  number(answer.body.size());
  out += answer.keep_alive ? "\r\n\r\n" : "\r\nConnection: close\r\n\r\n";
  if (!answer.without_body) out += answer.body;
}

}  // namespace portcullis::transport
