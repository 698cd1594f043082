package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;

/** A Secret in the workload's namespace that opens a registry of images. */
public record PullSecret(
        @Field(doc = "Its name.", presence = Field.Presence.REQUIRED, format = Format.SUBDOMAIN) String name) {}
