package dev.highlander.workloads.report.notify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.NotificationConfig.MessageFormat;
import dev.highlander.resources.config.NotificationConfig.Receiver;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoutingTest {
    private static final List<Receiver> ALL = List.of(receiver("ops", MessageFormat.slack, Optional.empty()),
            receiver("team", MessageFormat.json, Optional.of(List.of("shop/*"))),
            receiver("check", MessageFormat.ping, Optional.of(List.of())));

    @ParameterizedTest
    @CsvSource({"default,'',ops,false", "shop,'',ops team,false", "default,'team, check',team check,false",
        "default,check,ops check,false", "shop,none,team,false", "default,http://localhost/,ops,true"})
    void anAnnotationChoosesAmongTheConfiguredReceivers(String namespace, String annotation, String expected,
            boolean unknown) {
        Routing routing = Routing.of(ALL, annotation);

        assertThat(routing.receivers(new WorkloadKey(WorkloadKind.CRON_JOB, namespace, "backup"))).map(Receiver::name)
                .containsExactly(expected.split(" "));
        assertThat(routing.namesUnknownReceiver()).isEqualTo(unknown);
    }

    @Test
    void aListedWorkloadThatDoesNotExistIsNamed() {
        assertThat(Routing.unmatched(ALL, Set.of(new WorkloadKey(WorkloadKind.CRON_JOB, "shops", "backup"))))
                .isEqualTo(Map.of("team", "shop/*"));
        assertThat(Routing.unmatched(ALL, Set.of(new WorkloadKey(WorkloadKind.CRON_JOB, "shop", "backup")))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"backup,'',true", "backup shop/backup,'',false", "backup shop/*,'',false", "backup,check,false"})
    void aNamespaceOrAnAnnotationMakesABareNameUnambiguous(String listed, String annotation, boolean bare) {
        Receiver check = receiver("check", MessageFormat.ping, Optional.of(List.of(listed.split(" "))));
        assertThat(Routing.of(List.of(check), annotation).isByBareName(check,
                new WorkloadKey(WorkloadKind.CRON_JOB, "shop", "backup")))
                .isEqualTo(bare);
    }

    @Test
    void anAmbiguousNameGetsFailuresButNoOutputAndNoPingOfSuccess() {
        Notice failure = Notice.of(NoticeType.RunFailed, "cronjob/shop/backup", 1, "run 1", "salaries");
        Notice success = Notice.of(NoticeType.RunSucceeded, "cronjob/shop/backup", 2, "run 2", "salaries");
        NoticeRules.Result result = AmbiguousNames
                .restrict(new NoticeRules.Result(WorkloadMark.NONE, List.of(failure), List.of(failure, success)));

        assertThat(result.changes()).containsExactly(failure.withoutOutput());
        assertThat(result.pings()).singleElement().asString().contains("RunFailed", "NAMESPACE/NAME")
                .doesNotContain("salaries");
    }

    private static Receiver receiver(String name, MessageFormat format, Optional<List<String>> workloads) {
        return new Receiver(name, format, Optional.empty(), Optional.of("URL"), false, workloads, Optional.empty());
    }

    @Test
    void theNameOfAnEntryCoversItsCopies() {
        WorkloadKey copy = new WorkloadKey(WorkloadKind.PROCESS, "shop", "backup-2");
        WorkloadKey entry = new WorkloadKey(WorkloadKind.PROCESS, "shop", "backup");
        List<Receiver> all = List.of(receiver("team", MessageFormat.json, Optional.of(List.of("shop/backup"))));
        Routing routing = Routing.of(all, "");
        assertThat(routing.asCopyOf(entry).receivers(copy)).isEqualTo(routing.receivers(entry))
                .isNotEqualTo(routing.receivers(copy));
    }
}
