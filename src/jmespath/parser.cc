#include <algorithm>
#include <string>
#include <vector>

#include "base/text.h"
#include "go/text.h"
#include "jmespath/jmespath.h"
#include "jmespath/syntax.h"
#include "json/json.h"

namespace portcullis::jmespath::syntax {

// A Pratt parser: a token binds what stands at its left as strongly as its power says.
class Parser {
  using enum TokenType;

 public:
  explicit Parser(Tree& tree) : tree_(tree), arena_(tree.arena_) {}

  base::Result<void> Run(const ParseOptions& options) {
    auto tokens = Tokenize(tree_.text_, options, arena_);
    if (!tokens.ok()) return Located(tokens.TakeError());
    tokens_ = std::move(*tokens);
    const Node* root = Expression(0);
    if (root != nullptr && Current() != kEOF) {
      root = Fail("Unexpected token at the end of the expression: ", Current());
    }
    if (root == nullptr) return Located(std::move(error_));
    tree_.root_ = root;
    return {};
  }

 private:
  // How strongly a token binds. What stands behind a projection belongs to it unless it begins with
  // a token below kEndsProjection.
  static constexpr int kEndsProjection = 10;
  static constexpr int kStarPower = 20;
  static constexpr int kFilterPower = 21;
  static constexpr int kFlattenPower = 9;
  static constexpr int kDotPower = 40;
  static constexpr int kNotPower = 45;
  static int Power(TokenType type) {
    switch (type) {
      case kPipe:
        return 1;
      case kOr:
        return 2;
      case kAnd:
        return 3;
      case kEQ:
      case kNE:
      case kLT:
      case kLTE:
      case kGT:
      case kGTE:
        return 5;
      case kFlatten:
        return kFlattenPower;
      case kStar:
        return kStarPower;
      case kFilter:
        return kFilterPower;
      case kDot:
        return kDotPower;
      case kNot:
        return kNotPower;
      case kLbrace:
        return 50;
      case kLbracket:
        return 55;
      case kLparen:
        return 60;
      default:
        return 0;
    }
  }

  const Token& Ahead(std::size_t n = 0) const {
    return tokens_[std::min(at_ + n, tokens_.size() - 1)];
  }
  TokenType Current() const { return Ahead().type; }
  const Token& Take() {
    const Token& token = Ahead();
    ++at_;
    return token;
  }
  bool Accept(TokenType type) {
    if (Current() != type) return false;
    ++at_;
    return true;
  }
  bool Expect(TokenType type) {
    if (Accept(type)) return true;
    Fail("Expected " + std::string(TokenName(type)) + ", received: ", Current());
    return false;
  }

  // Errors are null nodes; the first one stays.
  const Node* Fail(const std::string& message, const Token& token) {
    if (error_.message.empty()) {
      error_ = base::Error(base::ErrorCode::kSyntax, "SyntaxError: " + message);
      error_.span.column = token.offset;
    }
    return nullptr;
  }
  const Node* Fail(const std::string& message) { return Fail(message, Ahead()); }
  const Node* Fail(const std::string& message, TokenType named) {
    return Fail(message + std::string(TokenName(named)));
  }

  // Errors carry an offset in place of a column until here.
  base::Error Located(base::Error error) const {
    const std::string_view before = std::string_view(tree_.text_).substr(0, error.span.column);
    const std::size_t line = before.rfind('\n') + 1;
    error.span.line =
        1 + static_cast<std::uint32_t>(std::count(before.begin(), before.end(), '\n'));
    error.span.column = 1 + static_cast<std::uint32_t>(base::CountCodePoints(before.substr(line)));
    return error;
  }

  const Node* Make(Node node, std::span<const Node* const> children) {
    const Node** copy = arena_.AllocateArray<const Node*>(children.size());
    for (std::size_t i = 0; i < children.size(); ++i) {
      if (children[i] == nullptr) return nullptr;
      copy[i] = children[i];
      node.height = std::max(node.height, children[i]->height + 1);
    }
    if (node.height > kMaxHeight) return TooDeep();
    node.children = {copy, children.size()};
    return arena_.New<Node>(node);
  }
  const Node* Make(Kind kind, std::uint32_t offset,
                   std::initializer_list<const Node*> children = {}) {
    Node node;
    node.kind = kind;
    node.offset = offset;
    return Make(node, std::span(children.begin(), children.size()));
  }
  const Node* TooDeep() { return Fail("Expression is nested too deeply"); }

  const Node* Expression(int power) {
    if (++depth_ > kMaxHeight) return TooDeep();
    const Node* left = Begin(Take());
    while (left != nullptr && power < Power(Current())) left = Continue(Take(), left);
    --depth_;
    return left;
  }

