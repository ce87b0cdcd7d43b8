#include <array>
#include <string>

#include "base/strings.h"
#include "base/text.h"
#include "base/work_meter.h"
#include "doc/expansion.h"
#include "jmespath/jmespath.h"
#include "jmespath/syntax.h"
#include "json/json.h"

namespace portcullis::jmespath::syntax {

std::string_view TokenName(TokenType type) {
  static constexpr std::array<std::string_view, 32> kNames = {"tUnknown",
                                                              "tStar",
                                                              "tDot",
                                                              "tFilter",
                                                              "tFlatten",
                                                              "tLparen",
                                                              "tRparen",
                                                              "tLbracket",
                                                              "tRbracket",
                                                              "tLbrace",
                                                              "tRbrace",
                                                              "tOr",
                                                              "tPipe",
                                                              "tNumber",
                                                              "tUnquotedIdentifier",
                                                              "tQuotedIdentifier",
                                                              "tComma",
                                                              "tColon",
                                                              "tLT",
                                                              "tLTE",
                                                              "tGT",
                                                              "tGTE",
                                                              "tEQ",
                                                              "tNE",
                                                              "tJSONLiteral",
                                                              "tStringLiteral",
                                                              "tCurrent",
                                                              "tExpref",
                                                              "tAnd",
                                                              "tNot",
                                                              "tVariable",
                                                              "tEOF"};
  return kNames[static_cast<std::size_t>(type)];
}

namespace {

bool IsIdentifierStart(char c) { return base::IsLetter(c) || c == '_'; }

// A character as messages show it: '$', '\u00e9'.
std::string QuotedCharacter(std::string_view text, std::size_t at) {
  const char32_t code = base::DecodeRune(text, at).code;
  std::string out = "'";
  if (!base::AppendEscape(code, "abfnrtv\\", out)) {
    const std::size_t digits = code >= 0x10000 ? 8 : code >= 0x80 ? 4 : 2;
    if (code >= 0x20 && code < 0x7F) {
      out += static_cast<char>(code);
    } else {
      out += digits == 8 ? "\\U" : digits == 4 ? "\\u" : "\\x";
      base::AppendHex(out, code, digits);
    }
  }
  return out + "'";
}

// Upper bounds of the memory that an expression takes, with its syntax tree and its program.
constexpr std::size_t kBytesToCompileExpression = 2600;
constexpr std::size_t kBytesToKeepByte = 12;  // a literal list has a value for two bytes
constexpr std::size_t kBytesToCompileToken = 400;

std::size_t BytesToCompile(TokenType type) {
  if (type == TokenType::kDot) return sizeof(Token);  // the name behind it counts for the step
  const bool is_projection = type == TokenType::kFlatten || type == TokenType::kStar;
  return is_projection ? 2 * kBytesToCompileToken : kBytesToCompileToken;
}

class Lexer {
 public:
  Lexer(std::string_view text, const ParseOptions& options, base::Arena& arena)
      : text_(text), options_(options), arena_(arena) {}

  base::Result<std::vector<Token>> Run() {
    PC_TRY(Charge(kBytesToCompileExpression + text_.size() * kBytesToKeepByte));
    std::vector<Token> tokens;
    tokens.reserve(text_.size() / 4 + 4);
    while (at_ < text_.size()) {
      const std::size_t start = at_;
      const char c = text_[at_++];
      if (c == ' ' || c == '\t' || c == '\n' || c == '\r') continue;
      Token token;
      token.offset = static_cast<std::uint32_t>(start);
      if (IsIdentifierStart(c) || IsHole(start)) {
        at_ = start;
        token.type = TokenType::kUnquotedIdentifier;
        token.text = TakeName();
        CountHoles(token);
      } else if (c == '$' && options_.variables && at_ < text_.size() &&
                 IsIdentifierStart(text_[at_])) {
        token.type = TokenType::kVariable;
        token.text = TakeName();
      } else if (base::IsDigit(c) || c == '-') {
        while (at_ < text_.size() && base::IsDigit(text_[at_])) ++at_;
        token.type = TokenType::kNumber;
        token.text = text_.substr(start, at_ - start);
      } else if (c == '"' || c == '\'' || c == '`') {
        PC_TRY(ReadQuoted(c, token));
      } else {
        token.type = Punctuation(c);
        if (token.type == TokenType::kEOF) {
          return SyntaxErrorAt("Unknown char: " + QuotedCharacter(text_, start), start);
        }
      }
      PC_TRY(Charge(BytesToCompile(token.type)));
      tokens.push_back(token);
    }
    Token end;
    end.offset = static_cast<std::uint32_t>(text_.size());
    tokens.push_back(end);
    return tokens;
  }

