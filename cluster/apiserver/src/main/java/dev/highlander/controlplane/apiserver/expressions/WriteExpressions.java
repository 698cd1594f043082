package dev.highlander.controlplane.apiserver.expressions;

import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypeProvider;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructType;
import dev.cel.common.types.StructTypeReference;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.highlander.controlplane.apiserver.schema.Schema;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the CEL expressions of admission policies and webhook match conditions. Not thread-safe.
 *
 * <p>Expressions can use {@code object}, {@code oldObject}, {@code request}, {@code namespaceObject},
 * {@code authorizer}, {@code params} if the policy has parameters, and previously defined {@code variables}.
 */
public final class WriteExpressions {
    static final String OBJECT = "object";
    static final String OLD_OBJECT = "oldObject";
    static final String REQUEST = "request";
    static final String PARAMS = "params";
    static final String NAMESPACE = "namespaceObject";
    static final String AUTHORIZER = "authorizer";
    static final String REQUESTED = "authorizer.requestResource";
    static final String VARIABLES = "variables";
    private static final String VARIABLES_TYPE = "kubernetes.variables";
    private static final ImmutableMap<String, CelType> KNOWN = known();

    private final Map<String, CelType> types = new LinkedHashMap<>();
    private final Map<String, WriteExpression> variables = new LinkedHashMap<>();
    private final @Nullable CelTypeProvider more;
    private final boolean strict;
    private CelCompiler compiler;

    /** The required result type of an expression. */
    public enum Result {
        BOOL(SimpleType.BOOL),
        TEXT(SimpleType.STRING),
        TEXT_OR_NULL(SimpleType.STRING, SimpleType.NULL_TYPE),
        ANY();

        private final ImmutableList<CelType> types;

        Result(CelType... types) {
            this.types = ImmutableList.copyOf(types);
        }
    }

    /**
     * Creates a compiler for one webhook or policy.
     *
     * @param params whether to declare {@code params}
     */
    public WriteExpressions(boolean params) {
        this(params, null);
    }

    /**
     * Creates a compiler that type-checks expressions against a kind's schema.
     *
     * @param params whether to declare {@code params}
     * @param schema the type of {@code object} and {@code oldObject}; null for dynamic typing
     */
    public WriteExpressions(boolean params, @Nullable Schema schema) {
        this(params, schema, false);
    }

    /** Creates a compiler that validates a write. It also rejects what only expressions of earlier versions may contain. */
    public static WriteExpressions strict(boolean params) {
        return new WriteExpressions(params, null, true);
    }

    private WriteExpressions(boolean params, @Nullable Schema schema, boolean strict) {
        this.strict = strict;
        DeclaredTypes declared = schema == null ? null : DeclaredTypes.ofWhole(schema);
        CelType object = declared == null || schema == null ? null : declared.typeOf(schema);
        CelType known = object == null ? SimpleType.DYN : object;
        this.more = declared == null ? null : declared.provider();
        CelCompilerBuilder builder = Environment.compiler().setTypeProvider(provider()).addVar(OBJECT, known)
                .addVar(OLD_OBJECT, known).addVar(REQUEST, StructTypeReference.create("kubernetes.AdmissionRequest"))
                .addVar(NAMESPACE, StructTypeReference.create("kubernetes.Namespace"))
                .addVar(AUTHORIZER, AuthorizerFunctions.AUTHORIZER)
                .addVar(REQUESTED, AuthorizerFunctions.RESOURCE_CHECK)
                .addVar(VARIABLES, StructTypeReference.create(VARIABLES_TYPE));
        if (params) {
            builder.addVar(PARAMS, SimpleType.DYN);
        }
        this.compiler = builder.build();
    }

    /**
     * Compiles an expression.
     *
     * @throws MalformedExpressionException if it does not compile or has another result type
     */
    public WriteExpression compile(String source, Result result) {
        return LargeStack.call(() -> {
            CelAbstractSyntaxTree tree = tree(source);
            if (!result.types.isEmpty() && !result.types.contains(tree.getResultType())) {
                throw new MalformedExpressionException(result.types.size() == 1
                        ? "must evaluate to " + result.types.getFirst().name() + " but got "
                                + tree.getResultType().name()
                        : "must evaluate to one of " + result.types.stream().map(CelType::name).toList());
            }
            if (strict) {
                NewExpressions.check(tree);
            }
            return new WriteExpression(source, Environment.program(tree));
        });
    }

