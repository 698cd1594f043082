package dev.highlander.bench.internal.demo;

import dev.highlander.bench.election.AtExit;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.Waiting;
import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.election.server.StoreServer;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.connection.Kubeconfigs;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The processes and the output of one demo. The processes are stopped in reverse order, also on Ctrl-C. */
final class DemoRun implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration SHUTDOWN = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration MAX_SILENCE = Duration.ofSeconds(10);

    final Path folder;
    final TimeSource time;
    private final Consumer<String> out;
    private final long began;
    private final List<Child> running = new ArrayList<>();
    private final List<Runnable> cleanUp = new ArrayList<>();
    private boolean passed = true;
    // Both guarded by this.
    private TimeSource.Cancellable progress = () -> {};
    private boolean closed;

    /** A run in an empty scratch folder. */
    DemoRun(Path folder, TimeSource time, Consumer<String> out) {
        this.folder = folder;
        this.time = time;
        this.out = out;
        this.began = time.nanos();
    }

    /** Whether every check has passed. */
    boolean passed() {
        return passed;
    }

    /** Prints a line, and a sign of life if no other follows soon. */
    synchronized void say(String line) {
        out.accept(String.format(Locale.ROOT, "%5.1f s  %s", time.since(began).toMillis() / 1000.0, line));
        progress.cancel();
        if (!closed) {
            progress = time.after(MAX_SILENCE, () -> say("still waiting"));
        }
    }

    void check(boolean holds, String finding) {
        passed &= holds;
        say((holds ? "ok: " : "FAILED: ") + finding);
    }

    void checkNoOverlap(Duration overlap) {
        check(overlap.isZero(), "time in which two copies of the program ran: " + overlap.toMillis() + " ms");
    }

    String path(String name) {
        return folder.resolve(name).toString();
    }

    /** Starts a Redis or PostgreSQL of its own, and returns its URL. */
    String startStore(StoreKind kind) throws IOException, ElectionException, InterruptedException {
        try {
            StoreServer server = kind.at(null).start(time);
            cleanUp.add(server::close);
            say("started " + server.name());
            return server.address().text();
        } catch (NotAvailableException e) {
            throw new ElectionException("--store " + kind.id() + ": " + e.getMessage(), e);
        }
    }

    /** Runs a {@code highlander} command to its end. */
    void execute(String... arguments) throws IOException, ElectionException, InterruptedException {
        try (Child child = Child.start(arguments[0], highlander(List.of(arguments)), folder.resolve("commands.log"))) {
            if (!child.awaitEnd(TIMEOUT) || child.exitCode() != 0) {
                throw new ElectionException(child + " failed" + child.lastWords(), null);
            }
        }
    }

    /** Starts a {@code highlander} command that is killed at the end. */
    Child start(String name, List<String> arguments, Map<String, String> environment, Consumer<String> output)
            throws IOException {
        Child child = Child.start(name, highlander(arguments), environment, folder.resolve(name + ".log"), output);
        running.add(child);
        cleanUp.add(child::close);
        return child;
    }

    /** Starts a command that runs pods. Those would outlive a kill, so it is stopped gracefully. */
    void startNode(String... arguments) throws IOException {
        Child child = start(arguments[0], List.of(arguments), Map.of(), _ -> {});
        AtExit.Pending onCtrlC = AtExit.add(() -> child.terminate(SHUTDOWN));
        cleanUp.add(() -> {
            child.terminate(SHUTDOWN);
            onCtrlC.cancel();
        });
    }

    void kill(Child child) {
        running.remove(child);
        child.close();
    }

    /** The administrator's client of the cluster in the folder {@code cluster}, which sends these headers. */
    KubernetesClient connect(Map<String, String> headers) throws ElectionException, InterruptedException {
        Path kubeconfig = folder.resolve("cluster/kubeconfig");
        await("the API server", () -> Files.exists(kubeconfig));
        Config config = Kubeconfigs.read(kubeconfig);
        config.setHttpProxy(null);
        config.setHttpsProxy(null);
        config.setNamespace("default");
        config.setCustomHeaders(headers);
        KubernetesClient client = new KubernetesClientBuilder().withConfig(config).build();
        cleanUp.add(client::close);
        return client;
    }

    /** Waits for a condition, and fails as soon as a process has ended by itself. */
    void await(String what, Waiting.Condition condition) throws ElectionException, InterruptedException {
        long start = time.nanos();
        while (!condition.holds()) {
            for (Child child : running) {
                if (!child.isAlive()) {
                    throw new ElectionException(child + " has ended" + child.lastWords(), null);
                }
            }
            if (time.since(start).compareTo(TIMEOUT) > 0) {
                throw new ElectionException("timed out after " + TIMEOUT.toMinutes() + " min waiting for " + what,
                        null);
            }
            Waiting.pause(time, POLL);
        }
    }

    /** Checks that the API server rejects a write for its epoch. */
    void checkRejected(String what, Runnable write) {
        try {
            write.run();
            check(false, what + " was accepted");
        } catch (KubernetesClientException e) {
            String reason = e.getStatus() == null ? e.toString() : e.getStatus().getMessage();
            Matcher stale = Pattern.compile("epoch \\d+ .*is stale").matcher(reason);
            boolean fenced = stale.find();
            check(fenced, what + " is rejected: " + (fenced ? stale.group() : reason));
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            progress.cancel();
        }
        cleanUp.reversed().forEach(Runnable::run);
    }

    /** A supervised process leaves Ctrl-C to this one, and ends if this one is killed. */
    private static List<String> highlander(List<String> arguments) {
        return Child.jvm(List.of("-Dhighlander.supervised=true"), System.getProperty("java.class.path"),
                "dev.highlander.app.Main", arguments);
    }
}
