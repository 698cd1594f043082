package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.InProcessLeaseStore;
import dev.highlander.ownership.LastRun;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.LeaseStoreException;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.mysql.MySqlLeaseStore;
import dev.highlander.ownership.time.SystemTime;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.AbstractAdvisingBeanPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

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
    void jobsDoNotUseTheApplicationsOwnLeaseManager() {
        reporting.withBean("leases", LeaseManager.class,
                () -> LeaseManager.over(new InProcessLeaseStore(time), time).as("own").open(),
                bean -> bean.setPrimary(true)).run(context -> context.getBean(Report.class).write());
        reporting.run(context -> context.getBean(Report.class).write());

        assertThat(runs).hasSize(1);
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
    void aJobsMetersAreZeroBeforeItsFirstRunAlsoIfItsBeanIsLazy() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        reporting.withBean("yearly", Yearly.class, () -> new Yearly(runs::add), bean -> bean.setLazyInit(true))
                .run(context -> {
                    context.getBean(Metrics.class).bindTo(meters);
                    assertThat(meters.get("highlander.job.runs").tags("name", "report", "outcome", "failure").timer()
                            .count()).isZero();
                    assertThat(meters.get("highlander.job.skips").tag("reason", "store_error").counter().count())
                            .isZero();

                    context.getBean(Yearly.class);
                    assertThat(meters.get("highlander.job.runs").tag("name", "yearly").timers()).hasSize(4);
                });
    }

    @Test
    void adviceThatIsPutBeforeAllOthersRetriesWithinTheRun() {
        replica.withPropertyValues(LONG_AGO).withBean(RetryOnce.class).withBean(Report.class, () -> new Report(run -> {
            runs.add(run);
            throw new IllegalStateException("attempt " + runs.size());
        })).run(context -> assertThatThrownBy(context.getBean(Report.class)::write).hasMessage("attempt 2"));

        assertThat(runs).extracting(ScheduledRun::epoch).containsExactly(new Epoch(1), new Epoch(1));
    }

    @Test
    void anAsyncJobHoldsItsLeaseOnTheThreadThatRunsIt() {
        replica.withUserConfiguration(Asynchronous.class).withBean(Background.class, () -> new Background(runs::add))
                .withBean(RetryOnce.class).run(context -> {
                    context.getBean(Background.class).write();
                    await().atMost(BOUND).until(() -> runs.size() == 1);
                });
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
                                "io.micrometer.core.", "io.lettuce.", "org.springframework.data.",
                                "org.springframework.transaction.",
                                "org.springframework.jdbc."))
                .run(context -> assertThat(context).hasSingleBean(Leadership.class)
                        .doesNotHaveBean("highlanderHealthIndicator"));
    }

    @Test
    void aBeanThatTheSchedulerWouldCallWithoutItsProxyStopsTheStart() {
        ApplicationContextRunner cycles = replica.withAllowCircularReferences(true).withBean("billing", Billing.class);

        assertFails(cycles.withBean(Mailer.class), "put @Lazy where 'billing' is injected");
        cycles.withBean(LazyMailer.class).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void theKindOfDatabaseDecidesAndAnUnknownOneStopsTheStart() {
        ApplicationContextRunner quiet = application.withPropertyValues("highlander.leadership.enabled=false",
                "highlander.startup-timeout=0");
        ApplicationContextRunner mariaDb = quiet.withBean(DataSource.class, () -> database("MariaDB"));

        mariaDb.run(context -> assertThat(context.getBean(LeaseStore.class)).isInstanceOf(MySqlLeaseStore.class));
        assertFails(mariaDb.withPropertyValues("highlander.store=postgres"),
                "connects to MariaDB, expected PostgreSQL");
        assertFails(quiet.withBean(DataSource.class, () -> database("H2")),
                "connects to H2, expected PostgreSQL, MySQL or MariaDB");
    }

    @Test
    void withTheSwitchEveryDirectCallRuns() {
        reporting.withPropertyValues("highlander.jobs.always-run-direct-calls=true").run(context -> {
            context.getBean(Report.class).write();
            context.getBean(Report.class).write();
        });

        assertThat(runs).extracting(ScheduledRun::epoch).containsExactly(new Epoch(1), new Epoch(2));
    }

    @Test
    void theSwitchLeavesTheSchedulersCallsAlone() {
        reporting.withPropertyValues("highlander.jobs.always-run-direct-calls=true")
                .withUserConfiguration(Scheduling.class)
                .run(context -> await().atMost(BOUND).until(() -> !runs.isEmpty()));

        assertThat(runs.getFirst().scheduledTime()).isEqualTo(Instant.EPOCH.plus(Duration.ofDays(18250)));
    }

    @Test
    void anAbandonedRunAndTheTimesAfterItAreMadeUpInOrderUnderHigherEpochs() {
        abandon(newYear(3));

        yearly().run(context -> await().atMost(BOUND).until(() -> runs.size() == 4));

        assertThat(runs).extracting(ScheduledRun::scheduledTime).containsExactly(newYear(3), newYear(2), newYear(1),
                newYear(0));
        assertThat(runs).extracting(run -> run.epoch().value()).containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    void onlyTheLatestMissedTimesAreMadeUpAlsoForAJobThatNeverRan() {
        shared.advance(LeaseName.of("shop/jobs/yearly/since"), new Epoch(newYear(5).toEpochMilli()));

        yearly().withPropertyValues("highlander.jobs.catch-up-limit=2")
                .run(context -> await().atMost(BOUND).until(() -> runs.size() == 2));

        assertThat(runs).extracting(ScheduledRun::scheduledTime).containsExactly(newYear(1), newYear(0));
    }

    @Test
    void aNewJobOwesNothingFromBeforeItsDeployment() {
        yearly().run(context -> context.getBean(JobRunner.class)
                .catchUp(context.getBean(Jobs.class).all().getFirst().job(), () -> {
                    throw new AssertionError("nothing is due");
                }));

        assertThat(shared.read(LeaseName.of("shop/jobs/yearly/since")).toCompletableFuture().join().epoch().value())
                .isGreaterThan(newYear(0).toEpochMilli());
        assertThat(runs).isEmpty();
    }

    @Test
    void theEndpointShowsARunOfAnotherReplica() {
        List<Object> seen = new CopyOnWriteArrayList<>();
        reporting.run(watching -> {
            Callable<Object> jobs = () -> Objects
                    .requireNonNull(watching.getBean(JobsEndpoint.class).status().get("jobs"));
            replica.withPropertyValues("highlander.holder=other").run(other -> other.getBean(LeaseManager.class)
                    .runOnce("shop/jobs/report", Instant.ofEpochSecond(60), ownership -> seen.add(jobs.call())));
            seen.add(jobs.call());
        });

        String next = Instant.EPOCH.plus(Duration.ofDays(2 * 18250)).toString();
        assertThat(seen).containsExactly(
                Map.of("report",
                        Map.of("atLeastOnce", false, "lastRun", "1970-01-01T00:01:00Z", "outcome", "running", "epoch",
                                1L,
                                "holder", "other", "nextRun", next)),
                Map.of("report",
                        Map.of("atLeastOnce", false, "lastRun", "1970-01-01T00:01:00Z", "outcome", "succeeded", "epoch",
                                1L,
                                "nextRun", next)));
    }

    @Test
    void aLeaderThatResignsIsSucceeded() {
        replica.withBean(Events.class).run(first -> {
            await().atMost(BOUND).until(() -> !first.getBean(Events.class).seen.isEmpty());
            replica.run(second -> {
                first.getBean(Leadership.class).resign().toCompletableFuture().get();

                await().atMost(BOUND).until(second.getBean(Leadership.class)::isLeader);
                assertThat(first.getBean(Events.class).seen).containsExactly(new Epoch(1), Loss.HANDED_OVER);
            });
        });
    }

    @Test
    void aLeaderWhoseListenerThrowsResigns() {
        replica.withBean(FailingLeader.class).run(context -> await().atMost(BOUND)
                .until(() -> shared.read(LeaseName.of("shop/leader")).toCompletableFuture().join().epoch()
                        .value() > 1));
    }

    @Test
    void aListenerThatStillHandlesTheGainIsInterruptedByTheLoss() {
        replica.withBean(BlockingLeader.class).run(context -> {
            List<Object> seen = context.getBean(BlockingLeader.class).seen;
            await().atMost(BOUND).until(() -> !seen.isEmpty());
            context.getBean(Leadership.class).resign();
            await().untilAsserted(() -> assertThat(seen).startsWith(new Epoch(1), Loss.HANDED_OVER));
        });
    }

    @Test
    void anOverdueRunShowsInHealthAndMetricsUntilItEnds() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        replica.withPropertyValues("job.warn=1ms").withBean(Hanging.class).run(context -> {
            context.getBean(Metrics.class).bindTo(meters);
            FutureTask<Boolean> call = new FutureTask<>(context.getBean(Hanging.class)::write, true);
            Thread thread = Thread.ofPlatform().start(call);
            await().atMost(BOUND).until(() -> healthOf(context).get().getStatus().getCode().equals("OVERDUE"));
            assertThat(meters.get("highlander.job.overdue").tag("name", "hanging").gauge().value()).isOne();

            thread.interrupt();
            call.get();

            assertThat(healthOf(context).get().getStatus()).isEqualTo(Status.UP);
            assertThat(meters.get("highlander.job.overdue").gauge().value()).isZero();
        });
    }

    @Test
    void aRunThatTimesOutIsInterruptedAndAtLastGivenUp() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        replica.withPropertyValues("job.timeout=10ms").withBean(Hanging.class).run(context -> {
            context.getBean(Metrics.class).bindTo(meters);
            for (int i = 0; i < 4; i++) {
                context.getBean(Hanging.class).write();
            }
        });
        assertThat(meters.get("highlander.job.runs").tag("outcome", "timeout").timer().count()).isEqualTo(2);
        assertThat(meters.get("highlander.job.skips").tag("reason", "gave_up").counter().count()).isOne();
    }

    @Test
    void aFixedDelayCountsFromTheEndOfAnyReplicasRun() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        replica.withBean(Polling.class).run(context -> context.getBean(Polling.class).poll());
        replica.withBean(Polling.class).run(context -> {
            context.getBean(Metrics.class).bindTo(meters);
            context.getBean(Polling.class).poll();
        });
        assertThat(meters.get("highlander.job.skips").tag("reason", "delay").counter().count()).isOne();
    }

    @Test
    void aRunThatFailsDuringAShutdownIsMadeUp() {
        replica.withBean(Yearly.class, () -> new Yearly(run -> {
            throw new IllegalStateException("the client has been stopped");
        })).run(context -> {
            context.stop();
            assertThatThrownBy(context.getBean(Yearly.class)::write).hasMessage("the client has been stopped");
        });
        assertThat(lastYearlyRun().status()).isEqualTo(LastRun.Status.ABANDONED);
    }

    @Test
    void aCatchUpThatSwallowsTheShutdownsInterruptIsMadeUpAndStartsNoOther() {
        abandon(newYear(1));
        replica.withUserConfiguration(Scheduling.class).withBean(Yearly.class, () -> new Yearly(run -> {
            runs.add(run);
            while (!Thread.interrupted()) {
                LockSupport.park();
            }
        })).run(context -> await().atMost(BOUND).until(() -> !runs.isEmpty()));

        assertThat(runs).extracting(ScheduledRun::scheduledTime).containsExactly(newYear(1));
        assertThat(lastYearlyRun().status()).isEqualTo(LastRun.Status.ABANDONED);
    }

    @Test
    void aDisabledJobRepeatsNoAbandonedRun() {
        abandon(newYear(1));
        yearly().withPropertyValues("job.cron=-").run(context -> context.getBean(JobRunner.class)
                .catchUp(context.getBean(Jobs.class).all().getFirst().job(), () -> {
                    throw new AssertionError("the job is disabled");
                }));
        assertThat(runs).isEmpty();
    }

    @Test
    void aRunFinishesAndReleasesItsLeaseWhileTheApplicationsOwnSchedulerWaitsForIt() {
        CompletableFuture<Boolean> shuttingDown = new CompletableFuture<>();
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler() {
            @Override
            public void destroy() {
                shuttingDown.complete(true);
                super.destroy();
            }
        };
        scheduler.setWaitForTasksToCompleteOnShutdown(true);
        scheduler.setAwaitTerminationSeconds(60);

        replica.withBean(ThreadPoolTaskScheduler.class, () -> scheduler)
                .withBean(Yearly.class, () -> new Yearly(run -> {
                    runs.add(run);
                    shuttingDown.join();
                })).run(context -> {
                    scheduler.execute(context.getBean(Yearly.class)::write);
                    await().atMost(BOUND).until(() -> !runs.isEmpty());
                });

        assertThat(lastYearlyRun().status()).isEqualTo(LastRun.Status.SUCCEEDED);
        assertThat(shared.read(LeaseName.of("shop/jobs/yearly")).toCompletableFuture().join().isFree()).isTrue();
    }

    @Test
    void aBeanThatIsCreatedAgainRunsOnItsNewSchedule() {
        reporting.withUserConfiguration(Scheduling.class).run(context -> {
            await().atMost(BOUND).until(() -> !runs.isEmpty());
            String name = context.getBeanNamesForType(Report.class)[0];

            TestPropertyValues.of("job.period=20").applyTo(context);
            ((DefaultListableBeanFactory) context.getBeanFactory()).destroySingleton(name);
            context.getBean(name);

            await().atMost(BOUND).until(() -> runs.size() >= 4);
        });
    }

    @Test
    void aJobWhoseBeanIsCreatedAfterTheStartIsMadeUpToo() {
        abandon(newYear(0));

        replica.withUserConfiguration(Scheduling.class)
                .withBean(Yearly.class, () -> new Yearly(runs::add), bean -> bean.setLazyInit(true)).run(context -> {
                    context.getBean(Yearly.class);
                    await().atMost(BOUND).until(() -> !runs.isEmpty());
                });

        assertThat(runs.getFirst().scheduledTime()).isEqualTo(newYear(0));
    }

    @Test
    void healthIsBlockedUntilARunThatLostItsConnectionHasBeenRepeated() {
        replica.withBean(Yearly.class, () -> new Yearly(run -> {
            runs.add(run);
            if (runs.size() == 1) {
                throw new IllegalStateException(new SQLException("refused", "08001"));
            }
        })).run(context -> {
            assertThatThrownBy(context.getBean(Yearly.class)::write).hasRootCauseMessage("refused");
            assertThat(healthOf(context).get().getStatus().getCode()).isEqualTo("BLOCKED");

            context.getBean(Yearly.class).write();
            assertThat(healthOf(context).get().getStatus()).isEqualTo(Status.UP);
        });
    }

    private LastRun lastYearlyRun() {
        try (LeaseManager leases = LeaseManager.over(new SharedStore(), time).as("reader").open()) {
            return leases.lastRun("shop/jobs/yearly").orElseThrow();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private ApplicationContextRunner yearly() {
        return replica.withUserConfiguration(Scheduling.class).withBean(Yearly.class, () -> new Yearly(runs::add));
    }

    private void abandon(Instant scheduled) {
        replica.run(context -> assertThatThrownBy(
                () -> context.getBean(LeaseManager.class).runOnce("shop/jobs/yearly", scheduled, ownership -> {
                    throw new InterruptedException();
                })).isInstanceOf(InterruptedException.class));
    }

    private static Instant newYear(int yearsAgo) {
        return Year.now(ZoneOffset.UTC).minusYears(yearsAgo).atDay(1).atStartOfDay(ZoneOffset.UTC).toInstant();
    }

    /** A data source that can only say which database it is. */
    private static DataSource database(String product) {
        return returning(DataSource.class, "getConnection",
                returning(Connection.class, "getMetaData",
                        returning(DatabaseMetaData.class, "getDatabaseProductName", product)));
    }

    private static <T> T returning(Class<T> type, String getter, Object value) {
        return type.cast(Proxy.newProxyInstance(StarterTest.class.getClassLoader(), new Class<?>[]{type},
                (proxy, method, arguments) -> method.getDeclaringClass() == Object.class
                        ? method.invoke(value, arguments)
                        : method.getName().equals(getter) ? value : null));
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

    /** Adds its advice as Spring 7 does for {@code @Retryable}. */
    @SuppressWarnings("serial")
    static class RetryOnce extends AbstractAdvisingBeanPostProcessor {
        RetryOnce() {
            MethodInterceptor retry = call -> {
                try {
                    return ((ProxyMethodInvocation) call).invocableClone().proceed();
                } catch (IllegalStateException e) {
                    return call.proceed();
                }
            };
            advisor = new DefaultPointcutAdvisor(AnnotationMatchingPointcut.forMethodAnnotation(RunOnce.class), retry);
            beforeExistingAdvisors = true;
        }
    }

    @EnableAsync
    static class Asynchronous {}

    static class Background {
        private final Consumer<ScheduledRun> runs;

        Background(Consumer<ScheduledRun> runs) {
            this.runs = runs;
        }

        @Async
        @Scheduled(cron = "@yearly")
        @RunOnce("background")
        void write() {
            runs.accept(ScheduledRun.current());
        }
    }

    static class Yearly {
        private final Consumer<ScheduledRun> runs;

        Yearly(Consumer<ScheduledRun> runs) {
            this.runs = runs;
        }

        @Scheduled(cron = "${job.cron:@yearly}", zone = "UTC")
        @RunOnce(value = "yearly", atLeastOnce = true)
        void write() {
            runs.accept(ScheduledRun.current());
        }
    }

    static class Hanging {
        @Scheduled(cron = "@yearly")
        @RunOnce(value = "hanging", atLeastOnce = true, maxCrashes = 2, timeout = "${job.timeout:}", warnAfter = "${job.warn:}")
        void write() {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        }
    }

    static class Polling {
        @Scheduled(fixedDelayString = "1h")
        @RunOnce("polling")
        void poll() {}
    }

    static class FailingLeader {
        @EventListener(LeadershipAcquiredEvent.class)
        void acquired() {
            throw new IllegalStateException("on purpose");
        }
    }

    interface Mail {}

    static class Billing {
        @Autowired
        @Nullable
        Mail mail;

        @Scheduled(cron = "@yearly")
        @RunOnce("billing")
        void bill() {}
    }

    static class Mailer implements Mail {
        @Autowired
        @Nullable
        Billing billing;
    }

    static class LazyMailer implements Mail {
        @Autowired
        @Lazy
        @Nullable
        Billing billing;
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

    static class BlockingLeader extends Events {
        @Override
        @EventListener
        void acquired(LeadershipAcquiredEvent event) {
            super.acquired(event);
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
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
