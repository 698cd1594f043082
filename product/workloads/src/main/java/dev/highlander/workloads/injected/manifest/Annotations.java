package dev.highlander.workloads.injected.manifest;

import dev.highlander.resources.Guard;
import dev.highlander.resources.document.NearestName;
import dev.highlander.resources.schema.Spans;
import dev.highlander.workloads.base.objects.PodContainers;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The settings that an object or its pod template gives as annotations. Many charts let their values set only the latter. */
final class Annotations {
    static final String PREFIX = "inject.highlander.plexobject.io/";
    private static final List<String> NAMES = List.of("enabled", "lease-duration", "outage-tolerance", "standbys",
            "container", "entrypoint", "tenant", "keep-old-pod", "passive", "pre-pull", "pin-image", "allow-wrapper");

    private final ManifestObject object;
    private final Map<String, String> values = new TreeMap<>();

    /** Rejects unknown names, and a setting that has two values. */
    Annotations(ManifestObject object) {
        this.object = object;
        for (String place : List.of(object.template(), "")) {
            object.texts(place + "/metadata/annotations").forEach((key, value) -> {
                if (key.startsWith(PREFIX)) {
                    add(key.substring(PREFIX.length()), value.strip());
                }
            });
        }
    }

    Optional<Boolean> enabled() {
        return flag("enabled");
    }

    Optional<Boolean> keepOldPod() {
        return flag("keep-old-pod");
    }

    Optional<Boolean> prePull() {
        return flag("pre-pull");
    }

    Optional<Duration> leaseDuration() {
        return read("lease-duration",
                "a duration from " + Spans.format(Guard.SHORTEST_LEASE) + " to " + Spans.format(Guard.LONGEST_LEASE),
                text -> duration(text).filter(Guard::isValidLease));
    }

    /** The annotation's tolerance, else the option's, else the default for the lease. Rejects one that does not suit the lease. */
    Duration outageTolerance(Duration lease, Optional<Duration> option) {
        Duration tolerance = read("outage-tolerance", "a duration such as `10m`, or `0s`", Annotations::duration)
                .or(() -> option).orElseGet(() -> Guard.defaultOutageTolerance(lease));
        if (!Guard.isValidOutageTolerance(tolerance, lease)) {
            throw object.error("outage tolerance: found `" + Spans.format(tolerance)
                    + "`, expected 0s, or from two leases of " + Spans.format(lease) + " to a day");
        }
        return tolerance;
    }

    /** Whether an image whose entry point is read from its registry gets that digest. */
    Optional<Boolean> pinImage() {
        return flag("pin-image");
    }

    boolean allowsWrapper() {
        return flag("allow-wrapper").orElse(false);
    }

    Optional<Integer> standbys() {
        return read("standbys", "a number from 0 to " + Guard.MOST_STANDBYS,
                text -> Optional.of(text).filter(digits -> digits.matches("[0-9]{1,3}")).map(Integer::valueOf)
                        .filter(count -> count <= Guard.MOST_STANDBYS));
    }

    Optional<String> container() {
        return Optional.ofNullable(values.get("container"));
    }

    /** The containers that run without the lease. */
    Set<String> passive() {
        return PodContainers.split(values.getOrDefault("passive", ""));
    }

    Optional<List<String>> entrypoint() {
        return read("entrypoint", "one word, or a JSON list such as `[\"/entrypoint.sh\", \"serve\"]`",
                text -> text.startsWith("[") || text.matches("\\S+") ? Entrypoints.words(text) : Optional.empty());
    }

    Optional<String> tenant() {
        return read("tenant", "a tenant's name", text -> Optional.of(text).filter(Injector::isTenant));
    }

    /** A warning for each annotation that does nothing for an unguarded pod, as after a typo. */
    List<String> withoutEffect(PodSpec pod, Container main) {
        List<String> warnings = new ArrayList<>();
        for (String name : passive()) {
            if (PodContainers.all(pod).noneMatch(container -> name.equals(container.getName()))) {
                warnings.add("the annotation " + PREFIX + "passive names " + name
                        + ", which is no container of it, unless a webhook adds it");
            }
        }
        if (values.containsKey("entrypoint") && !main.getCommand().isEmpty()) {
            warnings.add("the annotation " + PREFIX + "entrypoint is ignored, because container " + main.getName()
                    + " has a command; remove one of them");
        }
        return warnings;
    }

    private void add(String name, String value) {
        if (!NAMES.contains(name)) {
            throw object.error("annotation " + PREFIX + name + " is unknown; "
                    + NearestName.hint(name, NAMES).orElse("expected one of " + String.join(", ", NAMES)));
        }
        String other = values.put(name, value);
        if (other != null && !other.equals(value)) {
            throw object.error("annotation " + PREFIX + name + " is `" + value + "` on the object and `" + other
                    + "` on its pods; remove one");
        }
    }

    private Optional<Boolean> flag(String name) {
        return read(name, "`\"true\"` or `\"false\"`",
                text -> Optional.of(text).filter(List.of("true", "false")::contains).map(Boolean::valueOf));
    }

    private <T> Optional<T> read(String name, String expected, Function<String, Optional<T>> parser) {
        return Optional.ofNullable(values.get(name)).map(text -> parser.apply(text).orElseThrow(
                () -> object.error("annotation " + PREFIX + name + ": found `" + text + "`, expected " + expected)));
    }

    private static Optional<Duration> duration(String text) {
        return Spans.parse(text.matches("[0-9]+") ? text + "s" : text);
    }
}
