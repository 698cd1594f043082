package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.testsupport.server.PostgresServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.SmartTransactionObject;
import org.springframework.transaction.support.TransactionTemplate;

/** A transactional job on a real PostgreSQL, with a pool of one connection. */
@Tag("integration")
class CommitGuardTest {
    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.emptyDatabase();

    @Test
    void aRunThatHoldsTheOnlyConnectionRenewsItsLeaseAndCommits() {
        application("postgres", (store, ownership) -> {
            long first = ownership.deadline();
            await().until(() -> ownership.deadline() != first);
        }).withPropertyValues("highlander.ttl=4s").run(context -> context.getBean(Report.class).write());

        assertThat(rows()).containsExactly("1");
    }

    @Test
    void aRunThatKnowsItsLeaseIsLostIsRolledBackWhateverTheStore() {
        assertRolledBack(application("memory", (store, ownership) -> ownership.markFenced(ownership.epoch().next())));
    }

    @Test
    void databaseRollsBackRunUnawareOfLostLease() {
        assertRolledBack(application("postgres", (store, ownership) -> {
            store.advance(ownership.lease(), ownership.epoch().next()).toCompletableFuture().join();
            assertThat(ownership.isHeld()).isTrue();
        }));
    }

    @Test
    void aRunWhoseConnectionIsLostBeforeItsCommitIsMadeUp() {
        application("memory", (store, ownership) -> {
            if (ownership.epoch().value() == 1) {
                server.execute(database, "select pg_terminate_backend(pid, 10000) from pg_stat_activity"
                        + " where datname = current_database() and state = 'idle in transaction'");
            }
        }).run(context -> {
            assertThatThrownBy(context.getBean(Report.class)::write).isInstanceOf(RuntimeException.class);
            context.getBean(Report.class).write();
        });
        assertThat(rows()).containsExactly("2");
    }

    @Test
    void aLeaseThatIsLostWhileTheCommitFlushesRollsBack() {
        LateFlush manager = new LateFlush();
        application("memory", (store, ownership) -> {})
                .withBean("late", LateFlush.class, () -> manager, bean -> bean.setPrimary(true))
                .run(context -> assertThatThrownBy(context.getBean(Report.class)::write)
                        .isInstanceOf(OwnershipLostException.class));
        assertThat(manager.committed).isFalse();
    }

    @Test
    void aManagerThatWasMadeForAnEarlierPostProcessorIsCheckedToo() {
        assertRolledBack(application("memory", (store, ownership) -> ownership.markFenced(ownership.epoch().next()))
                .withUserConfiguration(EarlyPostProcessor.class));
    }

    @Test
    void theEpochIsLockedThroughSpringsProxiesOfTheDataSource() {
        assertRolledBack(application("postgres", (store, ownership) -> store
                .advance(ownership.lease(), ownership.epoch().next()).toCompletableFuture().join())
                .withUserConfiguration(Proxies.class));
    }

    @Test
    void aCommitToAnotherDatabaseLeavesTheEnclosingTransactionAlone() {
        String other = server.emptyDatabase();
        server.execute(other, "create table copies (epoch bigint)");
        DataSource target = new DriverManagerDataSource(url(other));
        application("postgres", (store, ownership) -> {})
                .withBean("second", JdbcTransactionManager.class, () -> new JdbcTransactionManager(target))
                .run(context -> {
                    TransactionTemplate reading = new TransactionTemplate(
                            context.getBean("transactionManager", JdbcTransactionManager.class));
                    reading.setReadOnly(true);
                    TransactionTemplate writing = new TransactionTemplate(
                            context.getBean("second", JdbcTransactionManager.class));
                    context.getBean(LeaseManager.class).tryRun("copy", ownership -> {
                        ScheduledRun.replace(new ScheduledRun("copy", Instant.EPOCH, ownership));
                        try {
                            reading.executeWithoutResult(outer -> writing.executeWithoutResult(
                                    inner -> new JdbcTemplate(target).update("insert into copies values (1)")));
                        } finally {
                            ScheduledRun.replace(null);
                        }
                    });
                });
        assertThat(server.query(other, "select epoch from copies")).containsExactly("1");
    }

    private void assertRolledBack(ApplicationContextRunner application) {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        application.run(context -> {
            context.getBean(Metrics.class).bindTo(meters);
            assertThatThrownBy(context.getBean(Report.class)::write).isInstanceOf(OwnershipLostException.class);
        });

        assertThat(rows()).isEmpty();
        assertThat(meters.get("highlander.job.runs").timers()).filteredOn(timer -> timer.count() > 0).singleElement()
                .satisfies(timer -> assertThat(timer.getId().getTag("outcome")).isEqualTo("lost"));
    }

    private List<String> rows() {
        return server.query(database, "select epoch from reports");
    }

    private ApplicationContextRunner application(String store, BiConsumer<LeaseStore, Ownership> beforeCommit) {
        server.execute(database, "create table reports (epoch bigint)");
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HighlanderAutoConfiguration.class))
                .withPropertyValues("spring.application.name=shop", "highlander.ttl=10m", "highlander.store=" + store)
                .withBean(HikariDataSource.class, () -> {
                    HikariDataSource pool = new HikariDataSource();
                    pool.setJdbcUrl(url(database));
                    pool.setMaximumPoolSize(1);
                    return pool;
                }).withBean(Hook.class, () -> new Hook(beforeCommit))
                .withUserConfiguration(Transactions.class, Report.class);
    }

    private String url(String name) {
        return "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + name + "?user=postgres";
    }

    record Hook(BiConsumer<LeaseStore, Ownership> beforeCommit) {}

    /** Like JPA's, it sends its statements in the commit; these take longer than the lease. */
    static class LateFlush extends AbstractPlatformTransactionManager implements ResourceTransactionManager {
        private static final long serialVersionUID = 1;

        boolean committed;

        @Override
        public Object getResourceFactory() {
            return this;
        }

        @Override
        protected Object doGetTransaction() {
            return new SmartTransactionObject() {
                @Override
                public void flush() {
                    Ownership ownership = ScheduledRun.current().ownership();
                    ownership.markFenced(ownership.epoch().next());
                }
            };
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            status.flush();
            committed = true;
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @EnableTransactionManagement
    static class Transactions {
        @Bean
        JdbcTransactionManager transactionManager(DataSource source) {
            return new JdbcTransactionManager(source);
        }
    }

    /** Like those of security frameworks, it needs beans that need the transaction manager. */
    record EarlyPostProcessor(JdbcTransactionManager manager) implements BeanPostProcessor, Ordered {
        @Override
        public int getOrder() {
            return 0;
        }
    }

    /** The leases get one proxy of the pool, and the transactions another. */
    static class Proxies {
        @Bean
        @Primary
        DataSource lazy(HikariDataSource pool) {
            return new TransactionAwareDataSourceProxy(new LazyConnectionDataSourceProxy(pool));
        }
    }

    static class Report {
        private final JdbcTemplate jdbc;
        private final LeaseStore store;
        private final Hook hook;

        Report(DataSource source, LeaseStore store, Hook hook) {
            this.jdbc = new JdbcTemplate(source);
            this.store = store;
            this.hook = hook;
        }

        @Scheduled(cron = "@yearly")
        @RunOnce(value = "report", atLeastOnce = true)
        @Transactional
        public void write() {
            jdbc.update("insert into reports values (?)", ScheduledRun.current().epoch().value());
            hook.beforeCommit().accept(store, ScheduledRun.current().ownership());
        }
    }
}
