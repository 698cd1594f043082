package dev.highlander.workloads.internal.guard.label;

import dev.highlander.workloads.internal.guard.inject.ManifestObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The pinned images that an injected object has had. They are an annotation of that object, because Kubernetes prunes
 * its revisions, and keeps only the last Jobs of a CronJob. Pure.
 *
 * @param images oldest first, each with the beginning of its digest
 */
record FormerImages(List<String> images) {
    private static final String ANNOTATION = "highlander.plexobject.io/former-images";
    private static final int MAX_IMAGES = 100;
    private static final int DIGEST_LENGTH = "@sha256:".length() + 12;

    static FormerImages of(ManifestObject object) {
        return new FormerImages(
                Stream.of(object.texts("/metadata/annotations").getOrDefault(ANNOTATION, "").split(",", -1))
                        .filter(image -> !image.isEmpty()).toList());
    }

    boolean contains(String image) {
        return images.contains(abbreviated(image));
    }

    FormerImages with(List<String> added) {
        return new FormerImages(
                Stream.concat(images.stream(), added.stream().map(FormerImages::abbreviated)).distinct().toList());
    }

    /** Writes the newest of them. */
    void writeTo(Map<String, String> annotations) {
        if (!images.isEmpty()) {
            annotations.put(ANNOTATION,
                    String.join(",", images.subList(Math.max(0, images.size() - MAX_IMAGES), images.size())));
        }
    }

    private static String abbreviated(String image) {
        return image.substring(0, Math.min(image.length(), image.indexOf('@') + DIGEST_LENGTH));
    }
}
