package dev.highlander.resources.custom;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.WorkloadReader;
import dev.highlander.resources.document.Problems;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A workload's custom resource. The spec is kept as raw JSON, and {@link #read} converts it to a {@link Workload} with
 * the same code that reads config files.
 */
public abstract sealed class WorkloadResource extends CustomResource<ObjectNode, WorkloadStatus> implements Namespaced
        permits WorkloadProcess, WorkloadCronJob, WorkloadService, WorkloadPersistent {
    private static final long serialVersionUID = 1;

    /** Returns which kind of workload this is. */
    @JsonIgnore
    public abstract WorkloadKind workloadKind();

    /** Returns the workload's kind, namespace and name. */
    @JsonIgnore
    public WorkloadKey key() {
        return new WorkloadKey(workloadKind(), getMetadata().getNamespace(), getMetadata().getName());
    }

    /**
     * Parses and validates the spec.
     *
     * @param problems collects the errors that the CRD's schema cannot detect
     * @return empty if the spec is invalid
     */
    public Optional<Workload> read(Problems problems) {
        JsonNode spec = getSpec() == null ? JsonNodeFactory.instance.objectNode() : getSpec();
        Long generation = getMetadata().getGeneration();
        String uid = getMetadata().getUid() == null ? "" : getMetadata().getUid();
        return WorkloadReader.fromResource(key(), uid, generation == null ? 0 : generation, spec, problems);
    }

    @Override
    protected @Nullable ObjectNode initSpec() {
        return null;
    }

    @Override
    protected @Nullable WorkloadStatus initStatus() {
        return null;
    }
}
