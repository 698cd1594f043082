package dev.highlander.controlplane.apiserver.fields;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.controlplane.apiserver.json.FrozenObject;
import dev.highlander.controlplane.apiserver.json.Json;
import dev.highlander.controlplane.apiserver.schema.Recordings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ManagedFieldsCacheTest {
    private static final String NOW = "2026-01-01T00:00:00Z";
    private static final Owner OWNER = new Owner("one", Owner.Operation.UPDATE, "v1", "");

    private final ManagedFieldsCache owners = new ManagedFieldsCache();

    /** Caches each recorded object, then changes, empties or removes each of its values in turn. */
    @Test
    void cachedManagedFieldsEqualComputedOnes() {
        int shared = 0;
        for (JsonNode step : Recordings.steps("defaults")) {
            JsonNode response = step.path("response");
            if (response.path("metadata").has("uid") && Recordings.isBuiltIn(response)) {
                ObjectNode usual = Recordings.unmasked(response);
                usual.withObjectProperty("metadata").remove("managedFields");
                FieldOwnership ownership = new FieldOwnership(Recordings.schemaOf(usual), FieldOwnership.STATUS);
                for (ObjectNode variant : variants(usual, JsonPointer.empty())) {
                    recorded(ownership, usual);
                    recorded(ownership, usual);
                    ObjectNode remembered = recorded(ownership, variant);
                    ownership.update(null, variant, OWNER, NOW);
                    assertThat(Json.readObject(Json.bytes(remembered)).toString()).isEqualTo(variant.toString());
                    shared += fields(remembered) instanceof FrozenObject ? 1 : 0;
                }
            }
        }
        assertThat(shared).as("objects whose owners were not worked out again").isGreaterThan(100);
    }

    @Test
    void sharedManagedFieldsAreMutableOnlyInACopy() {
        FieldOwnership maps = new FieldOwnership(Recordings.schemaOf("v1", "ConfigMap"), FieldSet.EMPTY);
        ObjectNode map = Json.object();
        map.putObject("data").put("größe", "1");
        recorded(maps, map);
        recorded(maps, map);
        ObjectNode third = recorded(maps, map);

        assertThatThrownBy(() -> fields(third).withObjectProperty("f:data").removeAll())
                .isInstanceOf(UnsupportedOperationException.class);
        fields(third.deepCopy()).withObjectProperty("f:data").removeAll();
        assertThat(fields(Json.readObject(Json.bytes(third))).path("f:data").has("f:größe")).isTrue();
    }

    private ObjectNode recorded(FieldOwnership ownership, ObjectNode object) {
        ObjectNode copy = object.deepCopy();
        owners.record(ownership, copy, OWNER, NOW);
        return copy;
    }

    private static JsonNode fields(ObjectNode object) {
        return object.at("/metadata/managedFields/0/fieldsV1");
    }

    private static List<ObjectNode> variants(ObjectNode whole, JsonPointer at) {
        List<ObjectNode> variants = new ArrayList<>();
        JsonNode part = whole.at(at);
        for (int i = 0; part.isArray() && i < part.size(); i++) {
            variants.addAll(variants(whole, at.appendIndex(i)));
        }
        part.forEachEntry((name, value) -> {
            variants.addAll(variants(whole, at.appendProperty(name)));
            variants.add(changed(whole, at, object -> object.remove(name)));
            if (value.isTextual()) {
                variants.add(changed(whole, at, object -> object.put(name, "")));
                variants.add(changed(whole, at, object -> object.put(name, "other")));
            } else if (value.isNumber()) {
                variants.add(changed(whole, at, object -> object.put(name, value.asInt() == 0 ? 1 : 0)));
            }
        });
        return variants;
    }

    private static ObjectNode changed(ObjectNode whole, JsonPointer at, Consumer<ObjectNode> change) {
        ObjectNode copy = whole.deepCopy();
        change.accept(copy.withObject(at));
        return copy;
    }
}
