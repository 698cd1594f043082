package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.OptionalType;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The worst-case cost of one evaluation of a rule, in Kubernetes' units: about one for each operation, and a tenth for each byte of a
 * string that is read. Sizes come from the schema; a size that is not known is unbounded.
 */
final class CostEstimate {
    private static final double UNBOUNDED = 0x1p64;
    private static final double PER_BYTE = 0.1;
    private static final double PER_PATTERN_BYTE = 0.25;
    private static final int FORMAT_PATTERN_COST = 32;
    private static final String ITEMS = "@items";
    private static final String KEYS = "@keys";

    private final CelAbstractSyntaxTree tree;
    private final Schema self;
    private final Map<String, List<String>> loopVariables = new HashMap<>();

    /**
     * The estimate for a subexpression.
     *
     * @param cost the cost of evaluating it
     * @param size the maximum bytes or items of its value
     * @param path the variable and field path of the value; empty if the value is computed
     */
    private record Value(double cost, double size, List<String> path) {}

    private CostEstimate(CelAbstractSyntaxTree tree, Schema self) {
        this.tree = tree;
        this.self = self;
    }

    /** Estimates an expression's cost, given the schema of {@code self}. */
    static double of(Expression expression, Schema self) {
        return new CostEstimate(expression.tree(), self).estimate(expression.tree().getExpr()).cost;
    }

    private Value estimate(CelExpr expression) {
        return switch (expression.getKind()) {
            case CONSTANT -> computed(0, size(expression.constant()));
            case IDENT -> at(1, loopVariables.getOrDefault(expression.ident().name(),
                    List.of(expression.ident().name())), expression);
            case SELECT -> select(expression);
            case CALL -> call(expression);
            case LIST ->
                computed(10 + cost(expression.list().elements().stream()), expression.list().elements().size());
            case MAP -> computed(30 + cost(expression.map().entries().stream()
                    .flatMap(entry -> Stream.of(entry.key(), entry.value()))), expression.map().entries().size());
            case STRUCT -> computed(40 + cost(expression.struct().entries().stream().map(entry -> entry.value())),
                    UNBOUNDED);
            case COMPREHENSION -> loop(expression.comprehension());
            case NOT_SET -> computed(0, 0);
        };
    }

    private static double size(CelConstant constant) {
        return switch (constant.getKind()) {
            case STRING_VALUE -> constant.stringValue().length();
            case BYTES_VALUE -> constant.bytesValue().size();
            default -> 1;
        };
    }

    private double cost(Stream<CelExpr> expressions) {
        return expressions.mapToDouble(expression -> estimate(expression).cost).sum();
    }

    private Value select(CelExpr expression) {
        CelExpr.CelSelect select = expression.select();
        Value operand = estimate(select.operand());
        if (select.testOnly()) {
            return computed(operand.cost, 1);
        }
        return at(operand.cost + (kind(select.operand()) == CelKind.DYN ? 0 : 1), below(operand, select.field()),
                expression);
    }

    private Value loop(CelExpr.CelComprehension loop) {
        Value range = estimate(loop.iterRange());
        double once = range.cost + estimate(loop.accuInit()).cost;
        Map<String, List<String>> outer = Map.copyOf(loopVariables);
        if (loop.iterVar2().isEmpty()) {
            loopVariables.put(loop.iterVar(), below(range, kind(loop.iterRange()) == CelKind.MAP ? KEYS : ITEMS));
        } else {
            loopVariables.put(loop.iterVar(), kind(loop.iterRange()) == CelKind.MAP ? below(range, KEYS) : List.of());
            loopVariables.put(loop.iterVar2(), below(range, ITEMS));
        }
        double step = estimate(loop.loopCondition()).cost + estimate(loop.loopStep()).cost;
        loopVariables.clear();
        loopVariables.putAll(outer);
        return computed(once + estimate(loop.result()).cost + range.size * step, range.size);
    }

    private Value call(CelExpr expression) {
        CelExpr.CelCall call = expression.call();
        List<CelExpr> operands = Stream.concat(call.target().stream(), call.args().stream()).toList();
        List<Value> values = operands.stream().map(this::estimate).toList();
        double operandCost = values.stream().mapToDouble(Value::cost).sum();
        if (values.isEmpty()) {
            return at(1, List.of(), expression);
        }
        if (call.function().equals("_?_:_")) {
            return computed(values.get(0).cost + Math.max(values.get(1).cost, values.get(2).cost),
                    Math.max(values.get(1).size, values.get(2).size));
        }
        if (call.function().equals("_[_]")) {
            return at(operandCost + 1, below(values.getFirst(), ITEMS), expression);
        }
        Value own = function(call.function(), kind(operands.getFirst()), values, expression);
        return computed(operandCost + own.cost, own.size);
    }

