package dev.highlander.workloads.report.notify;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.reconcile.MissingPermission;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.api.ApiWriter;
import dev.highlander.workloads.base.api.KubernetesFence;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the state as gzipped JSON in an annotation of the WorkloadRecord {@code notifications.TENANT}, which no informer selects.
 *
 * <p>The state has causes and output of every namespace, so it belongs in the controllers' own. It stays in the tenant's namespace, where version
 * 0.7.0 has it, only while they may not write records in theirs.
 */
public record StateStore(ApiReader reader, String controllerNamespace, String tenantNamespace, String tenant) {
    private static final Logger log = LoggerFactory.getLogger(StateStore.class);
    private static final String ANNOTATION = "highlander.plexobject.io/notifications-v1";
    private static final int MAX_JSON_BYTES = 16 << 20;
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).build();

    /** Empty if there is none, or if it is damaged. */
    public Optional<NotificationState> load() {
        Optional<NotificationState> unmoved = load(tenantNamespace);
        if (controllerNamespace.equals(tenantNamespace)) {
            return unmoved;
        }
        Optional<NotificationState> moved = ApiErrors.ifAllowed(() -> load(controllerNamespace))
                .orElse(Optional.empty());
        if (moved.isPresent() && unmoved.isPresent()) {
            // The move was interrupted, or an older version has led since.
            return Optional.of(unmoved.get().including(moved.get()));
        }
        return moved.isPresent() ? moved : unmoved;
    }

    private Optional<NotificationState> load(String namespace) {
        return record(namespace).map(found -> new MarkedObject(found).annotation(ANNOTATION))
                .flatMap(StateStore::decode);
    }

    void save(ApiWriter api, NotificationState state) {
        if (controllerNamespace.equals(tenantNamespace)) {
            save(api, state, tenantNamespace);
            return;
        }
        try {
            save(api, state, controllerNamespace);
        } catch (KubernetesClientException e) {
            if (MissingPermission.in(e).isEmpty()) {
                throw e;
            }
            save(api, state, tenantNamespace);
            return;
        }
        record(tenantNamespace).ifPresent(api::delete);
    }

    private void save(ApiWriter api, NotificationState state, String namespace) {
        WorkloadRecord next = new WorkloadRecord();
        next.setMetadata(
                new ObjectMetaBuilder(record(namespace).map(WorkloadRecord::getMetadata).orElseGet(ObjectMeta::new))
                        .withNamespace(namespace).withName(name())
                        .addToLabels(Marks.TENANT, tenant).addToAnnotations(ANNOTATION, encode(state)).build());
        api.compareAndSwap(next);
    }

    static String encode(NotificationState state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(JSON.writeValueAsBytes(state));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    static Optional<NotificationState> decode(String text) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
            return Optional.ofNullable(JSON.readValue(in.readNBytes(MAX_JSON_BYTES), NotificationState.class));
        } catch (IOException | IllegalArgumentException e) {
            log.warn("the state of notifications is damaged, so present problems are reported again error=\"{}\"",
                    e.toString());
            return Optional.empty();
        }
    }

    private Optional<WorkloadRecord> record(String namespace) {
        return reader.get(WorkloadRecord.class, namespace, name());
    }

    private String name() {
        return "notifications." + KubernetesFence.suffix(tenant);
    }
}
