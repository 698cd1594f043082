package dev.highlander.workloads.controller;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.WorkloadSettings;
import dev.highlander.workloads.base.objects.ObjectName;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.guard.pod.InjectedMarks;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the leader does for a labelled object through upgrades, removals and clean-ups. */
@Tag("integration")
class LabelLifecycleTest extends LabelFixture {
    LabelLifecycleTest() throws InterruptedException {}

    @Test
    void anUpgradeKeepsTheDigestAndTheRightsOfAnOldRecordButNotItsAgent() throws IOException {
        ObjectNode set = owner("StatefulSet", "db");
        create(set);
        String entry = """
                {"template": "%s", "agentImage": "pruned", "architectures": [], "applied": true,
                 "images": {"%s": {"digest": "%s", "entrypoint": ["/start"], "cmd": [], "stopSignal": ""}}}""";
        WorkloadRecord old = record();
        old.getMetadata().getAnnotations().put(RESOLUTIONS, "{\"entries\": " + List.of(
                entry.formatted(stored(set).at("/current/template").asText(), "db:1", "sha256:b"),
                entry.formatted("earlier", "db:1", "sha256:a"), entry.formatted("earliest", "db:0", "sha256:0")) + "}");
        cluster.client.resource(old).update();
        ServiceAccount account = account().require();
        account.getMetadata().setOwnerReferences(List.of(ObjectName.referenceTo(old)));
        cluster.client.resource(account).update();
        Pod pod = awaitPod("db", _ -> true);
        digest = "sha256:c";
        assertThat(GuardedPod.image(guard(pod).getSpec())).contains(WorkloadSettings.DEFAULT_GUARD_IMAGE);

        lead();
        cluster.until("the record is recreated", () -> stored(set).path("ownsNoRights").asBoolean());

        assertThat(main(guard(pod)).getImage()).isEqualTo("db:1@sha256:b");
        assertThat(stored(set).findValuesAsText("digest")).containsExactly("sha256:b", "sha256:0");
        assertThat(account().require().getMetadata().getUid()).isEqualTo(account.getMetadata().getUid());
        assertThat(account().require().getMetadata().getOwnerReferences()).isEmpty();
    }

    @Test
    void anObjectWithAnUnmarkedRecordStaysPinnedUntilItIsUnpinnedOrLosesTheLabel() throws IOException {
        ObjectNode set = owner("StatefulSet", "db");
        create(set);
        WorkloadRecord old = record();
        old.getMetadata().getAnnotations().put(RESOLUTIONS, ((ObjectNode) stored(set)).without("keepsTags").toString());
        cluster.client.resource(old).update();

        apply(with(set, MAIN + "image", "db:2"));
        assertThat(main(guard(awaitPod("db", pod -> main(pod).getImage().equals("db:2")))).getImage())
                .isEqualTo("db:2@sha256:a");
        apply(with(with(set, MAIN + "image", "db:3"), OPTION + "pin-image", "false"));
        assertThat(main(guard(awaitPod("db", pod -> main(pod).getImage().equals("db:3")))).getImage())
                .isEqualTo("db:3");

        store(with(set, "/spec/template/metadata/labels/highlander.plexobject.io~1guard", "false"));
        lead();
        cluster.until("the next label pins nothing", () -> stored(set).path("keepsTags").asBoolean());
    }

    @Test
    void theRightsDependOnNoCustomResourceAndAreCreatedAgain() throws IOException {
        create(owner("StatefulSet", "db"));
        assertThat(Stream.of(cluster.all(ServiceAccount.class), cluster.all(Role.class), cluster.all(RoleBinding.class))
                .<HasMetadata>flatMap(List::stream).filter(right -> right.getMetadata().getName().startsWith("guard.")))
                .extracting(right -> right.getMetadata().getOwnerReferences().getFirst().getKind()).hasSize(5)
                .containsOnly("Lease");
        lead();
        for (int round = 0; round < 2; round++) {
            account().delete();
            passUntil("it is back", () -> account().get() != null);
        }
    }

