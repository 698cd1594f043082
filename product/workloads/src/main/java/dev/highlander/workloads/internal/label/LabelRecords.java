package dev.highlander.workloads.internal.label;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.internal.cache.ObjectName;
import dev.highlander.workloads.internal.inject.ManifestObject;
import dev.highlander.workloads.internal.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an object's {@link Resolutions} in a WorkloadRecord named like its Lease, such as {@code guard.statefulset.db}, which also owns the agent's rights.
 * Every controller writes it, by compare-and-swap and without an epoch.
 */
record LabelRecords(KubernetesApi api) {
    private static final Logger log = LoggerFactory.getLogger(LabelRecords.class);
    private static final String RESOLUTIONS = "highlander.plexobject.io/resolutions";
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    private static final int MAX_ATTEMPTS = 5;

    Resolutions read(ManifestObject owner) throws IOException {
        return resolutionsIn(get(owner));
    }

    /** Stores a resolution, and returns a reference to the record. */
    OwnerReference add(ManifestObject owner, Resolution resolution) throws IOException {
        for (int attempt = 1;; attempt++) {
            ObjectNode record = get(owner);
            Resolutions stored = resolutionsIn(record);
            Resolutions next = stored.with(resolution);
            if (next.equals(stored)) {
                return referenceTo(record);
            }
            record.withObject("/metadata/annotations").put(RESOLUTIONS, JSON.writeValueAsString(next));
            KubernetesApi.Response response = record.path("metadata").has("uid")
                    ? api.send("PUT", nameOf(owner).path(), record.toString())
                    : api.send("POST", nameOf(owner).collection(), record.toString());
            if (response.status() != 409 || attempt == MAX_ATTEMPTS) {
                return referenceTo(JSON.readTree(response.succeeded()));
            }
        }
    }

    /** The stored record, or a blank one. */
    private ObjectNode get(ManifestObject owner) throws IOException {
        KubernetesApi.Response response = api.send("GET", nameOf(owner).path(), "");
        if (response.status() != 404) {
            return JSON.readValue(response.succeeded(), ObjectNode.class);
        }
        ObjectNode blank = JSON.createObjectNode().put("apiVersion", HasMetadata.getApiVersion(WorkloadRecord.class))
                .put("kind", HasMetadata.getKind(WorkloadRecord.class));
        blank.putObject("metadata").put("name", owner.guardName()).putObject("labels").put(InjectedMarks.GUARD, "true");
        blank.putObject("spec");
        return blank;
    }

    private static Resolutions resolutionsIn(JsonNode record) {
        String text = record.at("/metadata/annotations").path(RESOLUTIONS).asText("null");
        try {
            return requireNonNullElse(JSON.readValue(text, Resolutions.class), Resolutions.NONE);
        } catch (JsonProcessingException e) {
            log.warn("stored entry points are invalid, and are read again record={} error=\"{}\"",
                    record.at("/metadata/name").asText(), e.getOriginalMessage());
            return Resolutions.NONE;
        }
    }

    private static OwnerReference referenceTo(JsonNode record) {
        return new OwnerReferenceBuilder().withApiVersion(record.path("apiVersion").asText())
                .withKind(record.path("kind").asText()).withName(record.at("/metadata/name").asText())
                .withUid(record.at("/metadata/uid").asText()).build();
    }

    private static ObjectName nameOf(ManifestObject owner) {
        return new ObjectName(WorkloadRecord.class, owner.namespace(), owner.guardName());
    }
}
