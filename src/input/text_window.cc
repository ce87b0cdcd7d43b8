#include <fcntl.h>
#include <unistd.h>
#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>

#include "base/read_files.h"
#include "base/text.h"
#include "input/document_stream.h"
#include "yaml/events.h"

namespace portcullis::input {
namespace {

constexpr std::size_t kFirstRead = std::size_t{256} * 1024;

Encoding EncodingOf(std::string_view bytes) {
  if (bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF")) return Encoding::kUtf16;
  return bytes.starts_with("\xEF\xBB\xBF") ? Encoding::kUtf8WithMark : Encoding::kUtf8;
}

// Reads the file until it ends, or until the text has at least `enough` bytes.
base::Result<std::string> ReadDecoded(const InputFile& file, std::size_t enough,
                                      Encoding* encoding) {
  TextWindow window;
  PC_TRY(window.Open(file));
  if (encoding != nullptr) *encoding = window.encoding();
  std::string out;
  out.reserve(file.size);
  for (out = window.text(); !window.at_end() && out.size() < enough; out += window.text()) {
    window.Consume(window.text().size());
    PC_TRY(window.ReadMore());
  }
  return out;
}

}  // namespace

base::Result<void> TextWindow::Open(const InputFile& file) {
  Close();
  path_ = file.path;
  expected_size_ = file.size;
  if (file.text) {
    // A text in memory is viewed where it is, unless it must be decoded.
    encoding_ = EncodingOf(*file.text);
    is_lasting_ = encoding_ != Encoding::kUtf16;
    text_ = yaml::ToUtf8(*file.text, &buffer_);
    return {};
  }
  if (file.spool != nullptr) {
    fd_ = file.spool->fd();
    owns_fd_ = false;
  } else {
    base::NoteRead(file.path);
    fd_ = ::open(file.path.c_str(), O_RDONLY | O_CLOEXEC);
    owns_fd_ = true;
    if (fd_ < 0) {
      base::Error error(base::ErrorCode::kIo, "open " + file.path + ": " + std::strerror(errno));
      error.span.file = file.path;
      return error;
    }
  }
  eof_ = false;
  PC_TRY(Fill(kFirstRead));
  encoding_ = EncodingOf(buffer_);
  if (encoding_ == Encoding::kUtf16) {
    // UTF-16 is rare and small: it is decoded as a whole.
    while (!eof_) PC_TRY(ReadMore());
    std::string decoded;
    yaml::ToUtf8(buffer_, &decoded);
    buffer_ = std::move(decoded);
    text_ = buffer_;
  } else if (encoding_ == Encoding::kUtf8WithMark) {
    text_.remove_prefix(3);
  }
  return {};
}

void TextWindow::Close() {
  if (owns_fd_ && fd_ >= 0) ::close(fd_);
  fd_ = -1;
  owns_fd_ = false;
  eof_ = true;
  offset_ = 0;
  buffer_.clear();
  if (buffer_.capacity() > 4 * kFirstRead) std::string().swap(buffer_);
  text_ = {};
  is_lasting_ = false;
  line_ = 1;
  column_ = 0;
}

std::string_view TextWindow::lines() const {
  if (eof_) return text_;
  const std::size_t last = text_.rfind('\n');
  return last == std::string_view::npos ? std::string_view() : text_.substr(0, last + 1);
}

base::Result<void> TextWindow::ReadMore() {
  if (eof_) return {};
  buffer_.erase(0, buffer_.size() - text_.size());
  return Fill(std::max(kFirstRead, buffer_.size()));
}

base::Result<void> TextWindow::Fill(std::size_t bytes) {
  const std::size_t end = buffer_.size() + bytes;
  if (expected_size_ > kFirstRead) buffer_.reserve(end);
  text_ = buffer_;
  while (buffer_.size() < end && !eof_) {
    // In pieces: memory that the rest of the file does not need is never touched.
    const std::size_t before = buffer_.size();
    // resize() clears the piece, which for a small file would cost more than parsing it.
    constexpr std::size_t kProbe = 64;
    const std::size_t expected =
        offset_ <= expected_size_ ? expected_size_ - offset_ + kProbe : offset_ * 8;
    const std::size_t piece = std::min({kFirstRead, end - before, expected});
    buffer_.resize(before + piece);
    // pread leaves the position of a spool that several passes share alone.
    const ssize_t n = ::pread(fd_, buffer_.data() + before, piece, static_cast<off_t>(offset_));
    const bool interrupted = n < 0 && errno == EINTR;
    buffer_.resize(before + static_cast<std::size_t>(std::max<ssize_t>(n, 0)));
    text_ = buffer_;
    if (interrupted) continue;
    if (n < 0) {
      base::Error error(base::ErrorCode::kIo, "read " + path_ + ": " + std::strerror(errno));
      error.span.file = path_;
      eof_ = true;
      return error;
    }
    eof_ = n == 0;
    offset_ += static_cast<std::uint64_t>(n);
  }
  return {};
}

void TextWindow::Consume(std::size_t bytes) {
  const std::string_view consumed = text_.substr(0, bytes);
  const std::size_t line_feeds = base::CountByte(consumed, '\n');
  line_ += static_cast<std::uint32_t>(line_feeds);
  if (line_feeds != 0) column_ = 0;
  const std::size_t line_start = line_feeds == 0 ? 0 : consumed.rfind('\n') + 1;
  column_ += static_cast<std::uint32_t>(base::CountCodePoints(consumed.substr(line_start)));
  text_.remove_prefix(consumed.size());
}

base::Result<std::string> ReadWhole(const InputFile& file, Encoding* encoding) {
  return ReadDecoded(file, std::string::npos, encoding);
}

std::string ReadStart(const std::string& path) {
  constexpr std::size_t kEnough = std::size_t{1} << 20;
  if (std::error_code error; !std::filesystem::is_regular_file(path, error)) return {};
  return ReadDecoded({.path = path}, kEnough, nullptr).value_or("");
}

}  // namespace portcullis::input
