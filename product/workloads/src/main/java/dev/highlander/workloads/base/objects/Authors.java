package dev.highlander.workloads.base.objects;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.Objects;

/** The annotations that name the author of an order. They are stored by the same write as the order, and only inform. */
public final class Authors {
    /** Annotation of each Job of a manual run. */
    public static final String STARTED_BY = "highlander.plexobject.io/started-by";
    /** Annotation of a Job that is asked to stop. */
    public static final String STOPPED_BY = "highlander.plexobject.io/stopped-by";
    private static final String SUSPENDED_BY = "highlander.plexobject.io/suspended-by";
    private static final String SUSPENDED_GENERATION = "highlander.plexobject.io/suspended-generation";
    /** More than the console writes. It keeps an edited annotation from filling the history. */
    private static final int MAX_LENGTH = 160;

    private Authors() {}

    /** The author in an annotation; empty if there is none. */
    public static String read(HasMetadata object, String annotation) {
        String author = new MarkedObject(object).annotation(annotation);
        return author.codePointCount(0, author.length()) <= MAX_LENGTH
                ? author
                : author.substring(0, author.offsetByCodePoints(0, MAX_LENGTH));
    }

    /** Names the author, if there is one, in a Job that is yet to be created. */
    public static void markStart(Job job, String author) {
        if (!author.isEmpty()) {
            job.getMetadata().getAnnotations().put(STARTED_BY, author);
        }
    }

    /** Adds the author to the patch that suspends a custom resource, and so gives it its next generation. */
    public static void markSuspension(ObjectNode patch, HasMetadata resource, String author) {
        long generation = Objects.requireNonNullElse(resource.getMetadata().getGeneration(), 0L);
        patch.withObject("/metadata/annotations").put(SUSPENDED_BY, author).put(SUSPENDED_GENERATION,
                Long.toString(generation + 1));
    }

    /** Removes the author with the patch that resumes a custom resource. */
    public static void unmarkSuspension(ObjectNode patch) {
        patch.withObject("/metadata/annotations").putNull(SUSPENDED_BY).putNull(SUSPENDED_GENERATION);
    }

    /** Empty once the spec has changed again, because somebody else may have resumed and suspended it with kubectl. */
    public static String ofSuspension(HasMetadata resource) {
        boolean current = new MarkedObject(resource).annotation(SUSPENDED_GENERATION)
                .equals(String.valueOf(resource.getMetadata().getGeneration()));
        return current ? read(resource, SUSPENDED_BY) : "";
    }
}
