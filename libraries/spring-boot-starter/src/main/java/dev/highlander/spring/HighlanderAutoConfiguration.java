package dev.highlander.spring;

import dev.highlander.ownership.Fence;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import java.lang.management.ManagementFactory;
import java.time.InstantSource;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/**
 * Provides the beans {@link LeaseStore}, {@link LeaseManager}, {@link TimeSource} and {@link Leadership}, and makes
 * {@link RunOnce} work. An application may replace the first three with its own, and add a {@link Fence} bean, which is
 * raised before each owner acts.
 */
@AutoConfiguration
@EnableConfigurationProperties({HighlanderProperties.class, JobProperties.class, StartupProperties.class,
    RedisStartupProperties.class})
@Import({RunOnceConfiguration.class, TransactionConfiguration.class, EndpointConfiguration.class,
    MetricsConfiguration.class, Boot3HealthConfiguration.class,
    Boot4HealthConfiguration.class})
public final class HighlanderAutoConfiguration {
    private static final String LEASES = "highlanderLeaseManager";

    @Bean
    @ConditionalOnMissingBean(TimeSource.class)
    SystemTime highlanderTime() {
        return new SystemTime("highlander-timer");
    }

    @Bean
    LeaseNames highlanderLeaseNames(HighlanderProperties properties, Environment environment) {
        return LeaseNames.of(properties.group(), environment);
    }

    /**
     * Opens the store after the application's migrations have run, because Flyway refuses to start on a schema that
     * already has our tables.
     */
    @Bean
    @ConditionalOnMissingBean
    @DependsOnDatabaseInitialization
    LeaseStore highlanderLeaseStore(ApplicationContext context, HighlanderProperties properties,
            StartupProperties startup, RedisStartupProperties redisStartup, LeaseNames names, TimeSource time) {
        return new LeaseStores(context, properties, startup, redisStartup).open(time, names);
    }

    /** An application's own {@link LeaseManager} may use another store, so jobs and leadership never use it. */
    @Bean(LEASES)
    LeaseManager highlanderLeaseManager(LeaseStore store, TimeSource time, HighlanderProperties properties,
            ObjectProvider<Fence> fence) {
        String holder = Objects.requireNonNullElseGet(properties.holder(),
                () -> ManagementFactory.getRuntimeMXBean().getName());
        LeaseManager.Builder builder = LeaseManager.over(store, time).as(holder)
                .fencedBy(fence.getIfAvailable(Fence::none))
                .with(config -> config.ttl(properties.ttl()));
        try {
            return builder.open();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("highlander." + e.getMessage(), e);
        }
    }

    @Bean
    RunWatch highlanderRunWatch(TimeSource time, ObjectProvider<RunListener> listeners) {
        return new RunWatch(time, listeners.stream().toList());
    }

    @Bean
    BlockedJobs highlanderBlockedJobs(TimeSource time) {
        return new BlockedJobs(time);
    }

    @Bean
    StoreCheck highlanderStoreCheck(LeaseStore store, LeaseNames names, HighlanderProperties properties, Jobs jobs,
            RunWatch runs, BlockedJobs blocked, ObjectProvider<Leadership> leadership) {
        return new StoreCheck(store, names, properties.ttl(), jobs, runs, blocked, leadership.getIfAvailable());
    }

    @Bean
    ShutdownOrder highlanderShutdownOrder(ConfigurableListableBeanFactory beans) {
        return new ShutdownOrder(beans);
    }

    @Bean
    JobRunner highlanderJobRunner(@Qualifier(LEASES) LeaseManager leases, LeaseStore store, LeaseNames names,
            RunWatch watch,
            BlockedJobs blocked,
            HighlanderProperties properties, JobProperties jobs, ObjectProvider<RunListener> listeners,
            TimeSource time) {
        return new JobRunner(
                new Backlog(leases, new JobRecords(store, names, properties.ttl()), jobs.catchUpLimit()), watch,
                blocked,
                jobs.alwaysRunDirectCalls(), listeners.stream().toList(), time, InstantSource.system());
    }

    @Bean
    CatchUp highlanderCatchUp(ApplicationContext context, Jobs jobs, JobRunner runner,
            HighlanderProperties properties) {
        return new CatchUp(context, jobs, runner, properties.ttl().dividedBy(3));
    }

    @Bean
    @ConditionalOnProperty(name = "highlander.leadership.enabled", matchIfMissing = true)
    Leadership highlanderLeadership(@Qualifier(LEASES) LeaseManager leases, LeaseNames names,
            ApplicationEventPublisher events) {
        return new Leadership(leases, names.leader(), events);
    }
}
