package dev.highlander.resources;

import dev.highlander.resources.schema.Field;
import dev.highlander.resources.schema.Format;
import java.util.Optional;

/** CPU and memory requests and limits, as Kubernetes quantities. */
public record ResourceAmounts(
        @Field(doc = "The CPU request, such as 100m.", format = Format.QUANTITY) Optional<String> cpuRequest,
        @Field(doc = "The memory request, such as 64Mi.", format = Format.QUANTITY) Optional<String> memoryRequest,
        @Field(doc = "The CPU limit.", format = Format.QUANTITY) Optional<String> cpuLimit,
        @Field(doc = "The memory limit.", format = Format.QUANTITY) Optional<String> memoryLimit) {}
