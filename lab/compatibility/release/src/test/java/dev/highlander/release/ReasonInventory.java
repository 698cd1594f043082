package dev.highlander.release;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Finds the reasons that Java sources can emit: each CamelCase literal or constant that is passed for a parameter, or assigned to a variable, whose
 * name is "why" or ends in "reason". The sources are only parsed, so methods are matched by name and arity.
 */
final class ReasonInventory {
    private static final Set<String> EVENT_METHODS = Set.of("normal", "warning", "record", "event", "tell", "addEvent");

    private final List<CompilationUnitTree> units = new ArrayList<>();
    private final Set<Parameter> parameters = new HashSet<>();
    private final Set<Constant> constants = new HashSet<>();

    /** A reason, whether it goes straight into an event, and its source file. */
    record Reason(String name, boolean event, String file) {}

    private record Parameter(String type, String method, int arity, int index) {}

    private record Constant(String file, String name, String value) {}

    ReasonInventory(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, Locale.ROOT,
                StandardCharsets.UTF_8)) {
            ((JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null,
                    files.getJavaFileObjectsFromPaths(sources))).parse().forEach(units::add);
        }
        units.forEach(unit -> visit(unit, tree -> {
            if (tree instanceof ClassTree type) {
                declare(unit.getSourceFile().getName(), type);
            }
        }));
    }

    Set<Reason> reasons() {
        Set<Reason> reasons = new LinkedHashSet<>();
        for (CompilationUnitTree unit : units) {
            String file = unit.getSourceFile().getName();
            visit(unit, tree -> {
                boolean event = tree instanceof MethodInvocationTree call
                        && EVENT_METHODS.contains(lastName(call.getMethodSelect()));
                reasonExpressions(tree).flatMap(expression -> values(file, expression).stream())
                        .filter(value -> value.matches("([A-Z][a-z]+)+"))
                        .forEach(name -> reasons.add(new Reason(name, event, file)));
            });
        }
        return reasons;
    }

    /** Every string literal. */
    Set<String> literals() {
        Set<String> literals = new HashSet<>();
        units.forEach(unit -> visit(unit, tree -> {
            if (tree instanceof LiteralTree literal && literal.getValue() instanceof String value) {
                literals.add(value);
            }
        }));
        return literals;
    }

    private void declare(String file, ClassTree type) {
        String name = type.getSimpleName().toString();
        List<VariableTree> components = new ArrayList<>();
        for (Tree member : type.getMembers()) {
            if (member instanceof MethodTree method) {
                declare(name, method.getReturnType() == null ? name : method.getName().toString(),
                        method.getParameters());
            } else if (member instanceof VariableTree field) {
                if (field.getInitializer() instanceof LiteralTree literal
                        && literal.getValue() instanceof String value) {
                    constants.add(new Constant(file, field.getName().toString(), value));
                } else if (type.getKind() == Tree.Kind.RECORD
                        && !field.getModifiers().getFlags().contains(Modifier.STATIC)) {
                    components.add(field);
                }
            }
        }
        declare(name, name, components);
    }

    private void declare(String type, String method, List<? extends VariableTree> all) {
        for (int i = 0; i < all.size(); i++) {
            if (isReason(all.get(i))) {
                parameters.add(new Parameter(type, method, all.size(), i));
            }
        }
    }

    private Stream<? extends ExpressionTree> reasonExpressions(Tree tree) {
        return switch (tree) {
            case VariableTree variable when isReason(variable) -> Stream.ofNullable(variable.getInitializer());
            case NewClassTree creation -> arguments("", lastName(creation.getIdentifier()), creation.getArguments());
            case MethodInvocationTree call -> arguments(
                    call.getMethodSelect() instanceof MemberSelectTree select ? lastName(select.getExpression()) : "",
                    lastName(call.getMethodSelect()), call.getArguments());
            default -> Stream.empty();
        };
    }

    private Stream<? extends ExpressionTree> arguments(String receiver, String method,
            List<? extends ExpressionTree> arguments) {
        boolean isStatic = receiver.matches("[A-Z][a-z].*");
        return parameters.stream().filter(parameter -> parameter.method.equals(method)
                && parameter.arity == arguments.size() && (!isStatic || parameter.type.equals(receiver)))
                .map(parameter -> arguments.get(parameter.index));
    }

    /** The literals and constants anywhere in an expression, such as in both branches of a conditional. */
    private List<String> values(String file, ExpressionTree expression) {
        List<String> values = new ArrayList<>();
        visit(expression, tree -> {
            if (tree instanceof LiteralTree literal && literal.getValue() instanceof String value) {
                values.add(value);
            }
            constants.stream().filter(constant -> constant.name.equals(lastName(tree))
                    && (tree instanceof MemberSelectTree select
                            ? constant.file.endsWith("/" + lastName(select.getExpression()) + ".java")
                            : constant.file.equals(file)))
                    .forEach(constant -> values.add(constant.value));
        });
        return values;
    }

    private static boolean isReason(VariableTree variable) {
        return variable.getName().toString().matches("(?i).*reason|why");
    }

    private static String lastName(Tree tree) {
        return switch (tree) {
            case IdentifierTree identifier -> identifier.getName().toString();
            case MemberSelectTree select -> select.getIdentifier().toString();
            default -> "";
        };
    }

    private static void visit(Tree root, Consumer<Tree> visitor) {
        new TreeScanner<@Nullable Void, @Nullable Void>() {
            @Override
            public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
                if (tree != null) {
                    visitor.accept(tree);
                }
                return super.scan(tree, null);
            }
        }.scan(root, null);
    }
}
