package dev.highlander.bench.raft;

import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.bench.raft.node.WriteLoad;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a write load against etcd in a child process, because jetcd is not on Highlander's class path. */
public final class EtcdWriters {
    private static final String MAIN = "dev.highlander.bench.peers.EtcdLoad";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Bounds the warm-up. */
    private static final Duration SLOWEST_WRITE = Duration.ofMillis(100);

    record Result(int clients, boolean warm, WriteLoad.Figures figures) {}

    private EtcdWriters() {}

    /**
     * The class path of the child process.
     *
     * @param folder the directory with jetcd and its dependencies; null if unknown
     * @throws NotAvailableException if jetcd is missing
     */
    public static String classPath(@Nullable Path folder) throws NotAvailableException, IOException {
        String how = "build it with mvn package, or give --peers";
        if (folder == null || !Files.isDirectory(folder)) {
            throw new NotAvailableException(
                    "no jetcd at " + (folder == null ? "lab/bench/peers/target/lib" : folder) + "; " + how);
        }
        List<Path> jars;
        try (Stream<Path> files = Files.list(folder)) {
            jars = files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
        }
        if (jars.stream().noneMatch(file -> file.getFileName().toString().matches("jetcd-core-\\d.*"))) {
            throw new NotAvailableException("no jetcd-core-….jar in " + folder + "; " + how);
        }
        return jars.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Measures writes for each number of clients, cold and warm.
     *
     * @param classPath the result of {@link #classPath}
     * @param folder the log directory
     */
    static List<Result> run(String classPath, EtcdServers servers, RaftBenchOptions options,
            Path folder) throws ElectionException, IOException, InterruptedException {
        List<Result> found = new CopyOnWriteArrayList<>();
        List<String> arguments = Stream.concat(
                Stream.of(Integer.toString(options.warmUpWrites()), Long.toString(options.writing().toNanos()),
                        Integer.toString(options.valueBytes()),
                        options.clients().stream().map(String::valueOf).collect(Collectors.joining(","))),
                servers.endpoints().stream()).toList();
        Duration longest = options.writing().multipliedBy(4L * options.clients().size() + 1)
                .plus(SLOWEST_WRITE.multipliedBy(options.warmUpWrites())).plus(TIMEOUT);
        try (Child child = Child.start("etcd-writers", Child.jvm(List.of(), classPath, MAIN, arguments),
                folder.resolve("etcd-writers.log"), line -> read(line, found))) {
            if (!child.awaitEnd(longest)) {
                throw new ElectionException(
                        child + " does not end within " + longest.toSeconds() + " s" + child.lastWords(), null);
            }
            child.awaitSilence();
            if (found.size() < 2 * options.clients().size()) {
                throw new ElectionException(
                        child + " has measured " + found.size() + " rows only, expected two for each of "
                                + options.clients() + child.lastWords(),
                        null);
            }
        }
        return List.copyOf(found);
    }

    private static void read(String line, List<Result> found) {
        List<String> words = Arrays.asList(line.split(" ", -1));
        if (words.getFirst().equals("figures")) {
            found.add(new Result(Integer.parseInt(words.get(1)), Boolean.parseBoolean(words.get(2)),
                    WriteLoad.Figures.parse(words.subList(3, words.size()))));
        }
    }
}