    /** The cost of a function without that of its operands. */
    private Value function(String name, CelKind firstKind, List<Value> operands, CelExpr call) {
        double first = operands.getFirst().size;
        double last = operands.getLast().size;
        boolean text = firstKind == CelKind.STRING || firstKind == CelKind.BYTES;
        double result = at(0, List.of(), call).size;
        return switch (name) {
            case "_&&_", "_||_" -> computed(0, 1);
            case "_==_", "_!=_" -> computed(firstKind == CelKind.OPAQUE && !isOptional(call.call().args().getFirst())
                    ? 1
                    : read(Math.min(first, last)), 1);
            case "_<_", "_<=_", "_>_", "_>=_" -> computed(text ? read(Math.min(first, last)) : 1, 1);
            case "_+_" -> computed(text ? read(first + last) : 1, text || firstKind == CelKind.LIST ? first + last : 1);
            case "@in" -> computed(kind(call.call().args().getLast()) == CelKind.LIST ? last : 1, 1);
            case "startsWith", "endsWith" -> computed(read(last), 1);
            case "contains" -> computed(read(first) * read(last), 1);
            case "matches" -> computed(call.call().target().isEmpty() ? 1 : search(first, last), 1);
            case "find", "findAll" -> computed(search(first, operands.get(1).size), first);
            case "bytes" -> computed(text ? read(first) : 1, first * 4);
            case "string" -> firstKind == CelKind.BYTES ? computed(read(first), first) : computed(1, result);
            case "lowerAscii", "upperAscii", "substring", "trim", "url" -> computed(read(first), first);
            case "format", "quantity", "isQuantity", "cidr", "isCIDR", "ip", "isIP", "semver", "isSemver" ->
                computed(text ? read(first) : 1, result);
            case "ip.isCanonical" -> computed(read(2 * first), 1);
            case "containsIP", "containsCIDR" ->
                computed(4 + (kind(call.call().args().getLast()) == CelKind.STRING ? read(last) : 0), 1);
            case "validate" -> computed(read(last) * FORMAT_PATTERN_COST, result);
            case "split" -> computed(read(2 * first), first);
            case "replace" ->
                computed(read(2 * first), replaced(first, call.call().args().getFirst(), operands.get(2).size));
            case "join" -> {
                double size = first * itemSize(operands.getFirst())
                        + (operands.size() > 1 ? Math.max(0, first - 1) * last : 0);
                yield computed(read(size), size);
            }
            case "isSorted", "sum", "min", "max", "indexOf", "lastIndexOf" -> computed(
                    text ? read(first) : first * (1 + (holdsTexts(call) ? read(itemSize(operands.getFirst())) : 0)),
                    result);
            case "sets.contains", "sets.intersects" -> computed(1 + first * last, 1);
            case "sets.equivalent" -> computed(1 + 2 * first * last, 1);
            default -> computed(1, result);
        };
    }

    private static double replaced(double size, CelExpr sought, double replacement) {
        double shortest = sought.getKind() == CelExpr.ExprKind.Kind.CONSTANT ? size(sought.constant()) : 0;
        if (shortest == 0) {
            return (size + 1) * replacement + size;
        }
        return replacement <= shortest ? size : Math.ceil(size / shortest) * replacement;
    }

    private static double read(double bytes) {
        return Math.ceil(bytes * PER_BYTE);
    }

    private static double search(double text, double pattern) {
        return read(text + 1) * Math.ceil(pattern * PER_PATTERN_BYTE);
    }

    private boolean holdsTexts(CelExpr call) {
        return call.call().target().flatMap(target -> tree.getType(target.id())).stream()
                .flatMap(type -> type.parameters().stream())
                .anyMatch(item -> item.kind() == CelKind.STRING || item.kind() == CelKind.BYTES);
    }

    private double itemSize(Value list) {
        return list.path.isEmpty() ? UNBOUNDED : declaredSize(below(list, ITEMS)).orElse(UNBOUNDED);
    }

    private static Value computed(double cost, double size) {
        return new Value(Math.min(cost, UNBOUNDED), Math.min(size, UNBOUNDED), List.of());
    }

    private Value at(double cost, List<String> path, CelExpr expression) {
        boolean scalar = switch (kind(expression)) {
            case BOOL, INT, UINT, DOUBLE, DURATION, TIMESTAMP -> true;
            default -> false;
        };
        return new Value(cost, declaredSize(path).orElse(scalar ? 1 : UNBOUNDED), path);
    }

    private static List<String> below(Value value, String step) {
        return Stream.concat(value.path.stream(), Stream.of(step)).toList();
    }

    /** As in Kubernetes, every path is taken to start at {@code self}, whatever its first name is, and keys count as empty. */
    private OptionalDouble declaredSize(List<String> path) {
        Schema schema = path.isEmpty() ? null : self;
        for (int i = 1; i < path.size() && schema != null; i++) {
            String step = path.get(i);
            if (step.equals(KEYS)) {
                return OptionalDouble.of(0);
            }
            schema = step.equals(ITEMS)
                    ? (schema.items() != null ? schema.items() : schema.values())
                    : field(schema, step);
        }
        return schema == null ? OptionalDouble.empty() : OptionalDouble.of(ValueSizes.largest(schema));
    }

    private static @Nullable Schema field(Schema object, String spelled) {
        return object.fields().entrySet().stream()
                .filter(field -> spelled.equals(PropertyNames.escape(field.getKey())))
                .map(Map.Entry::getValue).findFirst().orElse(null);
    }

    private boolean isOptional(CelExpr expression) {
        return tree.getType(expression.id()).orElse(null) instanceof OptionalType;
    }

    private CelKind kind(CelExpr expression) {
        return tree.getType(expression.id()).map(CelType::kind).orElse(CelKind.DYN);
    }
}
