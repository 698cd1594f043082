package dev.highlander.bench.election.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.bench.election.server.NotAvailableException;
import dev.highlander.bench.election.server.RedisServer;
import dev.highlander.bench.election.server.StoreServer;
import dev.highlander.bench.election.server.StoreUnderTest;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the fault suite with a real Redis, processes and signals. It asserts no timings. */
@Tag("long")
class FaultSuiteTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    Path folder;

    private final List<String> told = new ArrayList<>();

    private FaultReport run(FaultOptions options, StoreUnderTest store) throws Exception {
        try (SystemTime time = new SystemTime("test-timer")) {
            return new FaultSuite(options, folder, time, InstantSource.system(), told::add).run(List.of(store));
        }
    }

    @Test
    void killedOrPausedOwnerIsReplacedWithoutDoubleEffects() throws Exception {
        FaultReport report = run(
                new FaultOptions(List.of(Fault.KILL, Fault.STOP), 1, Duration.ofSeconds(1), true, 1),
                store(FaultSuiteTest::redis));
        assertThat(report.rows()).as("told: %s", told).hasSize(2).allSatisfy(row -> {
            assertThat(row.notRun()).isNull();
            assertThat(row.runs()).hasSize(1);
            assertThat(row.faults()).isEmpty();
            assertThat(row.tally().doubles()).isZero();
            assertThat(row.tally().effects()).isPositive();
            assertThat(row.tally().changes()).as("changes of owner").isPositive();
            assertThat(row.gaps()).hasSize(1);
        });
        assertThat(report.isClean()).isTrue();
        assertThat(report.isComplete()).isTrue();
    }

    @Test
    void reportsUnavailableStoreAsNotRun() throws Exception {
        FaultReport report = run(
                new FaultOptions(List.of(Fault.KILL, Fault.CUT), 1, Duration.ofSeconds(1), true, 1), store(_ -> {
                    throw new NotAvailableException("no such server; install it");
                }));
        assertThat(report.rows()).extracting(FaultRow::notRun).containsOnly("no such server; install it").hasSize(2);
        assertThat(report.isClean()).isTrue();
        assertThat(report.isComplete()).isFalse();
        assertThat(told).contains("here: not run: no such server; install it");
    }

    private interface Starting {
        StoreServer start(TimeSource time) throws Exception;
    }

    private static StoreUnderTest store(Starting starting) {
        return new StoreUnderTest() {
            @Override
            public String name() {
                return "here";
            }

            @Override
            public StoreServer start(TimeSource time) throws NotAvailableException, IOException {
                try {
                    return starting.start(time);
                } catch (NotAvailableException | IOException | RuntimeException e) {
                    throw e;
                } catch (Exception e) {
                    throw new IOException(e);
                }
            }
        };
    }

    private static StoreServer redis(TimeSource time) throws Exception {
        return RedisServer.start(dev.highlander.testsupport.server.RedisServer.executable(), time);
    }
}
