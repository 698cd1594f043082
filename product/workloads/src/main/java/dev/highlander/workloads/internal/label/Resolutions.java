package dev.highlander.workloads.internal.label;

import dev.highlander.workloads.guard.internal.ImageConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@link Resolution}s of one object, newest first. Pure. */
record Resolutions(List<Resolution> entries) {
    static final Resolutions NONE = new Resolutions(List.of());
    /** The current template, and the ten revisions that Kubernetes keeps by default. */
    private static final int MOST_APPLIED = 11;
    private static final int MOST_PENDING = 4;

    Resolutions {
        entries = List.copyOf(entries);
    }

    Optional<Resolution> of(String template) {
        return entries.stream().filter(entry -> entry.template().equals(template)).findFirst();
    }

    /** The newest one that has been applied and knows all of these images. */
    Optional<Resolution> covering(List<String> images) {
        return entries.stream().filter(entry -> entry.applied() && entry.images().keySet().containsAll(images))
                .findFirst();
    }

    /** With one more. What is stored for its template wins, as pods may run it already. Templates that were never applied displace only each other. */
    Resolutions with(Resolution added) {
        Resolution stored = of(added.template()).orElse(added);
        Map<String, ImageConfig> images = new HashMap<>(added.images());
        images.putAll(stored.images());
        List<Resolution> all = new ArrayList<>(entries);
        all.remove(stored);
        all.addFirst(new Resolution(stored.template(), stored.agentImage(), stored.architectures(), images,
                stored.applied() || added.applied()));
        return new Resolutions(Stream.concat(all.stream().filter(entry -> !entry.applied()).limit(MOST_PENDING),
                all.stream().filter(Resolution::applied).limit(MOST_APPLIED)).toList());
    }
}