    /**
     * Defines a variable for use in later expressions.
     *
     * @throws MalformedExpressionException if it does not compile
     */
    public void define(String name, String source) {
        LargeStack.call(() -> {
            CelAbstractSyntaxTree tree = tree(source);
            variables.put(name, new WriteExpression(source, Environment.program(tree)));
            types.put(name, tree.getResultType());
            compiler = compiler.toCompilerBuilder().setTypeProvider(provider()).build();
            if (strict) {
                NewExpressions.check(tree); // last, so that the expressions that use a stored variable still compile
            }
            return true;
        });
    }

    /** The variables defined so far, by name. */
    public Map<String, WriteExpression> variables() {
        return Map.copyOf(variables);
    }

    private CelAbstractSyntaxTree tree(String source) {
        try {
            return compiler.compile(source).getAst();
        } catch (CelValidationException e) {
            throw new MalformedExpressionException("compilation failed: " + e.getMessage());
        }
    }

    private static ImmutableMap<String, CelType> known() {
        Map<String, CelType> all = new HashMap<>();
        CelType text = SimpleType.STRING;
        CelType texts = MapType.create(text, text);
        CelType kind = struct(all, "GroupVersionKind", Map.of("group", text, "version", text, "kind", text));
        CelType resource = struct(all, "GroupVersionResource",
                Map.of("group", text, "version", text, "resource", text));
        CelType user = struct(all, "UserInfo", Map.of("username", text, "uid", text, "groups", ListType.create(text),
                "extra", MapType.create(text, ListType.create(text))));
        Map<String, CelType> request = new HashMap<>(Map.of("kind", kind, "resource", resource, "subResource", text,
                "requestKind", kind, "requestResource", resource, "requestSubResource", text, "name", text,
                "namespace", text, "operation", text, "userInfo", user));
        request.put("dryRun", SimpleType.BOOL);
        request.put("options", SimpleType.DYN);
        struct(all, "AdmissionRequest", request);
        Map<String, CelType> metadata = new HashMap<>(Map.of("name", text, "generateName", text, "namespace", text,
                "labels", texts, "annotations", texts, "UID", text, "uid", text, "creationTimestamp",
                SimpleType.TIMESTAMP, "deletionGracePeriodSeconds", SimpleType.INT, "deletionTimestamp",
                SimpleType.TIMESTAMP));
        metadata.put("generation", SimpleType.INT);
        metadata.put("resourceVersion", text);
        metadata.put("finalizers", ListType.create(text));
        CelType spec = struct(all, "NamespaceSpec", Map.of("finalizers", ListType.create(text)));
        CelType status = struct(all, "NamespaceStatus", Map.of("phase", text));
        struct(all, "Namespace", Map.of("metadata", struct(all, "NamespaceMetadata", metadata), "spec", spec,
                "status", status));
        return ImmutableMap.copyOf(all);
    }

    private static CelType struct(Map<String, CelType> all, String name, Map<String, CelType> fields) {
        StructType type = struct("kubernetes." + name, fields);
        all.put(type.name(), type);
        return type;
    }

    private static StructType struct(String name, Map<String, CelType> fields) {
        ImmutableMap<String, CelType> copy = ImmutableMap.copyOf(fields);
        return StructType.create(name, copy.keySet(), field -> Optional.ofNullable(copy.get(field)));
    }

    private CelTypeProvider provider() {
        ImmutableMap<String, CelType> own = ImmutableMap.<String, CelType>builder().putAll(KNOWN)
                .put(VARIABLES_TYPE, struct(VARIABLES_TYPE, types)).buildOrThrow();
        return new Types(own, more);
    }

    /** Provides the request, namespace and variable types, and the object's types if there is a schema. */
    private record Types(ImmutableMap<String, CelType> own, @Nullable CelTypeProvider more)
            implements
                CelTypeProvider {
        @Override
        public ImmutableCollection<CelType> types() {
            return more == null
                    ? own.values()
                    : ImmutableList.<CelType>builder().addAll(own.values()).addAll(more.types()).build();
        }

        @Override
        public Optional<CelType> findType(String name) {
            CelType known = own.get(name);
            return known != null || more == null ? Optional.ofNullable(known) : more.findType(name);
        }
    }
}
