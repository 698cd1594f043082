package dev.highlander.bench.failover;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.bench.failover.History.Instance;
import dev.highlander.bench.failover.Trial.Expected;
import dev.highlander.bench.failover.Trial.Subject;
import dev.highlander.bench.internal.HeartbeatPrograms;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * The host directory to which test programs append their heartbeats, unaffected by network partitions. This class also
 * provides the programs' pod templates and reads their histories. Not thread-safe.
 */
final class Witness implements HeartbeatPrograms {
    /** The image for the process runtime of {@code up}, whose pods see this machine's files. */
    static final String NO_IMAGE = "none";
    static final String HOSTILE_SCRIPT = "hostile.sh";
    static final String CRON_SCRIPT = "cron.sh";
    static final String SCRIPT = "heartbeat.sh";
    private static final String ENV = "[{name: WITNESS_POD, valueFrom: {fieldRef: {fieldPath: metadata.uid}}},"
            + " {name: WITNESS_NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]";
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration FRESH = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(8);

    private final Path folder;
    private final TimeSource time;
    private final Map<String, History> histories = new HashMap<>();
    private final Map<String, Long> offsets = new HashMap<>();

    Witness(Path folder, TimeSource time) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.time = time;
        // Some programs change their user.
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        for (String name : List.of(SCRIPT, HOSTILE_SCRIPT, CRON_SCRIPT)) {
            try (InputStream script = Objects.requireNonNull(Witness.class.getResourceAsStream(name))) {
                Files.copy(script, folder.resolve(name));
            }
        }
    }

    /** The command that runs the program outside a pod. */
    List<String> command(String program) {
        return List.of("bash", folder.resolve(SCRIPT).toString(), program);
    }

    /** The program as a pod template in YAML, with the label {@code witness}. */
    String template(String program, String image) {
        if (image.equals(NO_IMAGE)) {
            return localTemplate(program);
        }
        return template(program, image,
                "command: [bash, /witness/%s, %s], resources: {requests: {cpu: 20m}}".formatted(SCRIPT, program));
    }

    /** A pod template with custom container fields, which must include the command. */
    String template(String program, String image, String fields) {
        return templateWith(program, "containers: [" + container("main", image, fields) + "]");
    }

    /**
     * A pod template with a sidecar, a native sidecar and an init container that runs for a second, each with
     * {@link #partsOf heartbeats of its own}.
     */
    String wholePodTemplate(String program, String image, String fields) {
        String part = "command: [bash, /witness/" + SCRIPT + ", " + program + "-%s]";
        String init = "command: [bash, -c, 'bash /witness/%s %s-init & beat=$!; read -t 1 <> <(:); kill $beat; wait']"
                .formatted(SCRIPT, program);
        return templateWith(program, "initContainers: [%s, %s], containers: [%s, %s]".formatted(
                container("native", image, part.formatted("native") + ", restartPolicy: Always"),
                container("init", image, init), container("main", image, fields),
                container("sidecar", image, part.formatted("sidecar"))));
    }

    /** The programs beside the main one in a {@link #wholePodTemplate}. */
    static List<String> partsOf(String program) {
        return List.of(program + "-native", program + "-init", program + "-sidecar");
    }

    private String templateWith(String program, String containers) {
        return "{metadata: {labels: {witness: %s}}, spec: {volumes: [{name: witness, hostPath: {path: '%s'}}], %s}}"
                .formatted(program, folder, containers);
    }

    private static String container(String name, String image, String fields) {
        return """
                {name: %s, image: '%s', %s, volumeMounts: [{name: witness, mountPath: /witness}],
                  env: %s}"""
                .formatted(name, image, fields, ENV).replace('\n', ' ');
    }

    /** Sets whether all programs ignore SIGTERM, so that only SIGKILL stops them. */
    void ignoreSigterm(boolean ignore) throws IOException {
        Path flag = folder.resolve("ignore-sigterm");
        if (ignore) {
            Files.writeString(flag, "");
        } else {
            Files.deleteIfExists(flag);
        }
    }

    /** The clock of the heartbeats. */
    Duration now() {
        try {
            return History.ticks(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0].replace(".", ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** All that a program has written until now. */
    History history(String program) {
        History history = histories.computeIfAbsent(program, _ -> new History());
        if (Files.exists(folder.resolve(program))) {
            try (InputStream file = Files.newInputStream(folder.resolve(program))) {
                file.skipNBytes(offsets.getOrDefault(program, 0L));
                String text = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
                int complete = text.lastIndexOf('\n') + 1;
                text.substring(0, complete).lines().forEach(history::add);
                offsets.merge(program, (long) complete, Long::sum);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return history;
    }

    /** The lines in which the runs of a cron job have noted their starts and completions. */
    List<String> cronNotes(String program) {
        Path file = folder.resolve(program + ".runs");
        try {
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The newest instance, if it runs. */
    Optional<Instance> running(String program) {
        Duration lately = now().minus(FRESH);
        return history(program).latest().filter(instance -> instance.last().compareTo(lately) > 0);
    }

    @Override
    public String localTemplate(String program) {
        return ("{metadata: {labels: {witness: %s}}, spec: {containers: [{name: main, image: %s, command: [bash, '%s', %s],"
                + " resources: {requests: {cpu: 20m}}, env: %s}]}}")
                .formatted(program, NO_IMAGE, folder.resolve(SCRIPT), program, ENV);
    }

    @Override
    public int starts(String program) {
        return history(program).between(Duration.ZERO, now()).size();
    }

    @Override
    public Duration overlap(String program) {
        return history(program).overlap();
    }

    /** Whether a hostile program has started all its processes in a pod. */
    boolean isReady(String program, String pod) {
        Path file = folder.resolve(program + ".ready");
        try {
            return Files.exists(file) && Files.readString(file).contains(pod);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean startedAfter(String program, Duration at) {
        return history(program).latest().filter(instance -> instance.first().compareTo(at) > 0).isPresent();
    }

    /**
     * What a program has done since a fault.
     *
     * @param created when a pod with some uid was created
     */
    Trial trial(Subject subject, String fault, String program, Expected expected, Duration at,
            Function<String, Optional<Duration>> created) {
        Duration until = now();
        List<Instance> instances = history(program).between(at, until);
        return new Trial(subject, fault, program, expected, at, until, instances,
                instances.stream().filter(each -> each.first().compareTo(at) > 0).findFirst()
                        .flatMap(successor -> created.apply(successor.pod()).filter(when -> when.compareTo(at) >= 0)
                                .map(successor.gateStart()::minus)));
    }

    /** Waits for a condition, and fails if that takes minutes. */
    void await(String what, Waiting.Condition condition) throws ElectionException, InterruptedException {
        if (!within(TIMEOUT, condition)) {
            throw new ElectionException("timed out after " + TIMEOUT.toMinutes() + " min waiting for " + what, null);
        }
    }

    /** Waits for a condition, and returns whether it came true in time. */
    boolean within(Duration limit, Waiting.Condition condition) throws ElectionException, InterruptedException {
        long began = time.nanos();
        while (!condition.holds()) {
            if (time.since(began).compareTo(limit) > 0) {
                return false;
            }
            pause(POLL);
        }
        return true;
    }

    void pause(Duration length) throws InterruptedException {
        Waiting.pause(time, length);
    }
}
