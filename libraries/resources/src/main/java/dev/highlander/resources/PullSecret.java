package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;

/** An image pull Secret in the workload's namespace. */
public record PullSecret(
        @Field(doc = "The Secret's name.", presence = Field.Presence.REQUIRED, format = Format.SUBDOMAIN) String name) {}
