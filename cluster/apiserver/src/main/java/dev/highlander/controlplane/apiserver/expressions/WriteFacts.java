package dev.highlander.controlplane.apiserver.expressions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.cel.common.values.NullValue;
import dev.cel.runtime.CelVariableResolver;
import dev.highlander.controlplane.apiserver.access.Authorizer;
import dev.highlander.controlplane.apiserver.expressions.AuthorizerFunctions.ResourceCheck;
import dev.highlander.controlplane.apiserver.expressions.AuthorizerFunctions.Subject;
import dev.highlander.controlplane.apiserver.expressions.WriteExpression.NoValueException;
import dev.highlander.controlplane.apiserver.identity.User;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The CEL variable bindings (the activation) of one admission request, computed lazily. Not thread-safe. */
public final class WriteFacts implements CelVariableResolver {
    private final Map<String, Supplier<Object>> known;
    private final Map<String, Object> made = new HashMap<>();
    private final CostBudget budget = new CostBudget();

    private WriteFacts(Map<String, Supplier<Object>> known) {
        this.known = known;
    }

    /**
     * Creates the bindings for a request.
     *
     * @param object supplies the new object, or null for a deletion
     * @param old supplies the stored object, or null for a creation
     * @param request supplies the {@code AdmissionRequest}, without the objects
     * @param namespace supplies the object's Namespace, or null if it is cluster-scoped
     * @param authorizer backs the variable {@code authorizer}
     * @param user the requesting user
     */
    public static WriteFacts of(Supplier<? extends @Nullable JsonNode> object,
            Supplier<? extends @Nullable JsonNode> old, Supplier<? extends JsonNode> request,
            Supplier<? extends @Nullable JsonNode> namespace, Authorizer authorizer, User user) {
        Subject subject = new Subject(authorizer, user);
        Map<String, Supplier<Object>> known = new HashMap<>();
        known.put(WriteExpressions.OBJECT, () -> value(object.get()));
        known.put(WriteExpressions.OLD_OBJECT, () -> value(old.get()));
        known.put(WriteExpressions.REQUEST, () -> value(request.get()));
        known.put(WriteExpressions.NAMESPACE, () -> value(namespace.get()));
        known.put(WriteExpressions.AUTHORIZER, () -> subject);
        known.put(WriteExpressions.REQUESTED, () -> requested(subject, request.get()));
        return new WriteFacts(known);
    }

    /**
     * Returns bindings for one policy, which share the computed values but have their own cost budget.
     *
     * @param params the policy's parameters, or null
     * @param variables the policy's variables by name
     */
    public WriteFacts with(@Nullable JsonNode params, Map<String, WriteExpression> variables) {
        Map<String, Supplier<Object>> all = HashMap.newHashMap(known.size() + 2);
        known.keySet().forEach(name -> all.put(name, () -> make(name)));
        WriteFacts facts = new WriteFacts(all);
        all.put(WriteExpressions.PARAMS, () -> value(params));
        Composed composed = new Composed(variables, facts);
        all.put(WriteExpressions.VARIABLES, () -> composed);
        return facts;
    }

    CostBudget budget() {
        return budget;
    }

    @Override
    public Optional<Object> find(String name) {
        return known.containsKey(name) ? Optional.of(make(name)) : Optional.empty();
    }

    private Object make(String name) {
        Object value = made.get(name);
        if (value == null) {
            Supplier<Object> maker = known.get(name);
            value = maker == null ? NullValue.NULL_VALUE : maker.get();
            made.put(name, value);
        }
        return value;
    }

    private static Object value(@Nullable JsonNode node) {
        return Values.of(node == null ? NullNode.getInstance() : node);
    }

    private static ResourceCheck requested(Subject subject, JsonNode request) {
        JsonNode resource = request.path("resource");
        return new ResourceCheck(subject, resource.path("group").asText(), resource.path("resource").asText(),
                request.path("subResource").asText(), request.path("namespace").asText(),
                request.path("name").asText());
    }

    /** A policy's {@code variables}, each evaluated lazily and at most once. */
    private static final class Composed extends AbstractMap<String, Object> {
        private final Map<String, WriteExpression> expressions;
        private final WriteFacts facts;
        private final Map<String, Object> values = new HashMap<>();

        Composed(Map<String, WriteExpression> expressions, WriteFacts facts) {
            this.expressions = expressions;
            this.facts = facts;
        }

        @Override
        public boolean containsKey(Object name) {
            return expressions.containsKey(name);
        }

        @Override
        public @Nullable Object get(Object name) {
            Object value = values.get(name);
            WriteExpression expression = expressions.get(name);
            if (value == null && expression != null) {
                try {
                    value = expression.value(facts);
                } catch (NoValueException e) {
                    throw new IllegalArgumentException(
                            "composited variable \"" + name + "\" fails to evaluate: " + e.getMessage(), e);
                }
                values.put((String) name, value);
            }
            return value;
        }

        @Override
        public Set<Entry<String, Object>> entrySet() {
            Map<String, Object> all = new HashMap<>();
            expressions.keySet().forEach(name -> all.put(name, get(name)));
            return all.entrySet();
        }
    }
}
