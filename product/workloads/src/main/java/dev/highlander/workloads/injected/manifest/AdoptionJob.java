package dev.highlander.workloads.injected.manifest;

import dev.highlander.guard.agent.PodLayout;
import dev.highlander.workloads.guard.pod.HelperPods;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.RoleBuilder;
import java.time.Duration;
import java.util.List;

/**
 * The Job that stops a Deployment's unguarded pod at the first apply. A strategy that keeps the old pod would keep that one too, and no guarded pod can be
 * scheduled beside it. A manifest cannot tell the first apply from a later one, so the Job is always there, and mostly finds nothing to do.
 *
 * <p>It has an account of its own, because RBAC cannot name a Deployment's ReplicaSets, and the program's account may obtain the agent's rights.
 */
final class AdoptionJob {
    private static final String PREFIX = "highlander-adopt-";
    /** With the prefix and a digest, a Job's name then fits into a label. */
    private static final int LONGEST_NAME = 37;
    /** A Deployment's default progress deadline. */
    private static final Duration DEADLINE = Duration.ofMinutes(10);
    private static final String SELECTOR = "highlander.plexobject.io/adoption";
    private static final String CREDENTIALS = "credentials";

    private AdoptionJob() {}

    /**
     * The Job after its ServiceAccount, Role and RoleBinding.
     *
     * @param guarded the Deployment's pod, whose agent shows what the namespace admits
     * @param common the namespace, labels and annotations of all four
     */
    static List<HasMetadata> of(String deployment, PodSpec guarded, ObjectMeta common) {
        String account = PREFIX + deployment;
        ObjectMeta metadata = new ObjectMetaBuilder(common).withName(account).build();
        PodTemplateSpec template = template(deployment, account, guarded);
        // A Job's template is immutable, so another template needs another name.
        String name = PREFIX + deployment.substring(0, Math.min(LONGEST_NAME, deployment.length())).replace('.', '-')
                + "-" + ManifestObject.digest(ManifestObject.JSON.valueToTree(template));
        // With a selector that the API server generates, the Job could not be replaced by its own manifest.
        template.getMetadata().getLabels().put(SELECTOR, name);
        return List.of(
                new ServiceAccountBuilder().withMetadata(metadata).withAutomountServiceAccountToken(false).build(),
                new RoleBuilder().withMetadata(metadata)
                        .addNewRule().withApiGroups("apps").withResources("deployments").withResourceNames(deployment)
                        .withVerbs("get").endRule()
                        .addNewRule().withApiGroups("apps").withResources("replicasets").withVerbs("list").endRule()
                        .addNewRule().withApiGroups("apps").withResources("replicasets/scale").withVerbs("patch")
                        .endRule().build(),
                new RoleBindingBuilder().withMetadata(metadata)
                        .withNewRoleRef("rbac.authorization.k8s.io", "Role", account).addNewSubject()
                        .withKind("ServiceAccount").withName(account).withNamespace(common.getNamespace()).endSubject()
                        .build(),
                new JobBuilder()
                        .withMetadata(new ObjectMetaBuilder(common).withName(name).build())
                        .withNewSpec().withManualSelector(true).withNewSelector().addToMatchLabels(SELECTOR, name)
                        .endSelector().withActiveDeadlineSeconds(DEADLINE.toSeconds()).withTemplate(template).endSpec()
                        .build());
    }

    /** For a Job that is applied apart from its Deployment, which may get its guard much later. Nothing would run a failed Job again. */
    static void removeDeadline(ManifestObject job) {
        job.mapping("/spec").remove("activeDeadlineSeconds");
    }

    /** Without the Deployment's labels, so that no Service selects it. */
    private static PodTemplateSpec template(String deployment, String account, PodSpec guarded) {
        String program = HelperPods.agentOf(guarded).getCommand().getFirst();
        PodSpec pod = HelperPods.spec(guarded, "adopt", program, "adopt", "$(POD_NAMESPACE)", deployment)
                .withRestartPolicy("OnFailure").withServiceAccountName(account)
                .withNodeSelector(guarded.getNodeSelector()).withTolerations(guarded.getTolerations())
                .withAffinity(new Affinity(guarded.getAffinity().getNodeAffinity(), null, null)).editFirstContainer()
                .addNewEnv().withName("POD_NAMESPACE").withNewValueFrom().withNewFieldRef("v1", "metadata.namespace")
                .endValueFrom().endEnv()
                .addNewVolumeMount().withName(CREDENTIALS).withMountPath(PodLayout.POD_CREDENTIALS.toString())
                .withReadOnly(true).endVolumeMount().endContainer()
                .addNewVolume().withName(CREDENTIALS).withNewProjected()
                .addNewSource().withNewServiceAccountToken().withPath("token").endServiceAccountToken().endSource()
                .addNewSource().withNewConfigMap().withName("kube-root-ca.crt")
                .addNewItem().withKey("ca.crt").withPath("ca.crt").endItem()
                .endConfigMap().endSource().endProjected().endVolume().build();
        return new PodTemplateSpec(HelperPods.metadata("app.kubernetes.io/name", "highlander-adopt"), pod);
    }
}
