package dev.highlander.controlplane.apiserver.expressions;

import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.OptionalType;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.extensions.CelExtensions;
import dev.cel.extensions.CelStringExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The CEL compiler and runtime with Kubernetes' function libraries. Initialization takes about a second, so it is
 * deferred until the first expression.
 */
final class Environment {
    /** The variable for the value being validated. */
    static final String SELF = "self";
    /** The variable for the previous value, in transition rules. */
    static final String OLD_SELF = "oldSelf";

    static final CelOptions OPTIONS = CelOptions.current()
            .enableOptionalSyntax(true)
            .enableHeterogeneousNumericComparisons(true)
            .comprehensionMaxIterations(CostBudget.PER_RULE)
            .build();
    private static final CelCompiler COMPILER;
    private static final CelRuntime RUNTIME;

    static {
        FunctionTable functions = new FunctionTable();
        ListFunctions.addTo(functions);
        TextFunctions.addTo(functions);
        QuantityFunctions.addTo(functions);
        NetworkFunctions.addTo(functions);
        AuthorizerFunctions.addTo(functions);
        FormatFunctions.addTo(functions);
        SemverFunctions.addTo(functions);
        // TextFormat has Kubernetes' version of format, and checks a new expression's format string.
        CelStringExtensions strings = CelExtensions
                .strings(EnumSet.complementOf(EnumSet.of(CelStringExtensions.Function.FORMAT)));
        COMPILER = CelCompilerFactory.standardCelCompilerBuilder()
                .setOptions(OPTIONS)
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                .addLibraries(strings, CelExtensions.optional(), CelExtensions.sets(),
                        CelExtensions.comprehensions(),
                        CelExtensions.bindings())
                .addFunctionDeclarations(functions.declarations())
                .build();
        RUNTIME = Operators.addTo(CelRuntimeFactory.legacyCelRuntimeBuilder())
                .setOptions(OPTIONS)
                .addLibraries(strings, CelExtensions.optional(), CelExtensions.sets(),
                        CelExtensions.comprehensions())
                .addFunctionBindings(functions.bindings())
                .build();
    }

    private static final int MOST_SHARED = 1_000;
    /**
     * Caches compiled rules on scalars. Compiling takes milliseconds, and such rules recur across a CRD's fields and
     * versions, and at its first use.
     */
    private static final Map<Shared, Expression> SHARED = new ConcurrentHashMap<>();

    private final DeclaredTypes types;
    private final CelType self;
    private final boolean optionalOld;

    private record Shared(CelType self, boolean optionalOld, String source, CelType result) {}

    /** A compiler with all functions and no variables yet. */
    static CelCompilerBuilder compiler() {
        return COMPILER.toCompilerBuilder();
    }

    /**
     * Creates an executable program from a checked syntax tree.
     *
     * @throws MalformedExpressionException if that fails
     */
    static Expression program(CelAbstractSyntaxTree tree) {
        try {
            boolean usesOld = tree.getReferenceMap().values().stream().anyMatch(name -> name.name().equals(OLD_SELF));
            return new Expression(tree, RUNTIME.createProgram(tree), usesOld);
        } catch (CelEvaluationException e) {
            throw new MalformedExpressionException("compilation failed: ERROR: " + e.getMessage());
        }
    }

    private Environment(DeclaredTypes types, CelType self, boolean optionalOld) {
        this.types = types;
        this.self = self;
        this.optionalOld = optionalOld;
    }

    /**
     * Returns an environment for rules on values of one type.
     *
     * @param types the types of the enclosing object
     * @param self the type of {@code self}
     * @param optionalOld the rule's {@code optionalOldSelf}
     */
    static Environment of(DeclaredTypes types, CelType self, boolean optionalOld) {
        return new Environment(types, self, optionalOld);
    }

    /**
     * Compiles an expression.
     *
     * @param result the required result type
     * @throws MalformedExpressionException if it does not compile or has another result type
     */
    Expression compile(String source, CelType result) {
        if (!(self instanceof SimpleType)) {
            return compileNow(source, result);
        }
        Shared key = new Shared(self, optionalOld, source, result);
        Expression expression = SHARED.get(key);
        if (expression == null) {
            expression = compileNow(source, result);
            if (SHARED.size() >= MOST_SHARED) {
                SHARED.clear();
            }
            SHARED.put(key, expression);
        }
        return expression;
    }

    private Expression compileNow(String source, CelType result) {
        CelCompiler compiler = COMPILER.toCompilerBuilder().setTypeProvider(types.provider()).addVar(SELF, self)
                .addVar(OLD_SELF, optionalOld ? OptionalType.create(self) : self).build();
        try {
            CelAbstractSyntaxTree tree = compiler.compile(source).getAst();
            if (!tree.getResultType().equals(result)) {
                throw new MalformedExpressionException("must evaluate to a " + result.name());
            }
            return program(tree);
        } catch (CelValidationException e) {
            throw new MalformedExpressionException("compilation failed: " + e.getMessage());
        }
    }
}
