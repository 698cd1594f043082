package dev.highlander.bench.failover;

import static dev.highlander.bench.failover.FailoverOptions.LEASE;

import dev.highlander.bench.election.AtExit;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.failover.Trial.Expected;
import dev.highlander.bench.failover.Trial.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares {@code highlander lock} with {@code etcdctl lock} at the same lease duration. The holder's process is killed
 * or paused while another contender waits.
 */
final class LockRounds implements AutoCloseable {
    private static final Duration AFTERMATH = Duration.ofSeconds(3);

    private final Testbed testbed;
    private final String namespace;
    private final Witness witness;
    private final Path logs;
    private final List<Lock> locks = new ArrayList<>();
    private final List<Child> started = new ArrayList<>();

    /**
     * One lock under test.
     *
     * @param contenders the holder, followed by the waiting contenders
     */
    private record Lock(Subject subject, String name, List<Child> contenders) {}

    LockRounds(Testbed testbed, String namespace, Witness witness, Path logs) {
        this.testbed = testbed;
        this.namespace = namespace;
        this.witness = witness;
        this.logs = logs;
    }

    List<Trial> run(int names, int rounds) throws IOException, ElectionException, InterruptedException {
        for (int i = 1; i <= names; i++) {
            locks.add(new Lock(Subject.LOCK, "lock-" + i, new ArrayList<>()));
            if (testbed.etcdctl().isPresent()) {
                locks.add(new Lock(Subject.ETCDCTL, "etcdctl-" + i, new ArrayList<>()));
            }
        }
        addContenders();
        witness.await("the first holders of the locks",
                () -> locks.stream().allMatch(lock -> witness.running(lock.name).isPresent()));
        witness.ignoreSigterm(true);
        List<Trial> trials = new ArrayList<>();
        for (int round = 0; round < 2 * rounds; round++) {
            addContenders();
            trials.addAll(round(round < rounds));
        }
        witness.ignoreSigterm(false);
        return trials;
    }

    private List<Trial> round(boolean kill) throws IOException, ElectionException, InterruptedException {
        List<ProcessHandle> holders = locks.stream()
                .flatMap(lock -> ProcessHandle.of(lock.contenders.removeFirst().pid()).stream()).toList();
        List<ProcessHandle> families = Stream
                .concat(holders.stream(), holders.stream().flatMap(ProcessHandle::descendants)).toList();
        Runnable killAll = () -> families.forEach(ProcessHandle::destroyForcibly);
        AtExit.Pending pending = AtExit.add(killAll);
        try {
            Duration at = witness.now();
            Undo thaw = Processes.freeze(kill ? List.of() : holders);
            if (kill) {
                holders.forEach(ProcessHandle::destroyForcibly);
            }
            witness.await("the next holders of the locks",
                    () -> locks.stream().allMatch(lock -> witness.startedAfter(lock.name, at)));
            witness.pause(AFTERMATH);
            List<Trial> trials = locks.stream().map(lock -> witness.trial(lock.subject,
                    kill ? "lock-killed" : "lock-frozen", lock.name, Expected.RESTARTS, at, _ -> Optional.empty()))
                    .toList();
            thaw.run();
            return trials;
        } finally {
            killAll.run();
            boolean _ = pending.cancel();
        }
    }

    /** Starts one more contender for each lock, and waits until it requests the lock. */
    private void addContenders() throws IOException, ElectionException, InterruptedException {
        for (Lock lock : locks) {
            Path log = logs.resolve(lock.name + "-" + started.size() + ".log");
            Child contender = Child.start(lock.name,
                    Stream.of(locker(lock), List.of("--"), witness.command(lock.name)).flatMap(List::stream).toList(),
                    log);
            started.add(contender);
            lock.contenders.add(contender);
            // etcdctl starts immediately, and prints nothing to wait for.
            witness.await(lock.name + " to start",
                    () -> lock.subject == Subject.ETCDCTL || log.toFile().length() > 0 || !contender.isAlive());
            if (!contender.isAlive()) {
                throw new ElectionException(lock.name + " has ended: " + Files.readString(log).strip(), null);
            }
        }
    }

    private List<String> locker(Lock lock) {
        return lock.subject == Subject.ETCDCTL
                ? List.of(testbed.etcdctl().orElseThrow().toString(), "lock", "--ttl=" + LEASE.toSeconds(),
                        namespace + "/" + lock.name)
                : Processes.highlander(List.of("lock", lock.name, "--storage-type", "lease", "--kubeconfig",
                        testbed.kubeconfig().toString(), "--namespace", namespace));
    }

    @Override
    public void close() {
        started.forEach(Child::close);
    }
}