  // What a token at the beginning of an expression means.
  const Node* Begin(const Token& token) {
    const std::uint32_t offset = token.offset;
    switch (token.type) {
      case kJSONLiteral:
      case kStringLiteral:
        return Literal(token);
      case kVariable: {
        Node node;
        node.kind = Kind::kVariable;
        node.offset = offset;
        node.name = token.text;
        return Make(node, {});
      }
      case kUnquotedIdentifier:
      case kQuotedIdentifier: {
        if (token.type == kQuotedIdentifier && Current() == kLparen) {
          return Fail("Can't have quoted identifier as function Name.", token);
        }
        Node node;
        node.kind = Kind::kField;
        node.quoted = token.type == kQuotedIdentifier;
        node.hole = token.hole;
        node.offset = offset;
        node.name = token.text;
        return Make(node, {});
      }
      case kStar:
        return Make(Kind::kValueProjection, offset, {Identity(), AfterProjection(kStarPower)});
      case kFilter:
        return Filter(Identity());
      case kLbrace:
        return MultiSelectHash(offset);
      case kFlatten:
        return Flatten(Identity(), offset);
      case kLbracket:
        if (IsHoleInBrackets())
          return Fail("A variable alone in brackets could be an index or a name");
        if (Current() == kNumber || Current() == kColon) return IndexOf(Identity());
        if (Current() == kStar && Ahead(1).type == kRbracket) {
          at_ += 2;
          return Make(Kind::kProjection, offset, {Identity(), AfterProjection(kStarPower)});
        }
        return MultiSelectList(offset);
      case kCurrent:
        return Make(Kind::kCurrentNode, offset);
      case kExpref:
        return Make(Kind::kExpRef, offset, {Expression(0)});
      case kNot:
        return Make(Kind::kNotExpression, offset, {Expression(kNotPower)});
      case kLparen: {
        const Node* inner = Expression(0);
        return inner != nullptr && Expect(kRparen) ? inner : nullptr;
      }
      case kEOF:
        return Fail("Incomplete expression", token);
      default:
        return Fail("Invalid token: " + std::string(TokenName(token.type)), token);
    }
  }

  // What a token behind the expression `left` means.
  const Node* Continue(const Token& token, const Node* left) {
    const std::uint32_t offset = left->offset;
    switch (token.type) {
      case kDot:
        if (Accept(kStar)) {
          return Make(Kind::kValueProjection, offset, {left, AfterProjection(kDotPower)});
        }
        return Make(Kind::kSubexpression, offset, {left, AfterDot(kDotPower)});
      case kPipe:
        return Make(Kind::kPipe, offset, {left, Expression(Power(kPipe))});
      case kOr:
        return Make(Kind::kOrExpression, offset, {left, Expression(Power(kOr))});
      case kAnd:
        return Make(Kind::kAndExpression, offset, {left, Expression(Power(kAnd))});
      case kLparen:
        return Call(token, left);
      case kFilter:
        return Filter(left);
      case kFlatten:
        return Flatten(left, offset);
      case kEQ:
      case kNE:
      case kLT:
      case kLTE:
      case kGT:
      case kGTE: {
        Node node;
        node.kind = Kind::kComparator;
        node.comparison = token.type;
        node.offset = offset;
        const Node* const children[] = {left, Expression(Power(token.type))};
        return Make(node, children);
      }
      case kLbracket:
        if (Current() == kNumber || Current() == kColon || IsHoleInBrackets()) return IndexOf(left);
        if (!Expect(kStar) || !Expect(kRbracket)) return nullptr;
        return Make(Kind::kProjection, offset, {left, AfterProjection(kStarPower)});
      default:
        return Fail("Unexpected token: " + std::string(TokenName(token.type)), token);
    }
  }

  bool IsHoleInBrackets() const {
    return Current() == kUnquotedIdentifier && Ahead().text == kHole && Ahead(1).type == kRbracket;
  }

  const Node* Identity() { return Make(Kind::kIdentity, Ahead().offset); }

  const Node* Literal(const Token& token) {
    Node node;
    node.kind = Kind::kLiteral;
    node.offset = token.offset;
    if (token.type == kStringLiteral) {
      node.literal = doc::Value::String(token.text);
      node.hole = token.hole;
    } else {
      json::ReadOptions options;
      options.input_outlives = true;
      const auto value = json::Parse(token.text, arena_, options);
      if (!value.ok()) return Refuse(value.error().message, token);
      node.literal = *value;
    }
    return Make(node, {});
  }

  // An error of the reader of numbers or JSON, in its own words.
  const Node* Refuse(std::string message, const Token& token) {
    if (error_.message.empty()) {
      error_ = base::Error(base::ErrorCode::kSyntax, std::move(message));
      error_.span.column = token.offset;
    }
    return nullptr;
  }

  bool Number(const Token& token, std::int64_t& out) {
    const go::NumberStatus status = go::ParseInt(token.text, out);
    if (status == go::NumberStatus::kOk) return true;
    Refuse(go::NumberErrorText("Atoi", token.text, status), token);
    return false;
  }

