package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.Optional;

/** A volume template of a persistent set. Each replica gets its own volume from it. */
public record PersistentVolume(
        @Field(doc = "The volume's name.", presence = Field.Presence.REQUIRED, format = Format.NAME) String name,
        @Field(doc = "The mount path in the container.", presence = Field.Presence.REQUIRED, format = Format.ABSOLUTE_PATH) String mountPath,
        @Field(doc = "The StorageClass; the cluster's default one if unset.", format = Format.SUBDOMAIN) Optional<String> storageClassName,
        @Field(doc = "The volume's size, such as 10Gi.", presence = Field.Presence.REQUIRED, format = Format.QUANTITY) String size) {}
