package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A container that runs beside the main one. */
public record Sidecar(
        @Field(doc = "The sidecar's container name.", presence = Field.Presence.REQUIRED, format = Format.NAME) String name,
        @Field(doc = "The sidecar's image.", presence = Field.Presence.REQUIRED, format = Format.IMAGE) String image,
        @Field(doc = "Its command; the image's entry point by default.", max = 1000) List<String> command,
        @Field(doc = "The command's arguments.", max = 1000) List<String> args,
        @Field(doc = "Environment variables.", names = Format.VARIABLE) Map<String, String> env,
        @Field(doc = "The sidecar's CPU and memory requests and limits.") ResourceAmounts resources,
        @Field(doc = "The pod's volumes that it mounts.", max = 100, listKey = "mountPath") List<Mount> volumeMounts,
        @Field(doc = "The sidecar's security context.") Optional<SecurityContext> securityContext) {

    /**
     * A sidecar's volume mount.
     *
     * @param name a name in the workload's configMaps, secrets or persistentVolumes
     */
    public record Mount(
            @Field(doc = "A name in configMaps, secrets or persistentVolumes of the workload.", presence = Field.Presence.REQUIRED, format = Format.SUBDOMAIN) String name,
            @Field(doc = "The mount path in the container.", presence = Field.Presence.REQUIRED, format = Format.ABSOLUTE_PATH) String mountPath,
            @Field(doc = "Whether it is mounted read-only.", byDefault = "false") boolean readOnly) {}
}
