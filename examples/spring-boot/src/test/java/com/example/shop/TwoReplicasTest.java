package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** Two replicas in processes of their own, of which the leader is killed. */
@Tag("long")
class TwoReplicasTest {
    private static final Duration BOUND = Duration.ofMinutes(3);

    private final List<Process> replicas = new ArrayList<>();

    @AfterEach
    void stop() {
        replicas.forEach(Process::destroyForcibly);
    }

    @Test
    void noScheduledTimeRunsTwice() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.builder().setPGStartupWait(BOUND).start()) {
            JdbcTemplate jdbc = new JdbcTemplate(postgres.getPostgresDatabase());
            Process leader = start("first", postgres);
            await().atMost(BOUND).until(() -> Files.readString(log("first")).contains("leading with epoch"));
            Process survivor = start("second", postgres);
            await().atMost(BOUND).until(() -> Files.readString(log("second")).contains("Started ShopApplication"));
            int alone = rows(jdbc, leader);
            await().atMost(BOUND).until(() -> rows(jdbc, leader) + rows(jdbc, survivor) >= alone + 15);

            leader.destroyForcibly().waitFor();

            int before = rows(jdbc, survivor);
            await().atMost(BOUND).until(() -> Files.readString(log("second")).contains("leading with epoch"));
            await().atMost(BOUND).until(() -> rows(jdbc, survivor) >= before + 8);
            survivor.destroy();
            survivor.waitFor();

            System.out.println("Java " + Runtime.version() + ", killed " + leader.pid() + " after " + rows(jdbc, leader)
                    + " runs; the other ran " + before + " before that: " + jdbc.queryForMap("select count(*) as runs,"
                            + " count(distinct scheduled) as times, max(scheduled) - min(scheduled) as span from reports"));
            assertThat(jdbc.queryForList("select scheduled from reports")).doesNotHaveDuplicates();
            assertThat(jdbc.queryForList("select epoch from reports order by scheduled", Long.class)).isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    private Process start(String name, EmbeddedPostgres postgres) throws IOException {
        Process replica = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), ShopApplication.class.getName(),
                "--spring.datasource.url=" + postgres.getJdbcUrl("postgres", "postgres"), "--highlander.ttl=5s",
                "--highlander.restart-wait=false")
                .redirectErrorStream(true).redirectOutput(log(name).toFile()).start();
        replicas.add(replica);
        return replica;
    }

    private static Path log(String replica) {
        return Path.of("target", replica + "-replica.log");
    }

    private static int rows(JdbcTemplate jdbc, Process replica) {
        return jdbc.queryForList("select from reports where pid = ?", replica.pid()).size();
    }
}
