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
 * Compiles expressions about writes: the conditions of webhooks, and everything in an admission policy. They know {@code object},
 * {@code oldObject}, {@code request}, {@code namespaceObject}, {@code authorizer}, where there are parameters {@code params}, and the
 * {@code variables} that were defined before them. Not for several threads.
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
    private CelCompiler compiler;

    /** What an expression has to come to. */
    public enum Result {
        /** True or false. */
        BOOL(SimpleType.BOOL),
        /** A text. */
        TEXT(SimpleType.STRING),
        /** A text, or null for none. */
        TEXT_OR_NULL(SimpleType.STRING, SimpleType.NULL_TYPE),
        /** Anything. */
        ANY();

        private final ImmutableList<CelType> types;

        Result(CelType... types) {
            this.types = ImmutableList.copyOf(types);
        }
    }

    /**
     * For the expressions of one webhook or policy.
     *
     * @param params whether there are parameters
     */
    public WriteExpressions(boolean params) {
        this(params, null);
    }

    /**
     * For checking expressions against objects of a kind that is known.
     *
     * @param params whether there are parameters
     * @param schema what objects look like; null for any object
     */
    public WriteExpressions(boolean params, @Nullable Schema schema) {
        DeclaredTypes declared = schema == null ? null : DeclaredTypes.ofWhole(schema);
        CelType object = declared == null || schema == null ? null : declared.typeOf(schema);
        CelType known = object == null ? SimpleType.DYN : object;
        this.more = declared == null ? null : declared.provider();
        CelCompilerBuilder builder = Environment.compiler().setTypeProvider(provider()).addVar(OBJECT, known)
                .addVar(OLD_OBJECT, known).addVar(REQUEST, StructTypeReference.create("kubernetes.AdmissionRequest"))
                .addVar(NAMESPACE, StructTypeReference.create("kubernetes.Namespace"))
                .addVar(AUTHORIZER, PermissionFunctions.AUTHORIZER)
                .addVar(REQUESTED, PermissionFunctions.RESOURCE_CHECK)
                .addVar(VARIABLES, StructTypeReference.create(VARIABLES_TYPE));
        if (params) {
            builder.addVar(PARAMS, SimpleType.DYN);
        }
        this.compiler = builder.build();
    }

    /**
     * Compiles an expression.
     *
     * @throws MalformedExpressionException if it makes no sense, or comes to something else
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
            return new WriteExpression(source, Environment.program(tree));
        });
    }

    /**
     * Compiles a variable, which the expressions after it may use.
     *
     * @throws MalformedExpressionException if it makes no sense
     */
    public void define(String name, String source) {
        LargeStack.call(() -> {
            CelAbstractSyntaxTree tree = tree(source);
            variables.put(name, new WriteExpression(source, Environment.program(tree)));
            types.put(name, tree.getResultType());
            compiler = compiler.toCompilerBuilder().setTypeProvider(provider()).build();
            return true;
        });
    }

    /** What was defined so far, by name. */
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

    /** The types of requests, namespaces and variables, and of what objects are made of if that is known. */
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
