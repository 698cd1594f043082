package dev.highlander.controlplane.apiserver.differential;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Appends a real server's responses to a file, for the seeds that it lacks. An interrupted run can be continued. */
final class Recorder {
    private static final int LANES = 12;

    private final Server real;
    private final Path file;

    Recorder(Server real, Path file) {
        this.real = real;
        this.file = file;
    }

    void record(LongStream seeds) throws IOException, InterruptedException, ExecutionException {
        append("");
        Set<Long> known;
        try (Stream<String> lines = Files.lines(file)) {
            known = lines.map(line -> Recording.parse(line).seed()).collect(Collectors.toSet());
        }
        Queue<Long> missing = new ConcurrentLinkedQueue<>(seeds.boxed().filter(seed -> !known.contains(seed)).toList());
        try (ExecutorService lanes = Executors.newFixedThreadPool(LANES)) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < Math.min(LANES, missing.size()); i++) {
                running.add(lanes.submit(() -> {
                    ScenarioRunner runner = new ScenarioRunner(real, "l" + UUID.randomUUID());
                    for (Long seed = missing.poll(); seed != null; seed = missing.poll()) {
                        append(Recording.of(seed, runner).line());
                    }
                    return runner;
                }));
            }
            for (Future<?> lane : running) {
                lane.get();
            }
        }
    }

    private synchronized void append(String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
