package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.atomikos.icatch.jta.TransactionSynchronizationRegistryImp;
import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.ownership.Ownership;
import dev.highlander.testsupport.server.PostgresServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Version;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.UserTransaction;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.sql.DataSource;
import javax.sql.XAConnection;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.xa.PGXADataSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.orm.jpa.hibernate.SpringJtaPlatform;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;

/** A job whose statements Hibernate sends in the commit, under real transaction managers. */
@Tag("integration")
@Tag("long")
class HibernateCommitTest {
    private final PostgresServer server = PostgresServer.shared();
    private final String database = server.emptyDatabase();
    private final String url = "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?user=postgres";
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private Consumer<String> beforeStatement = sql -> {};

    enum Manager {
        JPA, NARAYANA, NARAYANA_WITH_REGISTRY, ATOMIKOS, ATOMIKOS_WITH_REGISTRY
    }

    @BeforeAll
    static void configureTransactionManagers(@TempDir Path folder) {
        for (String store : List.of("", "communicationStore.", "stateStore.")) {
            System.setProperty("ObjectStoreEnvironmentBean." + store + "objectStoreDir", folder.toString());
        }
        System.setProperty("CoordinatorEnvironmentBean.transactionStatusManagerEnable", "false");
        System.setProperty("com.atomikos.icatch.log_base_dir", folder.toString());
        System.setProperty("com.atomikos.icatch.registered", "true");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRunCommitsOnlyIfItHoldsItsLeaseAfterItsLastStatement(Manager manager) {
        application(manager, "memory").run(context -> {
            Billing billing = context.getBean(Billing.class);
            // The insert is part of the flush, and the version's update follows it.
            for (String statement : List.of("insert", "update")) {
                beforeStatement = sql -> {
                    if (sql.startsWith(statement)) {
                        lose(context.getBean(LeaseStore.class));
                    }
                };
                assertThatThrownBy(() -> bill(billing, HibernateCommitTest::addInvoice)).as(statement)
                        .hasStackTraceContaining("OwnershipLostException");
                assertThat(invoices()).as(statement).containsExactly("1/0");
            }

            beforeStatement = sql -> {};
            assertThatThrownBy(() -> bill(billing, entities -> {
                addInvoice(entities);
                entities.flush();
                lose(context.getBean(LeaseStore.class));
                throw new IllegalStateException("interrupted");
            })).hasMessage("interrupted");

            bill(billing, HibernateCommitTest::addInvoice);
            assertThat(invoices()).containsExactly("1/1", "2/0");
        });
    }

    @Test
    void databaseRollsBackRunUnawareOfLostLease() {
        application(Manager.JPA, "postgres").run(context -> {
            beforeStatement = sql -> {
                if (sql.startsWith("update")) {
                    assertThat(takeAway(context.getBean(LeaseStore.class)).isHeld()).isTrue();
                }
            };
            assertThatThrownBy(() -> bill(context.getBean(Billing.class), HibernateCommitTest::addInvoice))
                    .hasStackTraceContaining("OwnershipLostException");
        });
        assertThat(invoices()).containsExactly("1/0");
    }

    @Test
    void aSessionWithManualFlushIsNotFlushed() {
        application(Manager.JPA, "postgres").run(context -> bill(context.getBean(Billing.class), entities -> {
            entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
            entities.persist(new Invoice(2));
        }));
        assertThat(invoices()).containsExactly("1/0");
    }

    @Test
    void aJtaManagerThatCannotBeCheckedStopsTheStart() {
        UserTransaction only = com.arjuna.ats.jta.UserTransaction.userTransaction();
        JtaTransactionManager manager = new JtaTransactionManager(only);
        manager.setAutodetectTransactionManager(false);
        manager.setAutodetectTransactionSynchronizationRegistry(false);
        application(manager, new DriverManagerDataSource(url), "memory").run(context -> assertThat(context)
                .getFailure().hasMessageContaining("has only a UserTransaction"));
    }

    /** Returns once the loss has interrupted this thread. */
    private static void lose(LeaseStore store) {
        Ownership ownership = takeAway(store);
        ownership.markFenced(ownership.epoch().next());
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
    }

    private static Ownership takeAway(LeaseStore store) {
        Ownership ownership = ScheduledRun.current().ownership();
        store.advance(ownership.lease(), ownership.epoch().next()).toCompletableFuture().join();
        return ownership;
    }

    private static void bill(Billing billing, Consumer<EntityManager> work) {
        billing.plan(work);
        billing.run();
    }

    private static void addInvoice(EntityManager entities) {
        entities.find(Invoice.class, 1L, LockModeType.OPTIMISTIC_FORCE_INCREMENT);
        entities.persist(new Invoice(2));
    }

    private List<String> invoices() {
        return server.query(database, "select id || '/' || version from invoice order by id");
    }

    private ApplicationContextRunner application(Manager kind, String store) {
        PGXADataSource xa = new PGXADataSource();
        xa.setUrl(url);
        return switch (kind) {
            case JPA -> application(new JpaTransactionManager(), new DriverManagerDataSource(url), store);
            case NARAYANA, NARAYANA_WITH_REGISTRY -> {
                TransactionManager narayana = com.arjuna.ats.jta.TransactionManager.transactionManager();
                JtaTransactionManager manager = new JtaTransactionManager(narayana);
                if (kind == Manager.NARAYANA_WITH_REGISTRY) {
                    manager.setTransactionSynchronizationRegistry(new TransactionSynchronizationRegistryImple());
                }
                yield application(manager, enlisting(xa, narayana), store);
            }
            case ATOMIKOS, ATOMIKOS_WITH_REGISTRY -> {
                UserTransactionManager atomikos = new UserTransactionManager();
                atomikos.setForceShutdown(true);
                JtaTransactionManager manager = new JtaTransactionManager(atomikos, atomikos);
                if (kind == Manager.ATOMIKOS_WITH_REGISTRY) {
                    manager.setTransactionSynchronizationRegistry(new TransactionSynchronizationRegistryImp());
                }
                AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
                pool.setUniqueResourceName(database);
                pool.setXaDataSource(xa);
                opened.add(pool::close);
                opened.add(atomikos::close);
                yield application(manager, new DelegatingDataSource(pool), store);
            }
        };
    }

    private ApplicationContextRunner application(PlatformTransactionManager manager, DataSource source, String store) {
        server.execute(database,
                "create table invoice (id bigint primary key, version bigint); insert into invoice values (1, 0)");
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(Invoice.class.getName()));
        factory.getJpaPropertyMap().put("hibernate.session_factory.statement_inspector", (StatementInspector) sql -> {
            beforeStatement.accept(sql);
            return sql;
        });
        factory.getJpaPropertyMap().put("hibernate.boot.allow_jdbc_metadata_access", "false");
        factory.getJpaPropertyMap().put("hibernate.dialect", "org.hibernate.dialect.PostgreSQLDialect");
        if (manager instanceof JtaTransactionManager jta) {
            factory.setJtaDataSource(source);
            factory.getJpaPropertyMap().put("hibernate.transaction.jta.platform", new SpringJtaPlatform(jta));
        } else {
            factory.setDataSource(source);
        }
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HighlanderAutoConfiguration.class))
                .withPropertyValues("spring.application.name=shop", "highlander.ttl=10m", "highlander.store=" + store,
                        "highlander.jobs.always-run-direct-calls=true")
                .withBean(DataSource.class, () -> source)
                .withBean(LocalContainerEntityManagerFactoryBean.class, () -> factory)
                .withBean(PlatformTransactionManager.class, () -> manager)
                .withUserConfiguration(Transactions.class, Billing.class);
    }

    /** Narayana has no pool of its own. Each transaction gets one connection, which is enlisted in it. */
    private DataSource enlisting(PGXADataSource xa, TransactionManager narayana) {
        TransactionSynchronizationRegistryImple registry = new TransactionSynchronizationRegistryImple();
        return new DriverManagerDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                if (registry.getResource(xa) instanceof Connection enlisted) {
                    return enlisted;
                }
                XAConnection physical = xa.getXAConnection();
                opened.add(physical::close);
                Connection connection = new SingleConnectionDataSource(physical.getConnection(), true).getConnection();
                try {
                    narayana.getTransaction().enlistResource(physical.getXAResource());
                } catch (RollbackException | SystemException e) {
                    throw new SQLException(e);
                }
                registry.putResource(xa, connection);
                return connection;
            }
        };
    }

    @EnableTransactionManagement
    static class Transactions {}

    @Entity(name = "invoice")
    static class Invoice {
        @Id
        long id;
        @Version
        long version;

        Invoice() {}

        Invoice(long id) {
            this.id = id;
        }
    }

    static class Billing {
        private final EntityManager entities;
        private Consumer<EntityManager> work = _ -> {};

        Billing(EntityManagerFactory factory) {
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        public void plan(Consumer<EntityManager> next) {
            work = next;
        }

        @Scheduled(cron = "@yearly")
        @RunOnce("billing")
        @Transactional
        public void run() {
            work.accept(entities);
        }
    }
}
