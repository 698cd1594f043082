package dev.highlander.operator;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Tenure;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.util.List;

/** A replica that owns what a test says, as its shard would tell it. */
public final class Holding {
    /** The lease of each {@linkplain #renew renewal}. */
    public static final Duration LEASE = Duration.ofSeconds(10);
    private static final String TOKEN = "me";

    /** Moved by the test. */
    public final ManualTime time = new ManualTime();
    /** What the replica may do. */
    public final Tenure tenure = new Tenure(TOKEN, time::nanos, () -> {});
    /** What is tested. */
    public final Share share = new Share(time::nanos).begin(tenure, KeyRule.parse("name"), 4);
    private long epoch;

    /** An object of that name. */
    public static ConfigMap object(String name) {
        return new ConfigMapBuilder().withNewMetadata().withName(name).withNamespace("default").endMetadata().build();
    }

    private static SlotSet slots(String... names) {
        return SlotSet.of(List.of(names).stream()
                .mapToInt(name -> SlotSet.slotOf(KeyRule.parse("name").position(object(name)))));
    }

    /** The lease counts from now. */
    public Holding renew() {
        tenure.promised(tenure.promise(LEASE), LEASE);
        return this;
    }

    /** The shard's spec says that the replica owns these objects, and is to let go of those. */
    public Holding owns(List<String> owned, String... leaving) {
        List<HashRange> ranges = slots(owned.toArray(String[]::new)).ranges();
        epoch++;
        List<Leaving> gone = leaving.length == 0
                ? List.of()
                : List.of(new Leaving("other", epoch, "", slots(leaving).ranges()));
        tenure.see(new ShardInstanceSpec("mine", "config", epoch, TOKEN, null, ranges, gone, List.of()));
        share.owns(tenure.owned(), SlotSet.NONE);
        return this;
    }

    /** Whether all that was to leave may be another's by now. */
    public boolean hasLetGo() {
        return tenure.conformsTo() >= epoch;
    }
}
