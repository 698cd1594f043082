package dev.highlander.controlplane.apiserver.differential;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.controlplane.apiserver.replay.ServerInMemory.Response;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the responses of both servers, and counts the differences by their kind. */
final class Report {
    /** Fields that each server generates. */
    private static final Set<String> GENERATED = Set.of("uid", "resourceVersion", "creationTimestamp", "managedFields",
            "lastTransitionTime", "lastPhaseTransitionTime", "lastUpdateTime", "controller-uid",
            "batch.kubernetes.io/controller-uid");
    private static final Pattern ALLOCATED = Pattern
            .compile("10\\.96\\.\\d+\\.\\d+|3[0-2]\\d{3}|(?<=kube-api-access-)\\w{5}");
    private static final int SHOWN = 400;

    private final Map<Difference, Map<String, List<String>>> found = new EnumMap<>(Difference.class);
    private int cases;
    private int accepted;

    /** The kinds of difference, most severe first. */
    enum Difference {
        /** Only the real server accepts. */
        STRICTER,
        /** Only this server accepts. */
        LAXER,
        /** Both accept, with different objects or Pod Security warnings. */
        RESULT,
        /** Both reject, with different status codes. */
        CODE,
        /** Both reject with the same code, for different fields or reasons. */
        CAUSES,
        /** The real server panics or answers 500, so there is nothing to compare with. */
        UNDECIDED
    }

    /** Records a case and returns whether the servers agree on it. */
    boolean add(Sample sample, Case tried, Response real, Response ours) {
        Verdict expected = Verdict.of(real);
        Verdict actual = Verdict.of(ours);
        cases++;
        accepted += expected.accepted() ? 1 : 0;
        String example = sample.id() + " " + tried.write() + " " + shortened(tried.edits().toString());
        String messages = example + "\n    real: " + message(real) + "\n    ours: " + message(ours);
        if (expected.status() >= 500 && actual.status() < 500) {
            return note(Difference.UNDECIDED, sample.object().path("kind").asText(), messages);
        }
        if (expected.accepted() != actual.accepted()) {
            return expected.accepted()
                    ? note(Difference.STRICTER, subject(sample, ours), messages)
                    : note(Difference.LAXER, subject(sample, real), messages);
        }
        if (expected.status() != actual.status()) {
            return note(Difference.CODE, subject(sample, real) + " / " + actual.status(), messages);
        }
        if (!expected.podSecurity().equals(actual.podSecurity())) {
            return note(expected.accepted() ? Difference.RESULT : Difference.CAUSES, "Pod Security",
                    example + "\n    real: " + expected.podSecurity() + "\n    ours: " + actual.podSecurity());
        }
        if (!expected.equals(actual)) {
            return note(Difference.CAUSES, sample.object().path("kind").asText() + " real " + only(expected, actual)
                    + " ours " + only(actual, expected), messages);
        }
        String at = expected.accepted() ? firstDifference(real.body(), ours.body(), "") : null;
        return at == null || at.equals("/metadata/name")
                || note(Difference.RESULT, sample.object().path("kind").asText() + " " + at.replaceAll("/\\d+", "/*"),
                        example + "\n    real: " + shortened(real.body().at(at).toString()) + "\n    ours: "
                                + shortened(ours.body().at(at).toString()));
    }

    private boolean note(Difference difference, String subject, String example) {
        found.computeIfAbsent(difference, _ -> new TreeMap<>()).computeIfAbsent(subject, _ -> new ArrayList<>())
                .add(example);
        return false;
    }

    private static String subject(Sample sample, Response rejection) {
        return sample.object().path("kind").asText() + " " + rejection.status() + " "
                + Verdict.of(rejection).causes().stream().findFirst().map(Report::general).orElse("");
    }

    private static List<String> only(Verdict one, Verdict other) {
        return one.causes().stream().filter(cause -> !other.causes().contains(cause)).map(Report::general).limit(1)
                .toList();
    }

    /** A cause without indexes and keys. */
    static String general(String cause) {
        return cause.replaceAll("\\[[^]]*]", "[]");
    }

    private static String message(Response response) {
        return response.status() + " "
                + shortened(response.body().path("message").asText().replaceFirst("^.*? is invalid: ", ""));
    }

    private static String shortened(String text) {
        String line = text.replaceAll("a{20,}", "aaa…").replace('\n', ' ');
        return line.length() > SHOWN ? line.substring(0, SHOWN) + "…" : line;
    }

    private static @Nullable String firstDifference(JsonNode real, JsonNode ours, String pointer) {
        if (real.isObject() && ours.isObject()) {
            return Stream.concat(real.propertyStream(), ours.propertyStream()).map(Map.Entry::getKey).distinct()
                    .filter(key -> !GENERATED.contains(key))
                    .map(key -> firstDifference(real.path(key), ours.path(key), pointer + "/" + key.replace("/", "~1")))
                    .filter(Objects::nonNull).findFirst().orElse(null);
        }
        if (real.isArray() && ours.isArray() && real.size() == ours.size()) {
            return IntStream.range(0, real.size())
                    .mapToObj(i -> firstDifference(real.get(i), ours.get(i), pointer + "/" + i))
                    .filter(Objects::nonNull).findFirst().orElse(null);
        }
        if (isNothing(real) && isNothing(ours)) {
            return null;
        }
        return ALLOCATED.matcher(real.toString()).replaceAll("*")
                .equals(ALLOCATED.matcher(ours.toString()).replaceAll("*")) ? null : pointer;
    }

    /** Whether the value is empty in a way that clients cannot distinguish from absent. */
    private static boolean isNothing(JsonNode value) {
        return value.isMissingNode() || value.isNull() || (value.isArray() && value.isEmpty())
                || "".equals(value.textValue());
    }

    /** The share of cases that only one server accepts. */
    double disagreement() {
        return (double) (count(Difference.STRICTER) + count(Difference.LAXER)) / cases;
    }

    private int count(Difference difference) {
        return found.getOrDefault(difference, Map.of()).values().stream().mapToInt(List::size).sum();
    }

    String summary() {
        return cases + " cases, " + accepted + " accepted by the real server; " + Arrays.stream(Difference.values())
                .map(difference -> difference + " " + count(difference)).collect(Collectors.joining(", "));
    }

    /** The summary, with a count and the shortest example for each kind of difference. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(summary()).append('\n');
        found.forEach((difference,
                subjects) -> subjects.forEach((subject, examples) -> text.append(difference).append(' ')
                        .append(examples.size()).append("x ").append(subject).append("\n    ")
                        .append(Collections.min(examples, Comparator.comparingInt(String::length))).append('\n')));
        return text.toString();
    }
}
