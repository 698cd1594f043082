package dev.highlander.controlplane.apiserver.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.controlplane.apiserver.json.Json;

/**
 * The Jackson configuration for untrusted input, with limits on depth and value size and without interning field names.
 */
final class Documents {
    /**
     * The greatest depth of a document; deeper ones are refused. Parsing, field management and CEL recurse that deeply on a stack of 512 KiB, and their
     * frames are largest when C1 has compiled them. {@code DeepDocumentsTest} checks the margin.
     */
    static final int MAX_DEPTH = 200;

    /**
     * Field names go into the factory's bounded symbol table instead of the JVM's string pool. A flood of hash
     * collisions disables the table instead of failing the request.
     */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .recyclerPool(Json.BUFFERS)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
            .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxStringLength(8 << 20)
                    .maxNumberLength(400)
                    .build())
            .build();

    /** Reads and writes trees. */
    static final JsonMapper JSON = JsonMapper.builder(FACTORY).enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private Documents() {}
}
