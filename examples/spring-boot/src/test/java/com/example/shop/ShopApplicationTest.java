package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.spring.Leadership;
import io.micrometer.core.instrument.MeterRegistry;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;

class ShopApplicationTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    @Test
    void leadsAndReportsOnItsOwnDataSource() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.builder().setPGStartupWait(BOUND).start();
                ConfigurableApplicationContext shop = SpringApplication.run(ShopApplication.class,
                        "--spring.datasource.url=" + postgres.getJdbcUrl("postgres", "postgres"),
                        "--highlander.restart-wait=false",
                        "--spring.jmx.enabled=true", "--management.endpoints.jmx.exposure.include=highlander")) {
            JdbcTemplate jdbc = shop.getBean(JdbcTemplate.class);
            MeterRegistry meters = shop.getBean(MeterRegistry.class);

            await().atMost(BOUND).until(shop.getBean(Leadership.class)::isLeader);
            await().atMost(BOUND).until(() -> jdbc.queryForList("select from reports").size() >= 2);

            assertThat(jdbc.queryForList("select scheduled from reports")).doesNotHaveDuplicates();
            assertThat(meters.get("highlander.job.runs").tag("outcome", "success").timer().count()).isPositive();
            assertThat(meters.get("highlander.leader").gauge().value()).isOne();
            assertThat(ManagementFactory.getPlatformMBeanServer()
                    .invoke(new ObjectName("org.springframework.boot:type=Endpoint,name=Highlander"), "status", new Object[0], new String[0]))
                    .asString().contains("leader=", "report=", "lastRun=", "nextRun=");
            // By name, as the health API is in another package in Boot 4.
            Object indicator = shop.getBean("highlanderHealthIndicator");
            await().atMost(BOUND).untilAsserted(() -> assertThat(
                    ReflectionTestUtils.<Object>invokeMethod(indicator, "health").toString()).startsWith("UP").contains("leader=true"));
        }
    }
}
