package dev.highlander.app.guard.drill;

import dev.highlander.app.connect.InstalledControllers;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.workloads.base.api.ApiErrors;
import dev.highlander.workloads.base.api.ApiReader;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.failover.ClusterReads;
import dev.highlander.workloads.guard.failover.StorageReader;
import dev.highlander.workloads.guard.outage.OutageFacts;
import dev.highlander.workloads.guard.outage.OutageReader;
import dev.highlander.workloads.guard.placement.NodeFit;
import dev.highlander.workloads.guard.pod.OrdinalLeases;
import dev.highlander.workloads.guard.pod.OrdinalOrder;
import dev.highlander.workloads.guard.pod.UnguardedWriters;
import dev.highlander.workloads.guard.storage.ClassifiedVolume;
import dev.highlander.workloads.guard.storage.LateWrites;
import dev.highlander.workloads.guard.storage.PodStorage;
import dev.highlander.workloads.guard.storage.PodVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells, before anything is stopped, whether a holder without a standby can be replaced. The drill itself moves nothing: the controller removes the pod
 * when its lease has expired and steers the next one away, as after the loss of a node. It only prefers other nodes, so the pod can return to its own.
 */
public final class PodReplacement {
    private final KubernetesClient client;
    private final Pod holder;
    private final String namespace;
    private final String node;
    private final Set<String> warnings = new LinkedHashSet<>();
    private final OutageFacts.Controller controller;
    private final PodStorage storage;

    /** Reads the volumes of a pod that is bound to a node. */
    public PodReplacement(KubernetesClient client, Pod holder) {
        this.client = client;
        this.holder = holder;
        this.namespace = holder.getMetadata().getNamespace();
        this.node = holder.getSpec().getNodeName();
        this.controller = new InstalledControllers(client, Optional.empty()).of(holder);
        this.storage = new StorageReader(client, controller.classifier()).read(holder);
    }

    /** Whether the pod is of a declared workload, or a controller has offered to be a witness of its Lease. */
    public static boolean hasController(Pod holder, LeaseRecord lease) {
        WitnessedLease witnessed = new WitnessedLease(lease);
        return new PodFacts(holder).label(Marks.MANAGED_BY).equals(Marks.MANAGER) || Stream
                .concat(witnessed.witnesses().stream(), witnessed.offers().stream())
                .anyMatch(witness -> !witness.isAgent());
    }

    /** Why a drill could leave the workload down, or would not replace the pod. */
    public Optional<String> obstacle() {
        if (UnguardedWriters.areIn(holder)) {
            return Optional.of(UnguardedWriters.warning(UnguardedWriters.of(holder)));
        }
        for (ClassifiedVolume unfenced : storage.unfenced()) {
            // A drill has found signs of a controller, so one that is not in the cluster runs outside it.
            Optional<String> doubt = (controller instanceof OutageFacts.Controller.Absent
                    ? new OutageFacts.Controller.Unknown("the controller's guard.fencingDrivers are unknown")
                    : controller).doubt(unfenced.volume());
            if (doubt.isEmpty()) {
                return Optional.of(LateWrites.warning(storage, Optional.empty()));
            }
            warnings.add("the pod is not replaced if " + unfenced.volume().subject() + " is unfenced, and "
                    + doubt.get());
        }
        return lowerOrdinal().or(this::sharedClaim).or(() -> noOtherNode().filter(_ -> !canReturn())
                .map(why -> why + ", and " + node + " takes no new pod like it"));
    }

    /** Why the next pod would be on the same node. */
    public Optional<String> noOtherNode() {
        if (OutageReader.isPinned(client, holder)) {
            return Optional.of("no other node can take the pod, as its template names " + node);
        }
        return readNodes(() -> NodeFit.whyNoOtherNode(holder, storage, client.nodes().list().getItems(),
                ClusterReads.of(new ApiReader(client))::podsOn));
    }

    /** What the checks so far could not read. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    public DrillScope scope(boolean needsOtherNode) {
        List<String> limits = new ArrayList<>();
        for (PodVolume volume : volumes().toList()) {
            if (volume.needsDetach()) {
                limits.add("that " + volume.subject() + " leaves a lost node: here a live kubelet unmounts it."
                        + " `highlander doctor --failover` says what to expect, and `highlander drill --storage-class`"
                        + " tries it");
            } else if (volume.type().equals("hostPath")) {
                limits.add("that the data of " + volume.subject() + " follows the pod: it is a hostPath");
            }
        }
        return new DrillScope(false, needsOtherNode, attachedClaims(), limits);
    }

    private Stream<PodVolume> volumes() {
        return storage.volumes().stream().map(ClassifiedVolume::volume);
    }

    private List<String> attachedClaims() {
        return volumes().filter(PodVolume::needsDetach).flatMap(volume -> volume.claim().stream()).distinct().toList();
    }

    private Optional<String> lowerOrdinal() {
        if (!OrdinalLeases.areUsedBy(holder.getSpec()) || OrdinalLeases.usedBy(List.of(holder)) <= 1) {
            return Optional.empty();
        }
        return holder.getMetadata().getOwnerReferences().stream().findFirst()
                .flatMap(owner -> ApiErrors
                        .ifAllowed(() -> new ApiReader(client).get(StatefulSet.class, namespace, owner.getName()))
                        .flatMap(set -> set))
                .flatMap(set -> new OrdinalOrder(set,
                        client.pods().inNamespace(namespace).withLabelSelector(set.getSpec().getSelector()).list()
                                .getItems())
                        .blocker(holder, _ -> false))
                .map(lower -> "its StatefulSet creates no pod until " + lower + " is ready");
    }

    /** Kubernetes does not detach a volume that another pod on the node uses, so a pod on another node would wait for ever. */
    private Optional<String> sharedClaim() {
        List<String> exclusive = attachedClaims();
        return client.pods().inNamespace(namespace).withField("spec.nodeName", node).list().getItems().stream()
                .filter(pod -> !pod.getMetadata().getUid().equals(holder.getMetadata().getUid())
                        && !new PodFacts(pod).ended())
                .flatMap(pod -> PodVolume.of(pod.getSpec()).stream().flatMap(volume -> volume.claim().stream())
                        .filter(exclusive::contains)
                        .map(claim -> "pod " + pod.getMetadata().getName() + " also uses claim " + claim
                                + ", so its volume cannot leave " + node))
                .findFirst();
    }

    private boolean canReturn() {
        return OutageReader.isPinned(client, holder)
                || readNodes(() -> Optional.ofNullable(client.nodes().withName(node).get()))
                        .map(own -> NodeFit.accepts(own, holder)).orElse(true);
    }

    /** Empty, with a warning, if the user may not read them. */
    private <T> Optional<T> readNodes(Supplier<Optional<T>> request) {
        return ApiErrors.ifAllowed(request).orElseGet(() -> {
            warnings.add("you may not read nodes and their pods, so it is not known whether another can take the pod");
            return Optional.empty();
        });
    }
}
