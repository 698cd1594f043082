package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.internal.witness.Promises;
import dev.highlander.guard.internal.witness.WitnessedLease;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WitnessPortTest {
    private final ManualTime time = new ManualTime();
    private final AtomicInteger attempts = new AtomicInteger();
    private final List<String> serving = new CopyOnWriteArrayList<>();
    private final WitnessPort port = new WitnessPort("controller", this::locateAtThirdAttempt, promises -> {
        serving.add(promises.self().place());
        return serving::clear;
    }, time);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStoppingControllerWaitsUntilItIsNoLongerListedOrTheTimeIsUp(boolean unlisted) {
        attempts.set(2);
        List<Promises> started = new ArrayList<>();
        try (WitnessPort listed = new WitnessPort("controller", this::locateAtThirdAttempt, promises -> {
            started.add(promises);
            return () -> {};
        }, time)) {
            listed.open();
            Promises promises = started.getFirst();
            LeaseRecord held = new WitnessedLease(new LeaseRecord("1",
                    Map.of(Field.HOLDER, "a", Field.CLAIM, "claim", Field.WITNESS_TERMS, "claim,15000,key")))
                    .offering(promises.self()).orElseThrow();
            promises.observe("lease", Optional.of(held.with(Field.WITNESSES, held.get(Field.WITNESS_OFFERS))));
            CompletableFuture<Void> retired = listed.retire();
            time.advance(Duration.ofSeconds(5));
            assertThat(retired).isNotDone();

            if (unlisted) {
                promises.observe("lease", Optional.of(held));
            }
            time.advance(unlisted ? Duration.ofSeconds(1) : WitnessPort.RETIREMENT_TIMEOUT);
            assertThat(retired).isDone();
        }
    }

    @Test
    void aControllerBecomesAWitnessAfterItsFirstReadsHaveFailed() {
        try (port) {
            port.open();
            assertThat(time.timers()).as("retries").isOne();
            time.advance(WitnessPort.RETRY);
            await().until(() -> time.timers() == 1);
            assertThat(serving).isEmpty();

            time.advance(WitnessPort.RETRY);
            await().until(() -> serving.equals(List.of("uid")));
            assertThat(time.timers()).isZero();
        }
        assertThat(serving).isEmpty();
    }

    @Test
    void anAttemptThatEndsAfterTheCloseNeitherRetriesNorListens() {
        port.open();
        port.close();
        port.open();
        port.open();

        assertThat(time.timers()).isZero();
        assertThat(serving).isEmpty();
    }

    private WitnessPort.Location locateAtThirdAttempt() throws IOException {
        return switch (attempts.incrementAndGet()) {
            case 1 -> throw new KubernetesClientException("the API server does not respond");
            case 2 -> throw new UnknownHostException("api");
            default -> new WitnessPort.Location(Optional.of("uid"), "node", "",
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        };
    }
}
