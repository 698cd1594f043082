package dev.highlander.bench.server;

import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.server.TemporaryFolder;
import dev.highlander.bench.load.Endpoint;
import dev.highlander.bench.load.KubeconfigFile;
import dev.highlander.bench.load.LoadException;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server in a JVM of its own, with our class path, that writes {@code kubeconfig} to its folder. */
final class ChildServer implements RunningServer {
    private static final Logger LOG = LoggerFactory.getLogger(ChildServer.class);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private final Command command;
    private final Child process;
    private final Endpoint endpoint;
    private final Duration startUp;

    /**
     * How to start it.
     *
     * @param name what it is called in messages
     * @param flags of the JVM
     * @param main the class to run
     * @param arguments of that class
     * @param folder where it keeps everything
     * @param temporary the same folder, if it is deleted when the server stops
     */
    record Command(String name, List<String> flags, String main, List<String> arguments, Path folder,
            Optional<TemporaryFolder> temporary) {
        Command(String name, List<String> flags, String main, List<String> arguments, TemporaryFolder folder) {
            this(name, flags, main, arguments, folder.path(), Optional.of(folder));
        }

        List<String> line() {
            List<String> line = new ArrayList<>();
            line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            line.addAll(flags);
            line.add("-cp");
            line.add(System.getProperty("java.class.path"));
            line.add(main);
            line.addAll(arguments);
            return line;
        }

        Path log() {
            return folder.resolve(name + ".log");
        }
    }

    private ChildServer(Command command, Child process, Endpoint endpoint, Duration startUp) {
        this.command = command;
        this.process = process;
        this.endpoint = endpoint;
        this.startUp = startUp;
    }

    static ChildServer start(Command command, TimeSource time) throws LoadException, IOException, InterruptedException {
        long began = time.nanos();
        Child process = Child.start(command.name(), command.line(), command.log());
        try {
            Path kubeconfig = command.folder().resolve("kubeconfig");
            while (!Files.exists(kubeconfig)) {
                if (!process.isAlive() || time.since(began).compareTo(START_TIMEOUT) > 0) {
                    throw new LoadException("it wrote no kubeconfig", null);
                }
                Readiness.pause(time);
            }
            Endpoint endpoint = KubeconfigFile.read(kubeconfig, null);
            Readiness.await(endpoint, time, process::isAlive);
            return new ChildServer(command, process, endpoint, time.since(began));
        } catch (LoadException | IOException e) {
            String last = process.lastWords();
            stop(command, process);
            throw new LoadException("the server \"" + command.name() + "\" did not start: " + e.getMessage() + last, e);
        } catch (InterruptedException e) {
            stop(command, process);
            throw e;
        }
    }

    @Override
    public Endpoint endpoint() {
        return endpoint;
    }

    @Override
    public Optional<Duration> startUp() {
        return Optional.of(startUp);
    }

    @Override
    public OptionalLong residentBytes() {
        return residentBytes(process.pid());
    }

    @Override
    public Optional<Duration> processorTime() {
        return Optional.of(process.processorTime()).filter(Duration::isPositive);
    }

    @Override
    public Optional<JvmProbe> jvm() {
        return Optional.of(new JvmProbe(process.pid()));
    }

    static OptionalLong residentBytes(long pid) {
        try {
            for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"))) {
                if (line.startsWith("VmRSS:")) {
                    return OptionalLong.of(Long.parseLong(line.replaceAll("\\D+", "")) << 10);
                }
            }
        } catch (IOException e) {
            LOG.debug("event=no-resident-memory pid={}", pid, e);
        }
        return OptionalLong.empty();
    }

    @Override
    public void close() {
        stop(command, process);
    }

    private static void stop(Command command, Child process) {
        process.terminate(STOP_TIMEOUT);
        process.close();
        command.temporary().ifPresent(TemporaryFolder::close);
    }
}
