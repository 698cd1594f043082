package dev.highlander.server.servers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.ApiServer;
import dev.highlander.controlplane.apiserver.options.ApiServerOptions;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.controlplane.store.Store;
import dev.highlander.controlplane.store.StoreOptions;
import dev.highlander.controlplane.store.memory.MemoryStore;
import dev.highlander.guard.internal.witness.Network;
import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.Witness;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.server.up.EmbeddedClusterParts;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Whether a server may be stopped, with real witnesses behind a network in memory. */
class StopCheckTest {
    private static final String LEASE = "guard.process.worker";

    @AutoClose
    private final Store store = MemoryStore.open(StoreOptions.defaults());
    @AutoClose
    private final ApiServer api = ApiServer.over(store, ApiServerOptions.defaults(new ManualTime()));
    @AutoClose
    private final KubernetesClient client = EmbeddedClusterParts
            .client(new LocalClients(api.handler(), new KubernetesSerialization()), "test");
    private final Set<String> silentAddresses = new HashSet<>();
    private final Map<String, Promises> witnesses = new HashMap<>();
    private final StopCheck check = new StopCheck(client,
            endpoint -> !silentAddresses.contains(endpoint.getHostString()), this::ask);
    private LeaseRecord record = LeaseRecord.fresh();
    private int starts;

    @Test
    void blocksTheStopOfTheOnlyServer() {
        addServers("one");

        assertThat(check.blockers()).containsExactly("there is no other server");
    }

    @Test
    void namesServersThatAreStoppedOrSilentWhileStillReady() {
        addServers("one", "two", "three");
        assertThat(check.blockers()).isEmpty();

        silentAddresses.add("127.0.0.2");
        Node three = client.nodes().withName("three").require();
        three.getStatus().getConditions().getFirst().setStatus("False");
        client.resource(three).updateStatus();

        assertThat(check.blockers()).containsExactlyInAnyOrder("server three is stopped or unreachable",
                "server two does not respond at 127.0.0.2:24817");
    }

    @Test
    void blocksUntilALeaseListsThreeWitnesses() {
        addServers("one", "two", "three");
        Pod worker = startWorker();

        list(worker);
        assertThat(check.blockers()).containsExactly("the lease of default/worker lists no running witness");
        list(worker, "two", "three");
        assertThat(check.blockers())
                .containsExactly("the lease of default/worker lists running witnesses only on two and three");
        list(worker, "two", "three", "one");
        assertThat(check.blockers()).isEmpty();
    }

    @Test
    void blocksWhileALeaseListsTheEarlierStartOfAReturnedServer() {
        addServers("one", "two", "three");
        Pod worker = startWorker();
        list(worker, "two", "three", "one");

        startWitness("three");
        assertThat(check.blockers())
                .containsExactly("the lease of default/worker lists running witnesses only on two and one");

        list(worker, "two", "three", "one");
        assertThat(check.blockers()).isEmpty();
    }

    @Test
    void needsOnlyTheOtherWitnessAmongTwoServers() {
        addServers("one", "two");
        list(startWorker(), "two");

        assertThat(check.blockers()).isEmpty();
    }

    @Test
    void ignoresALeaseWhosePodIsGone() {
        addServers("one", "two", "three");
        Pod worker = startWorker();
        list(worker);

        client.resource(worker).withGracePeriod(0).delete();

        assertThat(check.blockers()).isEmpty();
    }

    private void addServers(String... names) {
        for (int i = 0; i < names.length; i++) {
            client.resource("""
                    apiVersion: v1
                    kind: Node
                    metadata: {name: %s}
                    status:
                      addresses: [{type: InternalIP, address: 127.0.0.%s}]
                      conditions: [{type: Ready, status: "True"}]
                    """.formatted(names[i], i + 1)).create();
            startWitness(names[i]);
        }
    }

    private void startWitness(String server) {
        starts++;
        Witness self = new Witness(server, server, Witness.controllerId("start" + starts), "127.0.0.1", 1, server, "");
        Promises promises = new Promises(self, new ManualTime());
        promises.observe("default/" + LEASE, Optional.of(record));
        witnesses.put(server, promises);
    }

    private Promises witnessOn(String server) {
        return Objects.requireNonNull(witnesses.get(server));
    }

    private Pod startWorker() {
        return (Pod) client.resource("""
                apiVersion: v1
                kind: Pod
                metadata: {name: worker, namespace: default}
                spec: {nodeName: one, containers: [{name: main, image: none}]}
                """).create();
    }

    /** Writes the Lease as its holder would, with the running witnesses of these servers. */
    private void list(Pod holder, String... servers) {
        List<String> entries = new ArrayList<>();
        for (String server : servers) {
            String id = witnessOn(server).self().id();
            entries.add(String.join(",", server, server, id, "127.0.0.1", "1", server, ""));
        }
        String listed = String.join(" ", entries);
        record = new LeaseRecord("", Map.of(Field.HOLDER, "worker", Field.EPOCH, "1", Field.CLAIM, "claim",
                Field.POD_UID, holder.getMetadata().getUid(), Field.WITNESS_TERMS, "claim,15000,key"));
        record = servers.length == 3
                ? record.with(Field.WITNESS_QUORUM, "claim 3 " + listed)
                : record.with(Field.WITNESSES, listed);
        client.leases().inNamespace("default").withName(LEASE).delete();
        client.resource(record.json(LEASE)).inNamespace("default").create();
        for (Promises promises : witnesses.values()) {
            promises.observe("default/" + LEASE, Optional.of(record));
        }
    }

    private Map<Witness, Boolean> ask(List<Witness> asked, Network.Question question, Duration timeout) {
        Map<Witness, Boolean> responses = new HashMap<>();
        for (Witness witness : asked) {
            Optional<Boolean> response = witnessOn(witness.node()).respond(question.to(witness));
            response.ifPresent(agrees -> responses.put(witness, agrees));
        }
        return responses;
    }
}