    /** The policy stands for the admission plugin OwnerReferencesPermissionEnforcement. */
    @Test
    void aRestoredRoleIsUpdatedWithoutAChangeOfItsOwners() throws IOException {
        ObjectNode set = owner("StatefulSet", "db");
        create(set);
        Resource<Role> role = cluster.client.rbac().roles().inNamespace("default")
                .withName("guard.statefulset.db:label");
        role.edit(old -> new RoleBuilder(old).withRules(List.of()).editMetadata().withOwnerReferences(List.of())
                .endMetadata().build());
        cluster.client
                .resourceList(
                        """
                                apiVersion: admissionregistration.k8s.io/v1
                                kind: ValidatingAdmissionPolicy
                                metadata: {name: owners}
                                spec:
                                  matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: [v1], operations: [UPDATE], resources: [roles]}]}
                                  validations: [{expression: "has(object.metadata.ownerReferences) == has(oldObject.metadata.ownerReferences)", reason: Forbidden}]
                                ---
                                apiVersion: admissionregistration.k8s.io/v1
                                kind: ValidatingAdmissionPolicyBinding
                                metadata: {name: owners}
                                spec: {policyName: owners, validationActions: [Deny]}
                                """)
                .create();
        lead();
        cluster.until("it has its rules", () -> !requireNonNullElse(role.require().getRules(), List.of()).isEmpty());
        assertThat(role.require().getMetadata().getOwnerReferences()).isEmpty();
    }

    @Test
    void aPodThatCannotPullItsDigestIsReplacedOnlyOnceTheTagHasAnother() throws IOException {
        create(pinnedOwner("Deployment", "db"));
        Pod plain = awaitPod("db", _ -> true);
        cluster.kubelet.prune("db:1@sha256:a");
        Pod stuck = cluster.client.resource(new PodBuilder().withNewMetadata().withName("stuck")
                .withNamespace("default")
                .addToLabels(InjectedMarks.INJECTED, "true").endMetadata().withSpec(guard(plain).getSpec()).build())
                .create();
        lookups.clear();
        lead();
        passUntil("the tag was read twice", () -> lookups.size() > 1);
        assertThat(cluster.client.resource(stuck).require().isMarkedForDeletion()).isFalse();

        digest = "sha256:b";
        passUntil("it is replaced", () -> cluster.client.resource(stuck).get() == null
                && cluster.all(Event.class).stream().anyMatch(event -> event.getReason().equals("ImagePruned")));
        assertThat(main(guard(plain)).getImage()).isEqualTo("db:1@sha256:b");
    }

    @Test
    void theCreatorOfAMissingPodIsAskedToTryAgain() {
        cluster.limit("pods", 0);
        store(owner("StatefulSet", "db"));
        store(owner("Deployment", "web"));
        lead();
        Predicate<HasMetadata> annotated = object -> object.getMetadata().getAnnotations()
                .containsKey("highlander.plexobject.io/retry");
        passUntil("both are", () -> cluster.all(StatefulSet.class).stream().anyMatch(annotated)
                && cluster.all(ReplicaSet.class).stream().anyMatch(annotated));
        assertThat(cluster.all(Deployment.class)).noneMatch(annotated);
    }

    @Test
    void hintsAndRecordsWithoutAnObjectAreDropped() throws IOException {
        ObjectNode set = owner("StatefulSet", "db");
        create(set);
        review(with(set.deepCopy(), MAIN + "image", "other"), false);
        assertThat(stored(set).path("hints")).hasSize(1);
        WorkloadRecord ghost = record();
        ghost.setMetadata(new ObjectMetaBuilder().withName("guard.statefulset.db.1").withNamespace("default")
                .withLabels(ghost.getMetadata().getLabels()).build());
        cluster.client.resource(ghost).create();
        lead();
        passUntil("both are gone",
                () -> stored(set).path("hints").isEmpty() && cluster.client.resource(ghost).get() == null);
        assertThat(stored(set).path("entries")).hasSize(1);
    }

    private void passUntil(String what, BooleanSupplier condition) {
        cluster.until(what, () -> {
            cluster.pass(Duration.ofMinutes(1));
            return condition.getAsBoolean();
        });
    }

    private WorkloadRecord record() {
        return cluster.client.resources(WorkloadRecord.class).inNamespace("default").withName("guard.statefulset.db")
                .require();
    }

    private Resource<ServiceAccount> account() {
        return cluster.client.serviceAccounts().inNamespace("default").withName("guard.statefulset.db");
    }
}
