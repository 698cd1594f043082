package dev.highlander.bench.internal.demo;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.server.StoreKind;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** {@code demo control-plane}: a ReplicaSet grows while the leading scheduler and controller manager are frozen. */
final class ControlPlaneDemo {
    private static final String REPLICA_SET = """
            apiVersion: apps/v1
            kind: ReplicaSet
            metadata: {name: web}
            spec:
              replicas: %d
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: none, command: [sleep, '3600']}]
            """;

    private final DemoRun run;
    private final Map<String, String> environment = new HashMap<>();

    ControlPlaneDemo(DemoRun run) {
        this.run = run;
    }

    void run(Set<StoreKind> stores) throws IOException, ElectionException, InterruptedException {
        startStores(stores);
        run.say("starting an API server, a node, two schedulers and two controller managers");
        run.start("apiserver", List.of("apiserver", "--data-dir", run.path("cluster"), "--api-port", "0"), environment,
                _ -> {});
        KubernetesClient client = run.connect(Map.of());
        run.startNode("node", "--kubeconfig", kubeconfig("node:node-1"), "--data-dir", run.path("node"), "--port", "0",
                "--runtime", "process", "--eviction-hard", "memory.available<10Mi,nodefs.available<10Mi");
        Replicas schedulers = startTwo("scheduler");
        Replicas managers = startTwo("controller-manager");
        scale(client, 2);
        Replicas.Term scheduler = schedulers.awaitLeaderAbove(0);
        Replicas.Term manager = managers.awaitLeaderAbove(0);

        run.say("FAULT: freezing " + scheduler.leader() + " and " + manager.leader() + " with SIGSTOP");
        schedulers.process(scheduler).freeze();
        managers.process(manager).freeze();
        scale(client, 5);
        schedulers.resume(scheduler);
        managers.resume(manager);

        checkFenced("scheduler", scheduler);
        schedulers.checkEpochs();
        checkFenced("controller-manager", manager);
        managers.checkEpochs();
        int pods = client.pods().list().getItems().size();
        run.check(pods == 5, "the ReplicaSet of 5 has " + pods + " pods");
    }

    private void startStores(Set<StoreKind> stores) throws IOException, ElectionException, InterruptedException {
        if (stores.contains(StoreKind.POSTGRES)) {
            environment.put("HIGHLANDER_STORE", run.startStore(StoreKind.POSTGRES));
        }
        if (stores.contains(StoreKind.REDIS)) {
            String redis = run.startStore(StoreKind.REDIS);
            environment.put("HIGHLANDER_ELECTION_STORE", redis);
            if (stores.contains(StoreKind.POSTGRES)) {
                environment.put("HIGHLANDER_EVENTS", redis);
            }
        }
    }

    private Replicas startTwo(String component) throws IOException, ElectionException, InterruptedException {
        List<String> arguments = List.of(component, "--kubeconfig", kubeconfig(component));
        Replicas replicas = new Replicas(run, environment);
        replicas.start(component + "-1", arguments);
        replicas.start(component + "-2", arguments);
        return replicas;
    }

    private String kubeconfig(String user) throws IOException, ElectionException, InterruptedException {
        String file = run.path(user.replace(':', '-') + ".kubeconfig");
        run.execute("kubeconfig", user, "--data-dir", run.path("cluster"), "--out", file);
        return file;
    }

    private void scale(KubernetesClient client, int replicas) throws ElectionException, InterruptedException {
        run.say("applying a ReplicaSet of " + replicas);
        client.resource(String.format(Locale.ROOT, REPLICA_SET, replicas)).serverSideApply();
        run.await(replicas + " running pods",
                () -> client.pods().withField("status.phase", "Running").list().getItems().size() >= replicas);
        run.say(replicas + " pods are running");
    }

    private void checkFenced(String component, Replicas.Term deposed) throws ElectionException, InterruptedException {
        KubernetesClient stale = run.connect(Map.of("Highlander-Lease", "kube-system/kube-" + component,
                "Highlander-Epoch", Long.toString(deposed.epoch())));
        run.say("the demo now sends a write in the name of " + deposed.leader() + ", as if it had been delayed");
        run.checkRejected("a write with the epoch of " + deposed.leader(),
                () -> stale.resource(String.format(Locale.ROOT, REPLICA_SET, 0)).serverSideApply());
    }
}
