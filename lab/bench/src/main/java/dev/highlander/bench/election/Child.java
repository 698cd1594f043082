package dev.highlander.bench.election;

import dev.highlander.bench.server.JvmFlags;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A child process that can be signalled, paused and killed with its descendants. It is killed when this JVM exits. */
public final class Child implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Child.class);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(15);
    private static final int TAIL_LINES = 5;

    /** The POSIX signals that the benchmarks send. */
    public enum Signal {
        TERM,
        INT,
        STOP,
        CONT
    }

    private final String name;
    private final Process process;
    private final Path log;
    private final AtExit.Pending ending;
    private final CountDownLatch silence = new CountDownLatch(1);

    private Child(String name, Process process, Path log) {
        this.name = name;
        this.process = process;
        this.log = log;
        try {
            this.ending = AtExit.add(this::destroy);
        } catch (IllegalStateException e) {
            process.destroyForcibly();
            throw e;
        }
    }

    /**
     * Starts a process whose output goes to a file.
     *
     * @param name what it is called in messages
     * @param line the program and its arguments; no secrets, as everybody on the machine can read them
     * @param log what it writes is appended there
     */
    public static Child start(String name, List<String> line, Path log) throws IOException {
        ProcessBuilder.Redirect to = ProcessBuilder.Redirect.appendTo(log.toFile());
        return new Child(name, new ProcessBuilder(line).redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile())).redirectOutput(to).start(),
                log);
    }

    /**
     * Starts a process whose standard output is passed to a listener.
     *
     * @param name its name in messages
     * @param line the command line; no secrets, as every user of the machine can read it
     * @param log receives its standard error
     * @param told receives each line of its standard output, on a separate thread
     */
    public static Child start(String name, List<String> line, Path log, Consumer<String> told) throws IOException {
        return start(name, line, Map.of(), log, told);
    }

    /** Like {@link #start(String, List, Path, Consumer)}, with additional environment variables. */
    public static Child start(String name, List<String> line, Map<String, String> environment, Path log,
            Consumer<String> told) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(line)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        Process process = builder.start();
        Child child = new Child(name, process, log);
        Thread.ofPlatform().name("hear-" + name).daemon().start(() -> {
            try (BufferedReader out = new BufferedReader(
                    new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
                String next;
                while ((next = out.readLine()) != null) {
                    told.accept(next);
                }
            } catch (IOException e) {
                LOG.debug("event=child-silent name={}", name, e);
            } finally {
                child.silence.countDown();
            }
        });
        return child;
    }

    /** The command of a JVM like this one, with this class path, its start-up cache and at most 256 MiB of heap. */
    public static List<String> jvm(List<String> flags, Class<?> main, List<String> arguments) {
        return jvm(flags, System.getProperty("java.class.path"), main.getName(), arguments);
    }

    /** The command of a JVM with this class path and these flags only. */
    public static List<String> bareJvm(List<String> flags, String classPath, Class<?> main, List<String> arguments) {
        List<String> line = new ArrayList<>();
        line.add(java());
        line.addAll(flags);
        line.addAll(List.of("-cp", classPath, main.getName()));
        line.addAll(arguments);
        return line;
    }

    /** The command of a JVM like this one, with another class path and at most 256 MiB of heap. */
    public static List<String> jvm(List<String> flags, String classPath, String main, List<String> arguments) {
        List<String> line = new ArrayList<>();
        line.add(java());
        line.addAll(JvmFlags.inherited(true));
        line.add("-Xmx256m");
        line.addAll(flags);
        line.add("-cp");
        line.add(classPath);
        line.add(main);
        line.addAll(arguments);
        return line;
    }

    private static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Whether the listener has received all of the standard output. */
    public boolean isSilent() {
        return silence.getCount() == 0;
    }

    /** Waits for the end of the standard output. Only for a process that was started with a listener. */
    public void awaitSilence() throws InterruptedException {
        silence.await();
    }

    /** Completes when the process exits. */
    public CompletableFuture<?> ended() {
        return process.onExit();
    }

    /** Its CPU time, without that of its children; zero if the platform does not report it. */
    public Duration processorTime() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    public OutputStream stdin() {
        return process.getOutputStream();
    }

    /** Sends a signal to the process, but not to its descendants. */
    public void signal(Signal signal) throws IOException, InterruptedException {
        signal(signal, List.of(process.toHandle()));
    }

    /** Pauses the process and its descendants with SIGSTOP. Their connections stay open. */
    public void freeze() throws IOException, InterruptedException {
        // Twice, to catch a child that was forked in between.
        signal(Signal.STOP, family());
        signal(Signal.STOP, family());
    }

    /** Resumes the process and its descendants. */
    public void thaw() throws IOException, InterruptedException {
        signal(Signal.CONT, family());
    }

    /** Sends SIGKILL to the process alone, without any delay and without waiting. */
    public void killAtOnce() {
        process.destroyForcibly();
    }

    /** Sends SIGKILL to the process and its descendants, and waits until all have exited. */
    public void kill() throws InterruptedException {
        List<ProcessHandle> family = family();
        family.forEach(ProcessHandle::destroyForcibly);
        process.waitFor();
        family.forEach(Child::awaitGone);
    }

    /** Waits for the process to exit, and returns whether it has. */
    public boolean awaitEnd(Duration longest) throws InterruptedException {
        return process.waitFor(longest.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Sends it SIGTERM, and returns whether it has ended in time. */
    public boolean terminate(Duration longest) {
        process.toHandle().destroy();
        return !process.onExit().completeOnTimeout(process, longest.toMillis(), TimeUnit.MILLISECONDS).join().isAlive();
    }

    /** Its exit code, once it has ended. */
    public int exitCode() {
        return process.exitValue();
    }

    /** The tail of its log, as a suffix for an error message. */
    public String lastWords() {
        try {
            List<String> lines = Files.readAllLines(log);
            return lines.isEmpty()
                    ? "; it logged nothing"
                    : "; the end of its log:\n  "
                            + String.join("\n  ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException e) {
            return "; its log can't be read: " + e.getMessage();
        }
    }

    /** Kills the process and its descendants. */
    @Override
    public void close() {
        try {
            kill();
        } catch (InterruptedException e) {
            destroy();
            Thread.currentThread().interrupt();
        }
        ending.cancel();
    }

    @Override
    public String toString() {
        return name + " (process " + process.pid() + ")";
    }

    private void destroy() {
        List<ProcessHandle> family = family();
        family.forEach(ProcessHandle::destroyForcibly);
        family.forEach(Child::awaitGone);
    }

    /** The wait is limited, because a grandchild stays a zombie until another process reaps it. */
    private static void awaitGone(ProcessHandle process) {
        process.onExit().completeOnTimeout(process, EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    }

    private List<ProcessHandle> family() {
        List<ProcessHandle> family = new ArrayList<>();
        family.add(process.toHandle());
        process.descendants().forEach(family::add);
        return family;
    }

    private void signal(Signal signal, List<ProcessHandle> to) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of("kill", "-" + signal.name()));
        to.forEach(each -> line.add(Long.toString(each.pid())));
        Process sent = new ProcessBuilder(line).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        if (sent.waitFor() != 0 && process.isAlive() && to.size() == 1) {
            throw new IOException(name + ": signal " + signal.name().toLowerCase(Locale.ROOT) + " could not be sent");
        }
    }
}
