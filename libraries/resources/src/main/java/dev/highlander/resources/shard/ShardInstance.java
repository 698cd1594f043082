package dev.highlander.resources.shard;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The custom resource of one shard. Its spec holds the assigned ranges, and its status the worker's reports. */
@Group(ShardNames.GROUP)
@Version(ShardNames.VERSION)
@Kind("ShardInstance")
@Plural("shardinstances")
@ShortNames("shinst")
public final class ShardInstance extends CustomResource<ShardInstanceSpec, ShardInstanceStatus> implements Namespaced {
    private static final long serialVersionUID = 1;

    /** Returns its status; {@link ShardInstanceStatus#SILENT} if it has none. */
    @JsonIgnore
    public ShardInstanceStatus statusOrSilent() {
        return Objects.requireNonNullElse(getStatus(), ShardInstanceStatus.SILENT);
    }

    /** Returns a copy with another spec. */
    public ShardInstance with(ShardInstanceSpec spec) {
        return with(spec, getStatus());
    }

    /** Returns a copy with another status. */
    public ShardInstance with(ShardInstanceStatus status) {
        return with(getSpec(), status);
    }

    private ShardInstance with(ShardInstanceSpec spec, @Nullable ShardInstanceStatus status) {
        ShardInstance other = new ShardInstance();
        other.setMetadata(getMetadata());
        other.setSpec(spec);
        other.setStatus(status);
        return other;
    }

    /** Returns whether a user has asked to drain the shard. */
    @JsonIgnore
    public boolean isDrainAsked() {
        return getMetadata().getLabels() != null
                && "true".equals(getMetadata().getLabels().get(ShardNames.DRAIN));
    }

    @Override
    protected ShardInstanceSpec initSpec() {
        return ShardInstanceSpec.joining("", "");
    }

    @Override
    protected @Nullable ShardInstanceStatus initStatus() {
        return null;
    }
}
