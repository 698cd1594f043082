package dev.highlander.operator;

import static dev.highlander.operator.Holding.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.sharding.worker.Permit;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShareTest {
    private final Holding holding = new Holding();
    private final Told told = new Told();

    /** An operator that knows three objects. */
    private static final class Told implements Keys {
        final List<String> names = new ArrayList<>();
        boolean fails;

        @Override
        public Stream<HasMetadata> all() {
            return Stream.of("a", "b", "c").map(Holding::object);
        }

        @Override
        public void gained(Predicate<HasMetadata> gained) {
            if (fails) {
                throw new IllegalStateException("not now");
            }
            all().filter(gained).forEach(object -> names.add(object.getMetadata().getName()));
        }
    }

    @Test
    void notifiesOncePerAcquiredKey() {
        holding.share.follow(told);
        holding.renew().owns(List.of("a")).owns(List.of("a", "b")).owns(List.of("a", "b"));
        assertThat(told.names).containsExactly("a", "b");
        // What has left and comes back is told again: somebody else had it.
        holding.owns(List.of("b"), "a").owns(List.of("a", "b"));
        assertThat(told.names).containsExactly("a", "b", "a");
        assertThat(holding.share.figures().keys()).isEqualTo(2);
    }

    @Test
    void retriesFailedNotification() {
        holding.share.follow(told);
        told.fails = true;
        assertThatThrownBy(() -> holding.renew().owns(List.of("a"))).hasMessage("not now");
        told.fails = false;
        holding.owns(List.of("a"));
        assertThat(told.names).containsExactly("a");
    }

    @Test
    void anObjectLeavesWhenItsReconciliationHasEnded() {
        holding.renew().owns(List.of("a", "b"));
        Permit permit = holding.share.tryAcquire(object("a")).orElseThrow();
        holding.owns(List.of("b"), "a");
        assertThat(holding.share.isMine(object("a"))).isFalse();
        assertThat(holding.share.tryAcquire(object("a"))).as("nothing new begins").isEmpty();
        assertThat(holding.hasLetGo()).isFalse();
        holding.share.release(permit, true);
        assertThat(holding.hasLetGo()).isTrue();
        assertThat(holding.share.figures().processed()).isEqualTo(1);
    }

    @Test
    void pausedReplicaStartsNoWorkUntilRenewed() {
        holding.renew().owns(List.of("a"));
        holding.time.pause(Holding.LEASE);
        assertThat(holding.share.tryAcquire(object("a"))).isEmpty();
        assertThat(holding.share.isMine(object("a"))).as("it may get its lease renewed yet").isTrue();
        holding.renew();
        assertThat(holding.share.tryAcquire(object("a"))).isPresent();
    }
}
