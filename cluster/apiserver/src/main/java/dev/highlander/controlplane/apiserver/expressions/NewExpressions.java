package dev.highlander.controlplane.apiserver.expressions;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.navigation.CelNavigableAst;
import dev.cel.common.navigation.CelNavigableExpr;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypes;
import dev.cel.common.types.SimpleType;
import dev.cel.parser.CelParser;
import dev.cel.parser.CelParserFactory;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Rejects what cel-java compiles but Kubernetes does not. Only new expressions are checked, because those that an earlier version has
 * stored must keep working.
 */
final class NewExpressions {
    /** Expands no macros, and knows no `quoted` field names. */
    private static final CelParser PLAIN_PARSER = CelParserFactory.standardCelParserBuilder()
            .setOptions(Environment.OPTIONS.toBuilder().enableQuotedIdentifierSyntax(false).build()).build();

    private final CelAbstractSyntaxTree tree;

    private NewExpressions(CelAbstractSyntaxTree tree) {
        this.tree = tree;
    }

    /** Throws a {@link MalformedExpressionException} if Kubernetes would not compile the expression. */
    static void check(CelAbstractSyntaxTree tree) {
        CelNavigableAst.fromAst(tree).getRoot().allNodes().forEach(new NewExpressions(tree)::checkNode);
        String source = tree.getSource().getContent().toString();
        if (source.contains("`") || source.contains("bind")) {
            checkSyntax(source);
        }
    }

    /** Checks what the compiled tree no longer shows. */
    private static void checkSyntax(String source) {
        try {
            rejectIf(
                    CelNavigableAst.fromAst(PLAIN_PARSER.parse(source).getAst()).getRoot().allNodes()
                            .anyMatch(node -> node.expr().callOrDefault().function().equals("bind")),
                    "undeclared reference to 'cel.bind'");
        } catch (CelValidationException e) {
            throw new MalformedExpressionException("compilation failed: " + e.getMessage());
        }
    }

    private void checkNode(CelNavigableExpr node) {
        CelExpr expression = node.expr();
        switch (expression.getKind()) {
            case CALL -> checkCall(expression.call());
            case LIST, MAP -> {
                if (!isArgumentOfFormat(node)) {
                    checkLiteral(expression);
                }
            }
            case COMPREHENSION, CONSTANT, IDENT, SELECT, STRUCT, NOT_SET -> {
                // Both compilers treat these alike.
            }
        }
    }

    private void checkCall(CelExpr.CelCall call) {
        rejectIf(call.function().equals("reverse"), "undeclared reference to 'reverse'");
        rejectIf(call.function().equals("sign") && call.target().isPresent(),
                "found no matching overload for 'sign'; write sign(quantity)");
        if (call.args().isEmpty()) {
            return;
        }
        if (call.function().equals("format") && call.target().isPresent()) {
            checkFormat(call.target().get().constantOrDefault(), call.args().getFirst());
        }
        CelConstant constant = (call.target().isPresent() ? call.args().getFirst() : call.args().getLast())
                .constantOrDefault();
        if (constant.getKind() != CelConstant.Kind.STRING_VALUE) {
            return;
        }
        try {
            var _ = switch (call.function()) {
                case "matches", "find", "findAll" -> Pattern.compile(constant.stringValue());
                case "duration" -> Operators.duration(constant.stringValue());
                case "timestamp" -> Instant.parse(constant.stringValue());
                case "int" -> Long.parseLong(constant.stringValue());
                case "double" -> Double.parseDouble(constant.stringValue());
                case "uint" -> Long.parseUnsignedLong(constant.stringValue());
                default -> constant;
            };
        } catch (PatternSyntaxException | IllegalArgumentException | DateTimeException e) {
            throw rejection(
                    "invalid " + call.function() + " argument '" + constant.stringValue() + "': " + e.getMessage());
        }
    }

    /** A literal format string must fit a literal list of arguments. */
    private void checkFormat(CelConstant template, CelExpr arguments) {
        if (template.getKind() != CelConstant.Kind.STRING_VALUE || arguments.getKind() != CelExpr.ExprKind.Kind.LIST) {
            return;
        }
        String[] clauses = template.stringValue().replace("%%", "").split("%(\\.\\d+)?", -1);
        List<CelExpr> values = arguments.list().elements();
        rejectIf(clauses.length - 1 != values.size(),
                "the format string needs " + (clauses.length - 1) + " arguments, but has " + values.size());
        for (int i = 0; i < values.size(); i++) {
            String type = typeName(values.get(i), false);
            String allowed = switch ((clauses[i + 1] + " ").charAt(0)) {
                case 's' -> ".*";
                case 'd', 'o' -> "dyn|int|uint";
                case 'b' -> "dyn|int|uint|bool";
                case 'x', 'X' -> "dyn|int|uint|string|bytes";
                case 'f', 'e' -> "dyn|double|string";
                default -> throw rejection("unrecognized formatting clause %" + clauses[i + 1]);
            };
            rejectIf(!type.matches(allowed), "formatting clause " + (i + 1) + " cannot be used on " + type);
        }
    }

    private static boolean isArgumentOfFormat(CelNavigableExpr node) {
        CelNavigableExpr parent = node.parent().orElse(null);
        return parent != null
                && (parent.expr().callOrDefault().function().equals("format") || isArgumentOfFormat(parent));
    }

    /** All items of a list must have one type, and so must the keys and the values of a map. */
    private void checkLiteral(CelExpr literal) {
        CelExpr.CelList list = literal.listOrDefault();
        List<String> keys = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int i = 0; i < list.elements().size(); i++) {
            values.add(typeName(list.elements().get(i), list.optionalIndices().contains(i)));
        }
        for (CelExpr.CelMap.Entry entry : literal.mapOrDefault().entries()) {
            keys.add(typeName(entry.key(), false));
            values.add(typeName(entry.value(), entry.optionalEntry()));
        }
        for (List<String> types : List.of(keys, values)) {
            types.forEach(type -> rejectIf(!type.equals(types.getFirst()),
                    "expected type '" + types.getFirst() + "' but found '" + type + "'"));
        }
    }

    private String typeName(CelExpr expression, boolean unwrapOptional) {
        CelType type = tree.getType(expression.id()).orElse(SimpleType.DYN);
        return CelTypes.format(unwrapOptional && !type.parameters().isEmpty() ? type.parameters().getFirst() : type);
    }

    private static void rejectIf(boolean condition, String message) {
        if (condition) {
            throw rejection(message);
        }
    }

    private static MalformedExpressionException rejection(String message) {
        return new MalformedExpressionException("compilation failed: ERROR: " + message);
    }
}
