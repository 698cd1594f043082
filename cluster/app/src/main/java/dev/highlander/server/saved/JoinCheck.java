package dev.highlander.server.saved;

import dev.highlander.app.cli.UserError;
import dev.highlander.host.HostProgram;
import dev.highlander.resources.Workload;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.CustomResources;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.internal.UnplacedPrograms;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Keeps a second server from joining while there are {@link UnplacedPrograms}, which would be refused from then on. It lets a server join if the
 * first is away, because only a running server can correct the workloads.
 *
 * @param hasAddress whether the joining server has an {@code --address}
 */
public record JoinCheck(KubernetesClient client, boolean hasAddress, InstantSource clock) {
    /** As long as a node stays ready without a heartbeat. */
    private static final Duration AWAY = Duration.ofSeconds(40);
    private static final int MAX_NAMES = 10;

    /**
     * Call it before the Node is created.
     *
     * @throws UserError if the server of this name is new, and must not join
     */
    public void check(String name) {
        if (client.nodes().withName(name).get() != null) {
            return;
        }
        List<Node> servers = client.nodes().withLabel(HostProgram.NODE_LABEL).list().getItems();
        if (servers.size() != 1 || !isAlive(servers.getFirst())
                || !(hasAddress || ServerReports.hasAddress(servers.getFirst()))) {
            return;
        }
        List<Workload> unplaced = readWorkloads().stream().filter(UnplacedPrograms::isUnplaced).toList();
        if (!unplaced.isEmpty()) {
            String first = servers.getFirst().getMetadata().getName();
            throw new UserError("this server does not join " + first + ", because "
                    + unplaced.stream().limit(MAX_NAMES)
                            .map(workload -> workload.key() + " (" + workload.origin().describe() + ")")
                            .collect(Collectors.joining(", "))
                    + (unplaced.size() > MAX_NAMES ? " and " + (unplaced.size() - MAX_NAMES) + " more" : "")
                    + " could then start on either; give each `server: " + first
                    + "` or `failover: true`, and reload on "
                    + first + ". That runs a process again if it has ended, so remove such a one instead");
        }
    }

    private boolean isAlive(Node server) {
        Lease heartbeat = client.leases().inNamespace("kube-node-lease").withName(server.getMetadata().getName()).get();
        return heartbeat != null && heartbeat.getSpec().getRenewTime() != null
                && heartbeat.getSpec().getRenewTime().toInstant().plus(AWAY).isAfter(clock.instant());
    }

    /** Those of all tenants. */
    private List<Workload> readWorkloads() {
        List<Workload> workloads = new ArrayList<>();
        for (Secret secret : client.secrets().inNamespace(SavedSecret.NAMESPACE).list().getItems()) {
            String saved = secret.getData().get(SavedSecret.KEY);
            if (saved != null) {
                workloads.addAll(decode(saved));
            }
        }
        for (WorkloadKind kind : List.of(WorkloadKind.PROCESS, WorkloadKind.CRON_JOB)) {
            for (WorkloadResource resource : client.resources(CustomResources.type(kind)).inAnyNamespace().list()
                    .getItems()) {
                resource.read(new Problems()).ifPresent(workloads::add);
            }
        }
        return workloads;
    }

    /** Empty if this version cannot read them, in which case it does not lead either. */
    private static List<Workload> decode(String saved) {
        try {
            return SavedFormat.decode(Base64.getDecoder().decode(saved)).workloads().workloads();
        } catch (IOException _) {
            return List.of();
        }
    }
}
