package dev.highlander.bench.workloads;

import dev.highlander.bench.api.Target;
import dev.highlander.bench.load.Arrivals;
import dev.highlander.bench.load.ClosedLoop;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.load.RequestBuffer;
import dev.highlander.bench.load.Script;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;

/** The baseline: pods that a load generator creates directly, with as many connections as the controller has workers. */
final class BarePods {
    private static final int CLIENTS = 16;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private BarePods() {}

    /** Creates pods, and returns how long it took until all ran. */
    static Duration start(Target target, int count) throws LoadException, InterruptedException {
        AtomicInteger sequence = new AtomicInteger();
        String pods = target.collection("pods");
        Script script = new Script() {
            @Override
            public void next(RequestBuffer request) {
                request.write("POST", pods,
                        VariedPods.pod(sequence.getAndIncrement()).getBytes(StandardCharsets.UTF_8));
            }

            @Override
            public int expected() {
                return 201;
            }
        };
        try (Arrivals running = Arrivals.open(target.endpoint(),
                pods + "?watch=true&fieldSelector=status.phase%3DRunning", "{\"type\":\"ADDED\"", target.time());
                ClosedLoop loop = ClosedLoop.connect(target.endpoint(),
                        Collections.nCopies(Math.min(CLIENTS, count), script), target.time())) {
            long begin = target.time().nanos();
            loop.run(TIMEOUT, count);
            return Duration.ofNanos(running.await(count, TIMEOUT) - begin);
        }
    }
}
