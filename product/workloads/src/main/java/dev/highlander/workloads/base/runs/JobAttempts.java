package dev.highlander.workloads.base.runs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.highlander.reconcile.internal.ParseCache;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Timestamps;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The attempts of a run in an annotation of its Job, where they outlive their pods and the leader. */
public final class JobAttempts {
    public static final String ANNOTATION = "highlander.plexobject.io/attempts";
    public static final int MAX_ATTEMPTS = 10;

    private static final Logger log = LoggerFactory.getLogger(JobAttempts.class);
    private static final JsonMapper JSON = new JsonMapper();
    private static final ParseCache<String, List<Attempt>> PARSED = new ParseCache<>(256, JobAttempts::parse);

    private JobAttempts() {}

    /** The last attempts, oldest first. */
    public static List<Attempt> of(Job job) {
        String text = new MarkedObject(job).annotation(ANNOTATION);
        return text.startsWith("[") ? PARSED.get(text) : List.of();
    }

    private static List<Attempt> parse(String text) {
        try {
            return Stream.of(JSON.readValue(text, Attempt[].class)).filter(Objects::nonNull).toList();
        } catch (JsonProcessingException e) {
            log.debug("ignoring an edited annotation annotation={}", ANNOTATION, e);
            return List.of();
        }
    }

    /** The Job, or a copy whose annotation also has these attempts. Of two outcomes of one attempt, the earlier observation counts. */
    public static Job with(Job job, Stream<Attempt> observed) {
        List<Attempt> stored = of(job);
        Map<String, Attempt> byId = new LinkedHashMap<>();
        Stream.concat(stored.stream(), observed).forEach(attempt -> byId.merge(attempt.id(), attempt,
                (known, later) -> !known.result().hasEnded()
                        || (PodEvents.explains(later) && !PodEvents.explains(known)) ? later : known));
        List<Attempt> all = byId.values().stream()
                .sorted(Comparator.comparing(attempt -> Timestamps.orEpoch(attempt.startedAt())))
                .skip(Math.max(0, byId.size() - MAX_ATTEMPTS)).toList();
        return all.equals(stored)
                ? job
                : new Job(job.getApiVersion(), job.getKind(),
                        new ObjectMetaBuilder(job.getMetadata())
                                .addToAnnotations(ANNOTATION, JSON.valueToTree(all).toString()).build(),
                        job.getSpec(), job.getStatus());
    }

    /** The annotation's value for the API server, which has only the attempts that have ended. */
    public static String toStore(Job job) {
        return JSON.valueToTree(of(job).stream().filter(attempt -> attempt.result().hasEnded()).toList()).toString();
    }
}
