package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.guard.pod.GuardSettings;
import dev.highlander.workloads.guard.pod.GuardedPod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A guarded cron job whose tag has moved from the digest a to b since one of its Jobs was created. */
class MovedDigestTest {
    @Test
    void aJobThatWaitsForItsTurnIsReplacedInsteadOfAdmitted() {
        assertThat(decide("a")).isInstanceOf(CronAction.Admit.class);
        assertThat(decide("b")).isInstanceOfSatisfying(CronAction.Create.class,
                create -> assertThat(create.job().getSpec().getTemplate().getSpec().getContainers().getFirst()
                        .getImage()).isEqualTo("backup:1@sha256:b"));
    }

    /** The first action that is not a write of the record. */
    private static CronAction decide(String digest) {
        Instant now = Instant.parse("2027-03-01T12:00:00Z");
        Job job = Run.manual(cronJob("a"));
        job.getMetadata().setName("backup-1");
        job.getMetadata().setUid("1");
        job.getMetadata().getAnnotations().put(Marks.ADMITTED, Marks.PENDING);
        job.getSpec().setSuspend(true);
        job.getMetadata().setCreationTimestamp(now.toString());
        Function<RunHistory, CronAction> next = history -> CronRules.decide(new CronState(cronJob(digest),
                List.of(new Run(job)), List.of(), history, Set.of(), now, ZoneOffset.UTC)).orElseThrow();
        CronAction action = next.apply(RunHistory.EMPTY);
        return action instanceof CronAction.Save(RunHistory saved) ? next.apply(saved) : action;
    }

    private static CronJob cronJob(String digest) {
        CronJob cron = new KubernetesSerialization().unmarshal(
                """
                        metadata: {name: backup, namespace: default, uid: cron, annotations: {%s: "false"}}
                        spec:
                          schedule: 0 3 * * *
                          concurrencyPolicy: Forbid
                          jobTemplate:
                            metadata: {}
                            spec: {template: {metadata: {}, spec: {containers: [{name: main, image: "backup:1@sha256:%s", command: [run]}]}}}
                        """
                        .formatted(Marks.SUSPENDED, digest),
                CronJob.class);
        PodSpec pod = cron.getSpec().getJobTemplate().getSpec().getTemplate().getSpec();
        GuardedPod.applyTo(pod, pod.getContainers().getFirst(),
                new GuardSettings("lease", Duration.ofSeconds(15), false, false, "", "agent", Optional.empty()),
                Map.of());
        return cron;
    }
}
