package dev.highlander.resources;

import dev.highlander.resources.internal.Copies;
import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Inline;
import java.util.Optional;

/**
 * The records to which the workload entries of a config file are bound. Each adds a name and a namespace to the spec,
 * which a custom resource has in its metadata instead.
 */
final class ConfigEntry {
    private ConfigEntry() {}

    /** Name and namespace. */
    record Identity(
            @Field(doc = "Name of the workload.", presence = Field.Presence.REQUIRED) String name,
            @Field(doc = "Its namespace; the controller's by default.", format = Format.NAME) Optional<String> namespace) {}

    /** An entry that takes its spec from a custom resource. */
    record Referring(@Inline Identity identity,
            @Field(doc = "The custom resource that holds the spec.", presence = Field.Presence.REQUIRED) ResourceReference workloadCRDRef) {}

    /** An entry that holds its own spec. */
    interface WithSpec {
        Identity identity();

        WorkloadSpec spec();
    }

    record SingleProcess(@Inline Identity identity, @Inline ProcessSpec spec,
            @Field(doc = "Runs the process this many times, as NAME-1 to NAME-N.", min = 1, max = Copies.MAX) Optional<Integer> copies)
            implements
                WithSpec {}

    record CronJob(@Inline Identity identity, @Inline CronJobSpec spec) implements WithSpec {}

    record Service(@Inline Identity identity, @Inline ServiceSpec spec) implements WithSpec {}

    record Persistent(@Inline Identity identity, @Inline PersistentSpec spec) implements WithSpec {}
}
