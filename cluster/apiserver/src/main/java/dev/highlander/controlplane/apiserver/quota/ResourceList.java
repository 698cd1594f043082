package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.schema.Quantity;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * An immutable {@code ResourceList}: quantities by resource name, sorted by name.
 *
 * @param all the quantities; a missing resource is unknown, which differs from zero
 */
record ResourceList(Map<String, Quantity> all) {
    static final ResourceList NONE = new ResourceList(Map.of());
    static final Quantity ONE = Quantity.parse("1");

    ResourceList {
        all = Collections.unmodifiableMap(new TreeMap<>(all));
    }

    /** Parses a map such as {@code {"cpu": "1"}}. A missing node gives an empty list. */
    static ResourceList read(JsonNode given) {
        Map<String, Quantity> all = new TreeMap<>();
        given.properties().forEach(field -> all.put(field.getKey(), Quantity.parse(field.getValue().asText())));
        return new ResourceList(all);
    }

    ObjectNode write() {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        all.forEach((name, amount) -> node.put(name, amount.toString()));
        return node;
    }

    ResourceList plus(ResourceList other) {
        return merge(other, Quantity::add);
    }

    /** Subtracts per resource. The result may be negative. */
    ResourceList minus(ResourceList other) {
        Map<String, Quantity> all = new TreeMap<>(this.all);
        other.all.forEach((name, amount) -> all.put(name,
                all.getOrDefault(name, Quantity.ZERO).subtract(amount)));
        return new ResourceList(all);
    }

    /** The maximum per resource. */
    ResourceList max(ResourceList other) {
        return merge(other, (one, another) -> one.compareTo(another) < 0 ? another : one);
    }

    /** Keeps only the named resources. */
    ResourceList only(Collection<String> names) {
        Map<String, Quantity> all = new TreeMap<>(this.all);
        all.keySet().retainAll(names);
        return new ResourceList(all);
    }

    ResourceList positive() {
        Map<String, Quantity> all = new TreeMap<>(this.all);
        all.values().removeIf(amount -> amount.signum() <= 0);
        return new ResourceList(all);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    private ResourceList merge(ResourceList other, BinaryOperator<Quantity> operator) {
        Map<String, Quantity> all = new TreeMap<>(this.all);
        other.all.forEach((name, amount) -> all.merge(name, amount, operator));
        return new ResourceList(all);
    }

    /** Formats the list for messages: {@code cpu=1,memory=1Gi}. */
    @Override
    public String toString() {
        return all.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue())
                .collect(Collectors.joining(","));
    }
}
