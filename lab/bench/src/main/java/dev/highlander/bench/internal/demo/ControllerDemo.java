package dev.highlander.bench.internal.demo;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.server.Ports;
import dev.highlander.bench.election.server.StoreKind;
import dev.highlander.bench.failover.FailoverRun;
import dev.highlander.bench.internal.HeartbeatPrograms;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** {@code demo singleton} and {@code demo raft}: controllers keep one process running while their leader fails. */
final class ControllerDemo {
    private static final String PROGRAM = "ticker";

    private final DemoRun run;
    private final HeartbeatPrograms heartbeats;

    ControllerDemo(DemoRun run) throws IOException {
        this.run = run;
        this.heartbeats = FailoverRun.programs(run.folder.resolve("heartbeats"), run.time);
    }

    /** Two controllers on a Lease, Redis or PostgreSQL. The leader is frozen for longer than its lease. */
    void onStore(Set<StoreKind> stores) throws IOException, ElectionException, InterruptedException {
        Map<String, String> environment = new HashMap<>(
                Map.of("HIGHLANDER_STORAGE_TYPE", "lease", "HIGHLANDER_LEADER_LOCK_TTL", "15s"));
        if (stores.contains(StoreKind.REDIS)) {
            environment.put("HIGHLANDER_STORAGE_TYPE", "redis");
            environment.put("HIGHLANDER_REDIS_URI", run.startStore(StoreKind.REDIS));
        } else if (stores.contains(StoreKind.POSTGRES)) {
            environment.put("HIGHLANDER_STORAGE_TYPE", "db");
            environment.put("HIGHLANDER_DATABASE_URL", run.startStore(StoreKind.POSTGRES));
        }
        run.say("starting a cluster, and two controllers with storageType "
                + environment.get("HIGHLANDER_STORAGE_TYPE") + " and a TTL of 15 s");
        KubernetesClient client = startCluster();
        Replicas controllers = new Replicas(run, environment);
        controllers.start("controller-1", arguments());
        controllers.start("controller-2", arguments());
        Replicas.Term first = awaitProgram(controllers);

        run.say("FAULT: freezing " + first.leader() + " with SIGSTOP");
        controllers.process(first).freeze();
        controllers.awaitLeaderAbove(first.epoch());
        controllers.resume(first);
        verify(client, controllers, first);
    }

    /** Three controllers on Raft. The leader is killed, and restarted from its log; then its successor is killed. */
    void onRaft() throws IOException, ElectionException, InterruptedException {
        run.say("starting a cluster, and three controllers on Raft with mTLS and the chart's lease of 5 s");
        KubernetesClient client = startCluster();
        run.execute("raft", "certificates", "--out", run.path("tls"), "--hosts", "127.0.0.1");
        List<String> ids = List.of("controller-1", "controller-2", "controller-3");
        List<String> members = new ArrayList<>();
        for (String id : ids) {
            members.add(id + "=127.0.0.1:" + Ports.free());
        }
        Replicas controllers = new Replicas(run,
                Map.of("HIGHLANDER_STORAGE_TYPE", "raft", "HIGHLANDER_LEADER_LOCK_TTL", "5s", "HIGHLANDER_RAFT_MEMBERS",
                        String.join(",", members), "HIGHLANDER_RAFT_BIND", "127.0.0.1", "HIGHLANDER_RAFT_TLS_DIR",
                        run.path("tls")));
        for (String id : ids) {
            controllers.start(id, arguments("--raft-data-dir", run.path(id)));
        }
        Replicas.Term first = awaitProgram(controllers);

        run.say("FAULT: killing " + first.leader() + " with SIGKILL");
        run.kill(controllers.process(first));
        controllers.awaitLeaderAbove(first.epoch());
        run.say("restarting " + first.leader() + " from its log");
        controllers.start(first.leader(), arguments("--raft-data-dir", run.path(first.leader())));
        Replicas.Term second = controllers.awaitLeaderAbove(first.epoch());
        run.say("FAULT: killing the new leader, " + second.leader() + "; a quorum now needs both other members");
        run.kill(controllers.process(second));
        controllers.awaitLeaderAbove(second.epoch());
        verify(client, controllers, first);
    }

    private KubernetesClient startCluster() throws IOException, ElectionException, InterruptedException {
        Files.writeString(run.folder.resolve("config.yaml"), "workloads: {processes: [{name: %s, template: %s}]}\n"
                .formatted(PROGRAM, heartbeats.localTemplate(PROGRAM)));
        run.startNode("up", "--data-dir", run.path("cluster"), "--config", run.path("config.yaml"), "--controllers",
                "0",
                "--runtime", "process", "--api-port", "0", "--port", "0");
        return run.connect(Map.of());
    }

    private List<String> arguments(String... more) {
        return Stream.concat(Stream.of("controller", "--config", run.path("config.yaml"), "--kubeconfig",
                run.path("cluster/kubeconfig"), "--port", "0"), Stream.of(more)).toList();
    }

    private Replicas.Term awaitProgram(Replicas controllers) throws ElectionException, InterruptedException {
        run.await("the program", () -> heartbeats.starts(PROGRAM) > 0);
        run.say("the singleton " + PROGRAM + " runs, and writes 20 heartbeats a second");
        return controllers.awaitLeaderAbove(0);
    }

    private void verify(KubernetesClient client, Replicas controllers, Replicas.Term deposed)
            throws ElectionException, InterruptedException {
        int starts = heartbeats.starts(PROGRAM);
        run.check(starts == 1, "restarts of the program during the failover: " + (starts - 1));
        run.say("FAULT: deleting the program's pod");
        PodResource pod = client.pods().withName(PROGRAM + "-pod");
        pod.delete();
        run.await("the program to start again", () -> heartbeats.starts(PROGRAM) > starts);
        run.say("the program runs again, in a pod with epoch "
                + pod.require().getMetadata().getAnnotations().get(Marks.EPOCH));

        run.say("the demo now sends a write with the old leader's epoch, as if it had been delayed");
        run.checkRejected("a write with the old leader's epoch", () -> pod.patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"annotations\":{\"%s\":\"%s\"}}}".formatted(Marks.EPOCH, deposed.epoch())));
        controllers.checkEpochs();
        run.checkNoOverlap(heartbeats.overlap(PROGRAM));
    }
}