 private:
  // Every expression is counted here, however its text was put together.
  base::Result<void> Charge(std::size_t bytes) {
    memory_ += bytes;
    base::Arena* const request = options_.request_arena;
    if (request == nullptr ? base::MayCompile(bytes) : request->MayExpand(memory_)) return {};
    return SyntaxErrorAt(std::string(doc::kTooLargeToExpand), at_);
  }

  bool IsHole(std::size_t at) const { return text_.substr(at, kHole.size()) == kHole; }

  void CountHoles(Token& token) {
    std::size_t at = token.text.find(kHole);
    if (at != std::string_view::npos) token.hole = holes_;
    for (; at != std::string_view::npos; at = token.text.find(kHole, at + kHole.size())) ++holes_;
  }

  static base::Error SyntaxErrorAt(const std::string& message, std::size_t offset) {
    base::Error error(base::ErrorCode::kSyntax, "SyntaxError: " + message);
    error.span.column = static_cast<std::uint32_t>(offset);
    return error;
  }

  std::string_view TakeName() {
    const std::size_t start = at_;
    while (at_ < text_.size()) {
      if (IsHole(at_)) {
        at_ += kHole.size();
      } else if (IsIdentifierStart(text_[at_]) || base::IsDigit(text_[at_])) {
        ++at_;
      } else {
        break;
      }
    }
    return text_.substr(start, at_ - start);
  }

  bool Accept(char c) {
    if (at_ == text_.size() || text_[at_] != c) return false;
    ++at_;
    return true;
  }

  // kEOF: no token begins with `c`.
  TokenType Punctuation(char c) {
    using enum TokenType;
    switch (c) {
      case '.':
        return kDot;
      case '*':
        return kStar;
      case ',':
        return kComma;
      case ':':
        return kColon;
      case '{':
        return kLbrace;
      case '}':
        return kRbrace;
      case ']':
        return kRbracket;
      case '(':
        return kLparen;
      case ')':
        return kRparen;
      case '@':
        return kCurrent;
      case '[':
        return Accept('?') ? kFilter : Accept(']') ? kFlatten : kLbracket;
      case '|':
        return Accept('|') ? kOr : kPipe;
      case '&':
        return Accept('&') ? kAnd : kExpref;
      case '<':
        return Accept('=') ? kLTE : kLT;
      case '>':
        return Accept('=') ? kGTE : kGT;
      case '!':
        return Accept('=') ? kNE : kNot;
      case '=':
        return Accept('=') ? kEQ : kUnknown;
      default:
        return kEOF;
    }
  }

  base::Result<void> ReadQuoted(char delimiter, Token& token) {
    const std::size_t start = at_;
    bool has_escape = false;
    for (;; ++at_) {
      if (at_ >= text_.size()) {
        return SyntaxErrorAt(std::string("Unclosed delimiter: ") + delimiter, start - 1);
      }
      if (text_[at_] == delimiter) break;
      if (text_[at_] == '\\') {
        has_escape = true;
        ++at_;
      }
    }
    const std::string_view inside = text_.substr(start, at_ - start);
    ++at_;
    if (delimiter == '"') {
      token.type = TokenType::kQuotedIdentifier;
      // With its quotes it is a JSON string.
      const auto decoded = json::Parse(text_.substr(start - 1, at_ - start + 1), arena_);
      if (!decoded.ok()) return Refused(decoded.error(), start - 1);
      token.text = decoded->as_string();
      CountHoles(token);
      return {};
    }
    token.type = delimiter == '`' ? TokenType::kJSONLiteral : TokenType::kStringLiteral;
    token.text = has_escape ? WithoutEscapesOf(delimiter, inside) : inside;
    // A literal is read as JSON now, and has no holes.
    if (delimiter == '\'') CountHoles(token);
    return {};
  }

  static base::Error Refused(const base::Error& cause, std::size_t offset) {
    base::Error error(base::ErrorCode::kSyntax, cause.message);
    error.span.column = static_cast<std::uint32_t>(offset);
    return error;
  }

  // Only the delimiter can be escaped; every other backslash stays, and so does the one that it
  // escapes.
  std::string_view WithoutEscapesOf(char delimiter, std::string_view inside) {
    char* out = arena_.AllocateArray<char>(inside.size());
    std::size_t size = 0;
    for (std::size_t i = 0; i < inside.size(); ++i) {
      if (inside[i] == '\\' && i + 1 < inside.size()) {
        if (inside[i + 1] != delimiter) out[size++] = inside[i];
        ++i;
      }
      out[size++] = inside[i];
    }
    return {out, size};
  }

  std::string_view text_;
  const ParseOptions& options_;
  base::Arena& arena_;
  std::size_t at_ = 0;
  std::size_t memory_ = 0;
  std::int32_t holes_ = 0;
};

}  // namespace

base::Result<std::vector<Token>> Tokenize(std::string_view text, const ParseOptions& options,
                                          base::Arena& arena) {
  return Lexer(text, options, arena).Run();
}

}  // namespace portcullis::jmespath::syntax
