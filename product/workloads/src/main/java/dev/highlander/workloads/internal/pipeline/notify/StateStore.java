package dev.highlander.workloads.internal.pipeline.notify;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.KubernetesFence;
import dev.highlander.workloads.internal.pipeline.apply.ApiReader;
import dev.highlander.workloads.internal.pipeline.apply.ApiWriter;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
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

/** Keeps the state as gzipped JSON in an annotation of the WorkloadRecord {@code notifications.TENANT}, which no informer selects. */
public record StateStore(ApiReader reader, String namespace, String tenant) {
    private static final Logger log = LoggerFactory.getLogger(StateStore.class);
    private static final String ANNOTATION = "highlander.plexobject.io/notifications-v1";
    private static final int MAX_JSON_BYTES = 16 << 20;
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).build();

    /** Empty if there is none, or if it is damaged. */
    public Optional<NotificationState> load() {
        return record().map(found -> new MarkedObject(found).annotation(ANNOTATION)).flatMap(StateStore::decode);
    }

    void save(ApiWriter api, NotificationState state) {
        WorkloadRecord next = new WorkloadRecord();
        next.setMetadata(new ObjectMetaBuilder(record().map(WorkloadRecord::getMetadata).orElseGet(ObjectMeta::new))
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

    private Optional<WorkloadRecord> record() {
        return reader.get(WorkloadRecord.class, namespace, name());
    }

    private String name() {
        return "notifications." + KubernetesFence.suffix(tenant);
    }
}