  // Behind `[`: an index, or a slice, which makes a projection.
  const Node* IndexOf(const Node* left) {
    Node node;
    node.offset = Ahead().offset;
    if (Current() != kColon && Ahead(1).type != kColon) {
      node.kind = Kind::kIndex;
      node.hole = Ahead().hole;
      const Token& index = Take();
      if ((node.hole < 0 && !Number(index, node.index)) || !Expect(kRbracket)) return nullptr;
      return Make(Kind::kIndexExpression, left->offset, {left, Make(node, {})});
    }
    node.kind = Kind::kSlice;
    std::size_t part = 0;
    while (Current() != kRbracket && part < node.slice.size()) {
      if (Accept(kColon)) {
        ++part;
      } else if (Current() == kNumber) {
        std::int64_t number = 0;
        if (!Number(Take(), number)) return nullptr;
        node.slice[part] = number;
      } else {
        return Fail("Expected tColon or tNumber, received: ", Current());
      }
    }
    if (part == node.slice.size() && Current() == kRbracket) {
      return Fail("Expected tRbracket, received: ", kColon);  // `[:::]`
    }
    if (!Expect(kRbracket)) return nullptr;
    const Node* slice = Make(Kind::kIndexExpression, left->offset, {left, Make(node, {})});
    return Make(Kind::kProjection, left->offset, {slice, AfterProjection(kStarPower)});
  }

  const Node* Flatten(const Node* left, std::uint32_t offset) {
    const Node* flat = Make(Kind::kFlatten, offset, {left});
    return Make(Kind::kProjection, offset, {flat, AfterProjection(kFlattenPower)});
  }

  const Node* Filter(const Node* left) {
    const Node* condition = Expression(0);
    if (condition == nullptr || !Expect(kRbracket)) return nullptr;
    const Node* right = Current() == kFlatten ? Identity() : AfterProjection(kFilterPower);
    return Make(Kind::kFilterProjection, left->offset, {left, right, condition});
  }

  // What a projection does with each of its elements.
  const Node* AfterProjection(int power) {
    if (Power(Current()) < kEndsProjection) return Identity();
    if (Current() == kLbracket || Current() == kFilter) return Expression(power);
    if (Accept(kDot)) return AfterDot(power);
    return Fail("Error");  // Kyverno has no other word for it
  }

  const Node* AfterDot(int power) {
    const std::uint32_t offset = Ahead().offset;
    if (Current() == kQuotedIdentifier || Current() == kUnquotedIdentifier || Current() == kStar) {
      return Expression(power);
    }
    if (Accept(kLbracket)) return MultiSelectList(offset);
    if (Accept(kLbrace)) return MultiSelectHash(offset);
    return Fail("Expected identifier, lbracket, or lbrace");
  }

  const Node* MultiSelectList(std::uint32_t offset) {
    std::vector<const Node*> items;
    do {
      items.push_back(Expression(0));
      if (items.back() == nullptr) return nullptr;
    } while (Current() != kRbracket && Expect(kComma));
    if (!Accept(kRbracket)) return nullptr;
    Node node;
    node.kind = Kind::kMultiSelectList;
    node.offset = offset;
    return Make(node, items);
  }

  const Node* MultiSelectHash(std::uint32_t offset) {
    std::vector<const Node*> members;
    for (;;) {
      const Token& key = Ahead();
      if (!Accept(kUnquotedIdentifier) && !Accept(kQuotedIdentifier)) {
        return Fail("Expected tQuotedIdentifier or tUnquotedIdentifier");
      }
      if (key.hole >= 0) return Fail("Field names cannot contain variables", key);
      if (!Expect(kColon)) return nullptr;
      Node member;
      member.kind = Kind::kKeyValPair;
      member.offset = key.offset;
      member.name = key.text;
      const Node* const value[] = {Expression(0)};
      members.push_back(Make(member, value));
      if (members.back() == nullptr) return nullptr;
      // A missing comma is forgiven, one before the brace is not.
      if (!Accept(kComma) && Accept(kRbrace)) break;
    }
    Node node;
    node.kind = Kind::kMultiSelectHash;
    node.offset = offset;
    return Make(node, members);
  }

  const Node* Call(const Token& parenthesis, const Node* callee) {
    std::vector<const Node*> arguments;
    while (Current() != kRparen) {
      arguments.push_back(Expression(0));
      if (arguments.back() == nullptr) return nullptr;
      // Missing commas, and one behind the last argument, are forgiven.
      Accept(kComma);
    }
    Take();
    if (callee->kind != Kind::kField) {
      return Fail("Unexpected token: " + std::string(TokenName(kLparen)), parenthesis);
    }
    if (callee->hole >= 0) return Fail("Function names cannot contain variables", parenthesis);
    Node node;
    node.kind = Kind::kFunctionExpression;
    node.offset = callee->offset;
    node.name = callee->name;
    return Make(node, arguments);
  }

  Tree& tree_;
  base::Arena& arena_;
  std::vector<Token> tokens_;
  std::size_t at_ = 0;
  std::uint32_t depth_ = 0;
  base::Error error_;
};

base::Result<std::shared_ptr<const Tree>> Parse(std::string_view text,
                                                const ParseOptions& options) {
  auto tree = std::make_shared<Tree>(text);
  PC_TRY(Parser(*tree).Run(options));
  return std::shared_ptr<const Tree>(std::move(tree));
}

}  // namespace portcullis::jmespath::syntax
