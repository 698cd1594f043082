package dev.highlander.controlplane.controllers.garbage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.discovery.ApiResource;
import dev.highlander.controlplane.controllers.garbage.GarbageAction.OwnerState;
import dev.highlander.reconcile.NamespacedName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GarbageActionTest {
    private static final ApiResource MAPS = new ApiResource("", "v1", "configmaps", "ConfigMap", true, Set.of());

    @Test
    void anObjectWithoutOwnersIsKept() {
        assertThat(decide(item("a"), Map.of())).isInstanceOf(GarbageAction.Keep.class);
    }

    @Test
    void anObjectIsDeletedOnlyWhenAllItsOwnersAreGone() {
        GraphNode item = item("a", "o1", "o2");

        assertThat(decide(item, Map.of("o1", OwnerState.ABSENT, "o2", OwnerState.ABSENT)))
                .isEqualTo(new GarbageAction.Delete(item, "Background", List.of()));
        assertThat(decide(item, Map.of("o1", OwnerState.EXISTS, "o2", OwnerState.EXISTS)))
                .isInstanceOf(GarbageAction.Keep.class);
        assertThat(decide(item, Map.of("o1", OwnerState.ABSENT, "o2", OwnerState.EXISTS)))
                .isEqualTo(new GarbageAction.SetOwners(item, List.of(owner("o2"))));
        assertThat(decide(item, Map.of("o1", OwnerState.WAITING, "o2", OwnerState.EXISTS)))
                .isEqualTo(new GarbageAction.SetOwners(item, List.of(owner("o2"))));
        assertThat(decide(item, Map.of("o1", OwnerState.ABSENT, "o2", OwnerState.WAITING)))
                .isEqualTo(new GarbageAction.Delete(item, "Background", List.of()));
    }

    @Test
    void anOwnerThatCannotBeIsNoReasonToDelete() {
        assertThat(decide(item("a", "o1"), Map.of("o1", OwnerState.INVALID))).isInstanceOf(GarbageAction.Keep.class);
    }

    @Test
    void aDependentOfAWaitingOwnerIsDeletedInTheForegroundWhenItHasDependentsItself() {
        GraphNode item = item("a", "o1");
        GraphNode leaf = item("leaf", "a");

        assertThat(GarbageAction.decide(item, List.of(leaf), _ -> false, _ -> OwnerState.WAITING))
                .isEqualTo(new GarbageAction.Delete(item, "Foreground", List.of()));
        assertThat(GarbageAction.decide(item, List.of(leaf), _ -> false, _ -> OwnerState.ABSENT))
                .isEqualTo(new GarbageAction.Delete(item, "Background", List.of()));
    }

    @Test
    void inACircleTheWaitingDependentStopsBlocking() {
        GraphNode a = item("a", "b");
        GraphNode b = deleting(item("b", "a"), GraphNode.FOREGROUND);

        assertThat(GarbageAction.decide(a, List.of(b), _ -> false, _ -> OwnerState.WAITING))
                .isEqualTo(new GarbageAction.Delete(a, "Foreground", List.of(b)));
    }

    @Test
    void aWaitingObjectIsReleasedWhenNothingBlocksIt() {
        GraphNode owner = deleting(item("o"), GraphNode.FOREGROUND);
        GraphNode blocking = item("a", "o");
        GraphNode harmless = new GraphNode("b", MAPS, NamespacedName.of("ns", "b"), "1",
                List.of(new GraphNode.Owner("v1", "ConfigMap", "o", "o", true, false)), List.of(), false);

        assertThat(GarbageAction.decide(owner, List.of(blocking, harmless), _ -> false, _ -> OwnerState.EXISTS))
                .isEqualTo(new GarbageAction.Await(owner, List.of(blocking)));
        assertThat(GarbageAction.decide(owner, List.of(harmless), _ -> false, _ -> OwnerState.EXISTS))
                .isEqualTo(new GarbageAction.Release(owner));
    }

    @Test
    void anOrphaningObjectLetsItsDependentsGo() {
        GraphNode owner = deleting(item("o"), GraphNode.ORPHAN);
        GraphNode dependent = item("a", "o");

        assertThat(GarbageAction.decide(owner, List.of(dependent), _ -> false, _ -> OwnerState.EXISTS))
                .isEqualTo(new GarbageAction.OrphanDependents(owner, List.of(dependent)));
    }

    @Test
    void keepsObjectThatIsAlreadyBeingDeleted() {
        assertThat(decide(deleting(item("a", "o1"), "x.io/other"), Map.of("o1", OwnerState.ABSENT)))
                .isInstanceOf(GarbageAction.Keep.class);
    }

    @Test
    void finalizersSetBeforehandDecideThePolicy() {
        GraphNode orphan = new GraphNode("a", MAPS, NamespacedName.of("ns", "a"), "1", List.of(owner("o")),
                List.of(GraphNode.ORPHAN),
                false);

        assertThat(decide(orphan, Map.of("o", OwnerState.ABSENT)))
                .isEqualTo(new GarbageAction.Delete(orphan, "Orphan", List.of()));
    }

    private static GarbageAction decide(GraphNode item, Map<String, OwnerState> standings) {
        return GarbageAction.decide(item, List.of(), _ -> false,
                owner -> standings.getOrDefault(owner.uid(), OwnerState.EXISTS));
    }

    static GraphNode item(String uid, String... owners) {
        return new GraphNode(uid, MAPS, NamespacedName.of("ns", uid), "1",
                List.of(owners).stream().map(GarbageActionTest::owner).toList(), List.of(),
                false);
    }

    static GraphNode deleting(GraphNode item, String finalizer) {
        return new GraphNode(item.uid(), item.resource(), item.name(), item.version(), item.owners(),
                List.of(finalizer),
                true);
    }

    private static GraphNode.Owner owner(String uid) {
        return new GraphNode.Owner("v1", "ConfigMap", uid, uid, true, true);
    }
}
