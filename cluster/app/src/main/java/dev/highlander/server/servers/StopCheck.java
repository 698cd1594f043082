package dev.highlander.server.servers;

import dev.highlander.console.model.RefusedException;
import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LockRecords;
import dev.highlander.guard.lease.ServerEpoch;
import dev.highlander.host.StartProblem;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the reasons not to stop a server now. Any one server may be stopped if all are live, and every held lease lists running witnesses. A Node stays
 * ready for a while after its loss, and a Lease still lists a witness that has restarted, so this asks the servers and the witnesses themselves.
 *
 * @param connects whether a TCP port is open
 */
record StopCheck(KubernetesClient client, Predicate<InetSocketAddress> connects, Network network) {
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);
    /** With this many witnesses, a holder runs on if one is lost together with the database. */
    private static final int FULL_LIST = 3;

    /** Empty if any one server may be stopped. */
    List<String> blockers() {
        List<Node> servers = client.nodes().list().getItems();
        if (servers.size() < 2) {
            return List.of("there is no other server");
        }
        List<String> blockers = new ArrayList<>();
        for (Node server : servers) {
            String problem = problemOf(server);
            if (!problem.isEmpty()) {
                blockers.add("server " + server.getMetadata().getName() + " " + problem);
            }
        }
        if (!blockers.isEmpty()) {
            return Collections.unmodifiableList(blockers);
        }
        try {
            // Of two servers, a holder lists only the other one.
            return leaseBlockers(servers.size() >= FULL_LIST ? FULL_LIST : 1);
        } catch (IOException e) {
            throw new RefusedException("cannot check the leases' witnesses: " + e.getMessage());
        }
    }

    /** Empty for a server that is live and can start programs. */
    private String problemOf(Node server) {
        if (!ServerMaintenance.readyStatus(server).equals("True")) {
            return "is stopped or unreachable";
        }
        if (!StartProblem.of(server).isEmpty()) {
            return "cannot start programs";
        }
        List<NodeAddress> addresses = server.getStatus().getAddresses();
        if (addresses.isEmpty()) {
            return "has no address";
        }
        String address = addresses.getFirst().getAddress();
        if (!connects.test(new InetSocketAddress(address, PeerServers.WITNESS_PORT))) {
            return "does not respond at " + address + ":" + PeerServers.WITNESS_PORT;
        }
        return "";
    }

    private List<String> leaseBlockers(int neededWitnesses) throws IOException {
        Map<String, Pod> activePods = new HashMap<>();
        for (Pod pod : client.pods().inAnyNamespace().list().getItems()) {
            if (!new PodFacts(pod).ended()) {
                activePods.put(pod.getMetadata().getUid(), pod);
            }
        }
        Map<String, LeaseRecord> records = new TreeMap<>();
        for (Lease object : client.leases().inAnyNamespace().withLabel(LeaseRecord.LABEL, "true").list().getItems()) {
            records.put(object.getMetadata().getNamespace() + "/" + object.getMetadata().getName(),
                    LeaseRecord.parse(client.getKubernetesSerialization().asJson(object)));
        }
        List<String> blockers = new ArrayList<>();
        Map<Witness, Boolean> running = new HashMap<>();
        for (Map.Entry<String, LeaseRecord> own : records.entrySet()) {
            Pod holder = activePods.get(own.getValue().get(LeaseRecord.Field.POD_UID));
            // The witnesses of a lock are those of its server's Lease.
            String name = LockRecords.serverOf(own.getValue()).map(ServerEpoch::qualifiedName).orElse(own.getKey());
            WitnessedLease lease = new WitnessedLease(records.getOrDefault(name, own.getValue()));
            if (holder == null || !lease.wantsWitnesses()) {
                continue;
            }
            pingUnknown(lease, name, running);
            List<String> listed = new ArrayList<>();
            for (Witness witness : lease.witnesses()) {
                if (running.getOrDefault(witness, false)) {
                    listed.add(witness.node());
                }
            }
            if (listed.size() < Math.max(neededWitnesses, lease.witnesses().size())) {
                blockers.add(describe(holder, listed));
            }
        }
        return blockers;
    }

    /** The leases share their witnesses, so each is asked once. */
    private void pingUnknown(WitnessedLease lease, String qualifiedName, Map<Witness, Boolean> running)
            throws IOException {
        List<Witness> unknown = new ArrayList<>(lease.witnesses());
        unknown.removeAll(running.keySet());
        Set<Witness> agreeing = Network.agreeing(network.ask(unknown, lease.ping(qualifiedName), PING_TIMEOUT));
        for (Witness witness : unknown) {
            running.put(witness, agreeing.contains(witness));
        }
    }

    private static String describe(Pod holder, List<String> witnessServers) {
        String program = holder.getMetadata().getNamespace() + "/" + ServerMaintenance.programName(holder);
        if (witnessServers.isEmpty()) {
            return "the lease of " + program + " lists no running witness";
        }
        return "the lease of " + program + " lists running witnesses only on " + String.join(" and ", witnessServers);
    }
}
