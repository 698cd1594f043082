package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.Optional;

/** Environment variables taken from all entries of a ConfigMap or a Secret. */
public record EnvSource(
        @Field(doc = "A prefix for each variable's name.", format = Format.VARIABLE) Optional<String> prefix,
        @Field(doc = "The ConfigMap.") Optional<Reference> configMapRef,
        @Field(doc = "The Secret.") Optional<Reference> secretRef) {

    /** A ConfigMap or Secret in the workload's namespace. */
    public record Reference(
            @Field(doc = "The name of the ConfigMap or Secret.", presence = Field.Presence.REQUIRED, format = Format.SUBDOMAIN) String name,
            @Field(doc = "Whether the pod starts even if it does not exist.") Optional<Boolean> optional) {}
}
