package dev.highlander.controlplane.controllers.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;

/** Claims compete for volumes while the binder crashes between writes and acts on stale caches. */
class BindingSimulationTest {
    private static final int CLAIMS = 4;
    private static final int VOLUMES = 3;

    /** A store with optimistic locking, like the API server. */
    private static final class Store<T extends HasMetadata> {
        private final Map<String, T> objects = new HashMap<>();
        private int version;

        private boolean write(@Nullable T before, T after) {
            String name = after.getMetadata().getName();
            T now = objects.get(name);
            if (before == null ? now != null : now == null || !version(now).equals(version(before))) {
                return false;
            }
            after.getMetadata().setResourceVersion(Integer.toString(++version));
            objects.put(name, after);
            return true;
        }

        private static String version(HasMetadata object) {
            return object.getMetadata().getResourceVersion();
        }
    }

    @Property(seed = "1", tries = 200)
    void noVolumeEverHasTwoClaimsAndAllThatCanBeBoundAre(@ForAll long seed) {
        Random random = new Random(seed);
        Store<PersistentVolume> volumes = new Store<>();
        Store<PersistentVolumeClaim> claims = new Store<>();
        for (int i = 0; i < VOLUMES; i++) {
            volumes.write(null, new PersistentVolumeBuilder().withNewMetadata().withName("v" + i).endMetadata()
                    .withNewSpec().withAccessModes("ReadWriteOnce").withPersistentVolumeReclaimPolicy("Retain")
                    .addToCapacity("storage", new Quantity((i + 1) + "Gi")).endSpec().build());
        }
        Map<String, PersistentVolume> old = Map.copyOf(volumes.objects);
        for (int round = 0; round < 80; round++) {
            String name = "c" + random.nextInt(CLAIMS);
            PersistentVolumeClaim claim = claims.objects.get(name);
            if (claim == null) {
                claims.write(null, claim(name, seed + round));
            } else if (random.nextInt(12) == 0) {
                claims.objects.remove(name);
            } else {
                turn(claim, random.nextBoolean() ? old : Map.copyOf(volumes.objects), volumes, claims,
                        random.nextInt(6));
            }
            if (random.nextInt(3) == 0) {
                old = Map.copyOf(volumes.objects);
            }
            List.copyOf(volumes.objects.values()).forEach(volume -> look(volume, volumes, claims));
            check(claims);
        }
        for (int round = 0; round < 3; round++) {
            for (PersistentVolumeClaim claim : List.copyOf(claims.objects.values())) {
                turn(claim, Map.copyOf(volumes.objects), volumes, claims, 5);
                List.copyOf(volumes.objects.values()).forEach(volume -> look(volume, volumes, claims));
            }
        }
        long free = volumes.objects.values().stream().filter(volume -> Binding.phase(volume).equals("Available"))
                .count();
        long waiting = claims.objects.values().stream().filter(claim -> !isBound(claim)).count();
        assertThat(Math.min(free, waiting)).as("%s volumes are free and %s claims wait", free, waiting).isZero();
    }

    /** Reconciles a claim, crashing after the given number of writes. */
    private static void turn(PersistentVolumeClaim seen, Map<String, PersistentVolume> known,
            Store<PersistentVolume> volumes, Store<PersistentVolumeClaim> claims, int writes) {
        ClaimPlan.Step step = ClaimPlan.of(new ClaimPlan.View(seen, known::get, known::values, List.of(), null));
        if (!(step instanceof ClaimPlan.Step.Bind(PersistentVolume found))) {
            return;
        }
        PersistentVolume volume = found;
        PersistentVolumeClaim claim = seen;
        for (int i = 0; i < writes; i++) {
            boolean written = switch (Binding.next(volume, claim)) {
                case RESERVE -> {
                    PersistentVolume next = new PersistentVolumeBuilder(volume).editMetadata()
                            .addToAnnotations(VolumeAnnotations.BOUND_BY_CONTROLLER, "yes").endMetadata().editSpec()
                            .withNewClaimRef()
                            .withNamespace("n").withName(claim.getMetadata().getName())
                            .withUid(claim.getMetadata().getUid()).endClaimRef().endSpec().build();
                    boolean done = volumes.write(volume, next);
                    volume = next;
                    yield done;
                }
                case MARK -> {
                    PersistentVolume next = phase(volume, "Bound");
                    boolean done = volumes.write(volume, next);
                    volume = next;
                    yield done;
                }
                case SET_VOLUME_NAME -> {
                    PersistentVolumeClaim next = new PersistentVolumeClaimBuilder(claim).editMetadata()
                            .addToAnnotations(VolumeAnnotations.BOUND, "yes").endMetadata().editSpec()
                            .withVolumeName(volume.getMetadata().getName()).endSpec().build();
                    boolean done = claims.write(claim, next);
                    claim = next;
                    yield done;
                }
                case SETTLE -> {
                    PersistentVolumeClaim next = new PersistentVolumeClaimBuilder(claim).withNewStatus()
                            .withPhase("Bound").withAccessModes(volume.getSpec().getAccessModes())
                            .withCapacity(volume.getSpec().getCapacity()).endStatus().build();
                    boolean done = claims.write(claim, next);
                    claim = next;
                    yield done;
                }
                case DONE -> false;
            };
            if (!written) {
                return;
            }
        }
    }

    /** Reconciles a volume; an administrator makes a released one available again. */
    private static void look(PersistentVolume volume, Store<PersistentVolume> volumes,
            Store<PersistentVolumeClaim> claims) {
        var reference = volume.getSpec().getClaimRef();
        switch (VolumePlan.of(volume, reference == null ? null : claims.objects.get(reference.getName()))) {
            case KEEP -> {
                if (Binding.phase(volume).equals("Released")) {
                    volumes.write(volume, unbound(volume));
                }
            }
            case AVAILABLE -> volumes.write(volume, phase(volume, "Available"));
            case BOUND -> volumes.write(volume, phase(volume, "Bound"));
            case RELEASED -> volumes.write(volume, phase(volume, "Released"));
            case UNBIND -> volumes.write(volume, unbound(volume));
            case DELETE -> throw new AssertionError("a volume that is to be retained would be deleted");
        }
    }

    private static void check(Store<PersistentVolumeClaim> claims) {
        List<String> taken = new ArrayList<>();
        claims.objects.values().stream().filter(BindingSimulationTest::isBound)
                .forEach(claim -> taken.add(claim.getSpec().getVolumeName()));
        Set<String> different = new HashSet<>(taken);
        assertThat(different).as("volumes that claims have: %s", taken).hasSameSizeAs(taken);
    }

    private static boolean isBound(PersistentVolumeClaim claim) {
        return claim.getStatus() != null && "Bound".equals(claim.getStatus().getPhase());
    }

    private static PersistentVolume phase(PersistentVolume volume, String phase) {
        return new PersistentVolumeBuilder(volume).withNewStatus().withPhase(phase).endStatus().build();
    }

    private static PersistentVolume unbound(PersistentVolume volume) {
        return new PersistentVolumeBuilder(volume).editSpec().withClaimRef(null).endSpec().build();
    }

    private static PersistentVolumeClaim claim(String name, long uid) {
        return new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("n").withName(name)
                .withUid(Long.toString(uid)).endMetadata().withNewSpec().withAccessModes("ReadWriteOnce")
                .withStorageClassName("").withNewResources().addToRequests("storage", new Quantity("1Gi"))
                .endResources().endSpec().build();
    }
}
