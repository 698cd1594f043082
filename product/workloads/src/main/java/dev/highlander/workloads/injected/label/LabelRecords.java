package dev.highlander.workloads.injected.label;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an object's {@link Resolutions} in a WorkloadRecord named like its Lease, such as {@code guard.statefulset.db}. Every controller writes it, by
 * compare-and-swap and without an epoch. While {@link RightsOwner} recreates the record, its Lease has a copy.
 */
record LabelRecords(KubernetesApi api, String namespace, String name) {
    static final String RESOLUTIONS = "highlander.plexobject.io/resolutions";
    private static final Logger log = LoggerFactory.getLogger(LabelRecords.class);
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    private static final int MAX_ATTEMPTS = 5;

    LabelRecords(KubernetesApi api, ManifestObject owner) {
        this(api, owner.namespace(), owner.guardName());
    }

    Resolutions read() throws IOException {
        return resolutionsIn(get());
    }

    /** Stores a change. False if the entries are no longer those of {@code basis}, or the record is being deleted. */
    boolean update(Resolutions basis, UnaryOperator<Resolutions> change) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            ObjectNode record = get();
            boolean exists = record.path("metadata").has("uid");
            Resolutions stored = resolutionsIn(record);
            if (!stored.entries().equals(basis.entries())) {
                return false;
            }
            Resolutions next = change.apply(stored);
            if (exists && next.equals(stored)) {
                return true;
            }
            if (record.path("metadata").has("deletionTimestamp")) {
                return false;
            }
            record.withObject("/metadata/annotations").put(RESOLUTIONS,
                    JSON.writeValueAsString(exists ? next : next.inNewRecord()));
            KubernetesApi.Response response = exists
                    ? api.send("PUT", objectName().path(), record.toString())
                    : api.send("POST", objectName().collection(), record.toString());
            if (response.status() != 409) {
                String _ = response.succeeded();
                return true;
            }
        }
        return false;
    }

    ObjectName objectName() {
        return new ObjectName(WorkloadRecord.class, namespace, name);
    }

    ObjectNode blank() {
        ObjectNode blank = JSON.createObjectNode().put("apiVersion", HasMetadata.getApiVersion(WorkloadRecord.class))
                .put("kind", HasMetadata.getKind(WorkloadRecord.class));
        blank.putObject("metadata").put("name", name).putObject("labels").put(InjectedMarks.GUARD, "true");
        blank.putObject("spec");
        return blank;
    }

    static Resolutions resolutionsIn(WorkloadRecord record) {
        return parse(record.getMetadata().getName(),
                record.getMetadata().getAnnotations().getOrDefault(RESOLUTIONS, "null"));
    }

    private static Resolutions resolutionsIn(JsonNode record) {
        return parse(record.at("/metadata/name").asText(), textIn(record));
    }

    /** The stored record, or one to create. */
    private ObjectNode get() throws IOException {
        KubernetesApi.Response response = api.send("GET", objectName().path(), "");
        if (response.status() != 404) {
            return JSON.readValue(response.succeeded(), ObjectNode.class);
        }
        ObjectNode blank = blank();
        KubernetesApi.Response lease = api.send("GET", ObjectName.of(RightsOwner.blank(namespace, name)).path(), "");
        if (lease.status() != 404) {
            blank.withObject("/metadata/annotations").put(RESOLUTIONS, textIn(JSON.readTree(lease.succeeded())));
        }
        return blank;
    }

    private static String textIn(JsonNode object) {
        return object.at("/metadata/annotations").path(RESOLUTIONS).asText("null");
    }

    private static Resolutions parse(String record, String text) {
        try {
            return requireNonNullElse(JSON.readValue(text, Resolutions.class), Resolutions.NONE);
        } catch (JsonProcessingException e) {
            log.warn("stored entry points are invalid, and are read again record={} error=\"{}\"", record,
                    e.getOriginalMessage());
            return new Resolutions(List.of(), null, List.of(), false, true);
        }
    }
}
