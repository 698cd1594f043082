package dev.highlander.workloads.injected.label;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.guard.pod.ImageConfig;
import dev.highlander.workloads.injected.manifest.ManifestObject;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is stored for one labelled object. Pure. A pinned image name has the digest that was read last, because:
 *
 * <ol>
 * <li>All entries have the same digest for it, and a pod gets no other.
 * <li>A digest replaces that one only if it was read from the registry later: its writer compares the entries with those from before its read.
 * <li>The same goes for a hint, and all hints are dropped when an entry changes.
 * </ol>
 *
 * @param entries newest first; a controller of 0.5.0 drops the other fields when it writes
 * @param current the owner for which the first entry was stored
 * @param ownsNoRights false if the record may own the agent's rights, as under 0.5.0
 * @param keepsTags false in a record of 0.6.0 or earlier, whose pods stay pinned unless their owner says otherwise
 */
record Resolutions(List<Resolution> entries, @Nullable Version current, List<Hint> hints, boolean ownsNoRights,
        boolean keepsTags) {
    static final Resolutions NONE = new Resolutions(List.of(), null, List.of(), true, true);
    /** For the images of all entries. The annotations of an object may have 256 KiB. */
    static final int MAX_BYTES = 128 << 10;
    /** The current template, and the ten revisions that Kubernetes keeps by default. */
    private static final int MAX_ENTRIES = 11;
    private static final int MAX_HINTS = 4;
    private static final int MAX_HINT_BYTES = 4 << 10;

    /** A stored owner, with the hash of its template. */
    record Version(String uid, long generation, String template) {
        static Version of(ManifestObject owner) {
            return new Version(owner.text("/metadata/uid"), owner.tree().at("/metadata/generation").asLong(),
                    Resolution.hashOf(owner));
        }
    }

    /** What admission has read for a template that the stored owner may get after that generation. */
    record Hint(String uid, long after, String template, Map<String, ImageConfig> images) {}

    Resolutions {
        entries = List.copyOf(entries);
        hints = List.copyOf(requireNonNullElse(hints, List.of()));
    }

    /** The configuration of each known image. A pod of this template may already run what a webhook of 0.5.0 has stored for it. */
    Map<String, ImageConfig> pins(String template) {
        Map<String, ImageConfig> pins = new HashMap<>();
        entries.stream().filter(entry -> entry.applied() || entry.template().equals(template))
                .forEach(entry -> entry.images().forEach(pins::putIfAbsent));
        return pins;
    }

    /** Whether the tags were read for this template. An upgrade of Kubernetes may add a default to it, but that starts no generation. */
    boolean covers(Version owner) {
        if (current == null) {
            return entries.stream().filter(entry -> entry.applied() || entry.template().equals(owner.template)).limit(1)
                    .anyMatch(entry -> entry.template().equals(owner.template));
        }
        return current.uid.equals(owner.uid)
                && (current.generation >= owner.generation || current.template.equals(owner.template));
    }

    /** Whether it was stored for a later generation, which a cache does not show yet. */
    boolean isAhead(Version owner) {
        return current != null && current.uid.equals(owner.uid) && current.generation > owner.generation;
    }

    /** The hint that has come true for a stored owner, if it has all of these images. */
    Optional<Map<String, ImageConfig>> hintFor(Version owner, Set<String> images) {
        return hints.stream().filter(hint -> hint.uid.equals(owner.uid) && hint.after < owner.generation
                && hint.template.equals(owner.template) && hint.images.keySet().equals(images)).findFirst()
                .map(Hint::images);
    }

    /** With the images of the stored owner. Older entries stay for the images that only they have, as a pod of an earlier revision may need those. */
    Resolutions applied(Version owner, Map<String, ImageConfig> images, WorkloadSettings settings) {
        Map<String, ImageConfig> pins = pins(owner.template);
        pins.putAll(images);
        List<Resolution> next = new ArrayList<>(List.of(
                new Resolution(owner.template, settings.guardImage(), settings.guard().architectures(), images, true)));
        entries.stream().filter(entry -> entry.applied() && !images.keySet().containsAll(entry.images().keySet()))
                .limit(MAX_ENTRIES - 1).forEach(entry -> next.add(entry.with(pins)));
        while (next.size() > 1 && sizeOf(next) > MAX_BYTES) {
            next.removeLast();
        }
        return new Resolutions(next, owner,
                hints.stream().filter(hint -> next.equals(entries) && hint.after >= owner.generation).toList(),
                ownsNoRights, keepsTags);
    }

    /** With another digest for one image. */
    Resolutions moved(String image, ImageConfig config) {
        return new Resolutions(entries.stream().map(entry -> entry.with(Map.of(image, config))).toList(), current,
                List.of(), ownsNoRights, keepsTags);
    }

    /** With a hint in place of the oldest, unless it is too large. */
    Resolutions with(Hint added) {
        return sizeOf(added) > MAX_HINT_BYTES
                ? this
                : withHints(Stream
                        .concat(Stream.of(added), hints.stream().filter(hint -> !hint.template.equals(added.template)))
                        .limit(MAX_HINTS).toList());
    }

    Resolutions withHints(List<Hint> others) {
        return new Resolutions(entries, current, others, ownsNoRights, keepsTags);
    }

    /** For an object that has lost the label. Its unguarded pod may pull a newer image, so the tags must be read again. */
    Resolutions outdated() {
        return entries.isEmpty()
                ? this
                : new Resolutions(entries, new Version("", 0, ""), hints, ownsNoRights, keepsTags);
    }

    /** For an object that runs without the label. If it gets the label again, it is newly labelled. */
    Resolutions keepingTags() {
        return new Resolutions(entries, current, hints, ownsNoRights, true);
    }

    Resolutions inNewRecord() {
        return new Resolutions(entries, current, hints, true, keepsTags);
    }

    static int sizeOf(Object value) {
        return ManifestObject.JSON.valueToTree(value).toString().getBytes(StandardCharsets.UTF_8).length;
    }
}
