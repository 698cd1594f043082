package dev.highlander.resources.shard;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.document.JsonDocument;
import dev.highlander.resources.document.Location;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Dialect;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The custom resource that defines which objects are sharded among workers, and how. The spec is kept as raw JSON,
 * which {@link #read} parses.
 */
@Group(ShardNames.GROUP)
@Version(ShardNames.VERSION)
@Kind("ShardConfig")
@Plural("shardconfigs")
@ShortNames("shcfg")
public final class ShardConfig extends CustomResource<ObjectNode, ShardConfigStatus> implements Namespaced {
    private static final long serialVersionUID = 1;

    /**
     * Parses and validates the spec.
     *
     * @param problems collects all errors, including those that the CRD's schema cannot detect
     * @return empty if the spec is invalid
     */
    public Optional<ShardConfigSpec> read(Problems problems) {
        JsonNode spec = getSpec() == null ? JsonNodeFactory.instance.objectNode() : getSpec();
        String name = "ShardConfig " + getMetadata().getNamespace() + "/" + getMetadata().getName();
        return read(JsonDocument.of(Location.of(name), spec), problems);
    }

    /** Parses and validates a spec that was read from a file. */
    public static Optional<ShardConfigSpec> read(Value value, Problems problems) {
        return new Binder(Dialect.CUSTOM_RESOURCE, problems).read(ShardConfigSpec.class, value, "spec")
                .filter(read -> ShardConfigRules.check(read, value.at(), problems));
    }

    /** Returns its status; {@link ShardConfigStatus#UNKNOWN} if it has none. */
    @JsonIgnore
    public ShardConfigStatus statusOrUnknown() {
        return Objects.requireNonNullElse(getStatus(), ShardConfigStatus.UNKNOWN);
    }

    /** Returns a copy with another status. */
    public ShardConfig with(ShardConfigStatus status) {
        ShardConfig other = new ShardConfig();
        other.setMetadata(getMetadata());
        other.setSpec(getSpec());
        other.setStatus(status);
        return other;
    }

    @Override
    protected @Nullable ObjectNode initSpec() {
        return null;
    }

    @Override
    protected @Nullable ShardConfigStatus initStatus() {
        return null;
    }
}
