package dev.highlander.resources.config;

import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.document.Value;
import dev.highlander.resources.document.Value.Look;
import dev.highlander.resources.internal.config.IncludeSource;
import dev.highlander.resources.schema.Binder;
import dev.highlander.resources.schema.Format;
import dev.highlander.resources.schema.Spans;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The contents of a config file, split into settings, workloads and notifications. The workloads are not validated yet.
 *
 * @param settings the settings that have a value in the file
 * @param workloads the mapping under {@code workloads}, if there is one
 */
record FileContent(Map<Setting, Value.Scalar> settings, Optional<Value.Mapping> workloads,
        NotificationConfig notifications) {
    private static final String GRACE_PERIOD = "terminationGracePeriod";
    private static final String SPANNER = "spanner";
    /** The settings that may be written as a YAML list, or as a single string like their environment variables. */
    private static final Set<Setting> LISTS = Set.of(Setting.GUARD_FENCING_DRIVERS, Setting.GUARD_ARCHITECTURES,
            Setting.GUARD_REGISTRIES, Setting.GUARD_REGISTRY_MIRRORS, Setting.GUARD_PLAIN_HTTP_REGISTRIES);

    static FileContent of(Optional<Value> document, Problems problems) {
        Map<Setting, Value.Scalar> settings = new EnumMap<>(Setting.class);
        if (document.isEmpty() || (document.get() instanceof Value.Scalar scalar && scalar.look() == Look.NOTHING)) {
            return new FileContent(settings, Optional.empty(), NotificationConfig.NONE);
        }
        if (!(document.get() instanceof Value.Mapping top)) {
            problems.add(Problem.error(document.get().at(), "", document.get().describe(),
                    "expected a mapping with keys such as `tenant` and `workloads`"));
            return new FileContent(settings, Optional.empty(), NotificationConfig.NONE);
        }
        Optional<Value.Mapping> workloads = Optional.empty();
        NotificationConfig notifications = NotificationConfig.NONE;
        for (Map.Entry<String, Value.Member> member : top.members().entrySet()) {
            if (member.getKey().equals("workloads")) {
                workloads = mapping("workloads", member.getValue().value(), problems);
            } else if (member.getKey().equals(NotificationSection.KEY)) {
                if (!member.getValue().value().isNull()) {
                    notifications = NotificationSection.read(member.getValue().value(), problems);
                }
            } else if (member.getKey().equals(GRACE_PERIOD)) {
                gracePeriod(member.getValue().value(), problems);
            } else if (member.getKey().equals(SPANNER)) {
                // Unused unless storageType chooses it, which is an error of its own.
                Optional<Value.Mapping> ignored = mapping(SPANNER, member.getValue().value(), problems);
            } else if (!member.getKey().startsWith("x-") && !member.getKey().equals(IncludeSource.KEY)) {
                setting("", member.getKey(), member.getValue(), settings, problems);
            }
        }
        return new FileContent(settings, workloads, notifications);
    }

    /** In the Go controller this times the controller's own shutdown, which here stops no pod and so waits for none. */
    private static void gracePeriod(Value value, Problems problems) {
        if (value.isNull()) {
            return;
        }
        problems.add(Spans.parse(value.describe()).isPresent()
                ? Problem.warning(value.at(), GRACE_PERIOD,
                        "has no effect at the top level; pods take theirs from the workload's own field")
                : Problem.error(value.at(), GRACE_PERIOD, value.describe(), Format.DURATION.expected()));
    }

    private static void setting(String group, String name, Value.Member member, Map<Setting, Value.Scalar> settings,
            Problems problems) {
        String path = group + name;
        Optional<Setting> known = Setting.ofKey(path);
        if (known.isPresent()) {
            scalar(known.get(), member.value(), settings, problems);
        } else if (group.isEmpty() && names(name + ".").findAny().isPresent()) {
            mapping(name, member.value(), problems).ifPresent(mapping -> mapping.members()
                    .forEach((inner, value) -> setting(name + ".", inner, value, settings, problems)));
        } else {
            List<String> all = Stream
                    .concat(names(group),
                            group.isEmpty()
                                    ? Stream.of("workloads", NotificationSection.KEY, IncludeSource.KEY)
                                    : Stream.empty())
                    .toList();
            Problem unknown = Binder.unknownName(member.nameAt(), path, name, all);
            boolean mayHoldAnchors = group.isEmpty() && unknown.hint().isEmpty()
                    && !(member.value() instanceof Value.Scalar);
            problems.add(mayHoldAnchors
                    ? unknown.hinting(Optional.of("a key that only holds anchors must begin with `x-`"))
                    : unknown);
        }
    }

    /** Names that may stand in a group, without the group; those of the top level for an empty one. */
    private static Stream<String> names(String group) {
        return Arrays.stream(Setting.values()).map(Setting::key).filter(key -> !key.isEmpty() && key.startsWith(group))
                .map(key -> key.substring(group.length()).replaceFirst("\\..*", "")).distinct();
    }

    private static void scalar(Setting setting, Value value, Map<Setting, Value.Scalar> settings, Problems problems) {
        if (value instanceof Value.Scalar scalar) {
            if (scalar.look() != Look.NOTHING) {
                settings.put(setting, new Value.Scalar(scalar.at(), text(setting, scalar), scalar.look()));
            }
        } else if (LISTS.contains(setting) && value instanceof Value.Sequence list
                && list.items().stream().allMatch(Value.Scalar.class::isInstance)) {
            settings.put(setting, new Value.Scalar(value.at(), list.items().stream()
                    .map(element -> ((Value.Scalar) element).text()).collect(Collectors.joining(",")), Look.TEXT));
        } else {
            problems.add(Problem.error(value.at(), setting.key(), value.describe(), "expected a single value"));
        }
    }

    /** A number or a boolean as a flag would spell it; everything else, such as a password of digits, as it is written. */
    private static String text(Setting setting, Value.Scalar scalar) {
        Optional<?> typed = switch (setting) {
            case PORT, REDIS_DB, REDIS_REPLICAS, RAFT_EXPECTED -> scalar.integer();
            case CONSOLE_OPEN_METRICS, RAFT_INSECURE, ALL_NAMESPACES, REMAINS_FOLLOWER, PRUNE, GUARD_ACROSS_CLUSTERS,
                    GUARD_DEFAULT ->
                scalar.bool();
            default -> Optional.empty();
        };
        return typed.map(Object::toString).orElse(scalar.text());
    }

    static Optional<Value.Mapping> mapping(String path, Value value, Problems problems) {
        if (value instanceof Value.Mapping mapping) {
            return Optional.of(mapping);
        }
        boolean nothing = value instanceof Value.Scalar scalar && scalar.look() == Look.NOTHING;
        if (!nothing) {
            problems.add(Problem.error(value.at(), path, value.describe(), "expected a mapping"));
        }
        return Optional.empty();
    }
}
