package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.time.SystemTime;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Replicas as application contexts over one store in memory. The example projects cover real stores, and each Boot as a whole. */
class StarterTest {
    /** Its latest time stays the same for the whole test. */
    private static final String LONG_AGO = "job.period=P18250D";
    private static final Duration BOUND = Duration.ofSeconds(60);

    @AutoClose
    private final SystemTime time = new SystemTime("test-timer");
    private final InProcessLeaseStore shared = new InProcessLeaseStore(time);
    private final List<ScheduledRun> runs = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HighlanderAutoConfiguration.class))
            .withPropertyValues("spring.application.name=shop");
    private final ApplicationContextRunner replica = application.withBean(LeaseStore.class, SharedStore::new);
    private final ApplicationContextRunner reporting = replica.withPropertyValues(LONG_AGO).withBean(Report.class,
            () -> new Report(runs::add));

    @Test
    void aTimeIsRunByTheFirstReplicaOnlyAndCounted() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        for (int i = 0; i < 2; i++) {
            reporting.run(context -> {
                context.getBean(Metrics.class).bindTo(meters);
                context.getBean(Report.class).write();
            });
        }

        assertThat(runs).singleElement().satisfies(run -> {
            assertThat(run.scheduledTime()).isEqualTo(Instant.EPOCH.plus(Duration.ofDays(18250)));
            assertThat(run.epoch()).isEqualTo(new Epoch(1));
            assertThat(run.ownership().lease().value()).isEqualTo("shop/jobs/report");
        });
        assertThat(meters.get("highlander.job.runs").tags("name", "report", "outcome", "success").timer().count())
                .isOne();
        assertThat(meters.get("highlander.job.skips").tag("reason", "already_started").counter().count()).isOne();
        assertThatThrownBy(ScheduledRun::current).hasMessageContaining("is not in a @RunOnce method");
    }

    @Test
    void anotherApplicationOnTheSameStoreHasItsOwnJobs() {
        reporting.run(context -> context.getBean(Report.class).write());
        reporting.withPropertyValues("highlander.group=billing").run(context -> context.getBean(Report.class).write());

        assertThat(runs).hasSize(2);
    }

    @Test
    void springsSchedulersShareTheTimes() {
        ApplicationContextRunner scheduling = reporting.withPropertyValues("job.period=20")
                .withUserConfiguration(Scheduling.class);
        scheduling.run(one -> scheduling.run(other -> await().atMost(BOUND).until(() -> runs.size() >= 15)));

        assertThat(runs).extracting(ScheduledRun::scheduledTime).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void theMethodsExceptionReachesTheCaller() {
        replica.withBean(Failing.class).run(context -> assertThatThrownBy(context.getBean(Failing.class)::write)
                .isInstanceOf(IOException.class).hasMessage("disk full"));
    }

    @Test
    void withoutAStoreNothingRunsAndHealthIsDown() {
        reporting.withPropertyValues("highlander.ttl=500ms", "highlander.leadership.enabled=false").run(context -> {
            Supplier<Health> health = healthOf(context);
            assertThat(health.get().getStatus()).isEqualTo(Status.UP);
            shared.close();

            assertThatThrownBy(context.getBean(Report.class)::write).isInstanceOf(LeaseStoreException.class);
            assertThat(health.get().getStatus()).isEqualTo(Status.DOWN);
            assertThat(runs).isEmpty();
        });
    }

    @Test
    void theLeadershipMovesWhenTheLeaderStops() {
        ApplicationContextRunner listening = replica.withBean(Events.class);
        listening.run(first -> {
            List<Object> events = first.getBean(Events.class).seen;
            await().atMost(BOUND).until(() -> !events.isEmpty());
            listening.run(second -> {
                SimpleMeterRegistry meters = new SimpleMeterRegistry();
                second.getBean(Metrics.class).bindTo(meters);
                assertThat(meters.get("highlander.leader").gauge().value()).isZero();
                assertThat(healthOf(second).get().getDetails()).containsEntry("leader", false)
                        .containsEntry("epoch", 1L);

                first.close();

                assertThat(events).containsExactly(new Epoch(1), Loss.STOPPED);
                await().atMost(BOUND).untilAsserted(
                        () -> assertThat(second.getBean(Events.class).seen).containsExactly(new Epoch(2)));
                assertThat(second.getBean(Leadership.class).isLeader()).isTrue();
                assertThat(meters.get("highlander.leader.epoch").gauge().value()).isEqualTo(2);
            });
        });
    }

    @Test
    void methodsThatCannotBeGuardedStopTheStart() {
        assertFails(replica.withBean(Final.class), "Final.write(): the method is final");
        assertFails(replica.withBean(Unscheduled.class), "expected @Scheduled as well");
        assertFails(replica.withBean(Returning.class), "returns String, expected void");
        assertFails(reporting.withBean(Failing.class), "@RunOnce(\"report\") is on both");
    }

    @Test
    void settingsThatAreMissingOrAmbiguousStopTheStart() {
        assertFails(application, "highlander.store: not set, and the application has neither");
        assertFails(application.withPropertyValues("highlander.store=redis"), "add spring-boot-starter-data-redis");
        assertFails(
                application.withBean(PGSimpleDataSource.class).withBean(LettuceConnectionFactory.class,
                        () -> new LettuceConnectionFactory()),
                "set it to postgres or redis");
        assertFails(replica.withPropertyValues("spring.application.name="), "highlander.group: not set");
        assertFails(replica.withPropertyValues("spring.application.name=My Shop"), "'My Shop', expected letters");
        assertFails(replica.withPropertyValues("highlander.ttl=100ms"), "highlander.ttl: 100ms, expected 500ms to");
    }

    @Test
    void actuatorMicrometerAndRedisAreOptional() {
        application.withPropertyValues("highlander.store=memory")
                .withClassLoader(
                        new FilteredClassLoader("org.springframework.boot.health.", "org.springframework.boot.actuate.",
                                "io.micrometer.core.", "io.lettuce.", "org.springframework.data."))
                .run(context -> assertThat(context).hasSingleBean(Leadership.class)
                        .doesNotHaveBean("highlanderHealthIndicator"));
    }

    private static Supplier<Health> healthOf(ApplicationContext context) {
        return () -> Objects.requireNonNull(context.getBean(HealthIndicator.class).health());
    }

    private static void assertFails(ApplicationContextRunner runner, String message) {
        runner.run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @EnableScheduling
    static class Scheduling {}

    static class Report {
        private final Consumer<ScheduledRun> runs;

        Report(Consumer<ScheduledRun> runs) {
            this.runs = runs;
        }

        @Scheduled(fixedRateString = "${job.period}")
        @RunOnce("report")
        void write() {
            runs.accept(ScheduledRun.current());
        }
    }

    static class Failing {
        @Scheduled(cron = "@yearly")
        @RunOnce("report")
        void write() throws IOException {
            throw new IOException("disk full");
        }
    }

    static class Final {
        @Scheduled(cron = "@yearly")
        @RunOnce("report")
        final void write() {}
    }

    static class Unscheduled {
        @RunOnce("report")
        void write() {}
    }

    static class Returning {
        @Scheduled(cron = "@yearly")
        @RunOnce("report")
        String write() {
            return "written";
        }
    }

    static class Events {
        final List<Object> seen = new CopyOnWriteArrayList<>();

        @EventListener
        void acquired(LeadershipAcquiredEvent event) {
            seen.add(event.ownership().epoch());
        }

        @EventListener
        void lost(LeadershipLostEvent event) {
            seen.add(event.reason());
        }
    }

    /** A replica's connection to the shared store, which outlives it. */
    private final class SharedStore implements LeaseStore {
        @Override
        public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
            return shared.submit(batch);
        }

        @Override
        public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
            return shared.changes(leases, listener);
        }

        @Override
        public void close() {}
    }
}
