package dev.highlander.console;

import dev.highlander.console.model.DivisionView;
import dev.highlander.console.model.DivisionView.Move;
import dev.highlander.console.model.DivisionView.Shard;
import dev.highlander.console.model.DivisionView.Span;
import dev.highlander.console.model.EventView;
import dev.highlander.console.model.ShardsView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Shards in the middle of their day. */
final class SampleShards {
    private static final int SLOTS = 16_384;

    private SampleShards() {}

    /** One that has just grown, and one that cannot be understood. */
    static ShardsView busy(Instant now) {
        List<List<Span>> owned = scatter(5, 300);
        List<Shard> shards = List.of(
                shard("orders-0", "Running", 0.64, 2210, 0, owned.get(0), now.minusSeconds(2)),
                shard("orders-1", "Migrating", 0.93, 2544, 132, owned.get(1), now.minusSeconds(1)),
                shard("orders-2", "Running", 0.71, 1987, 4, owned.get(2), now.minusSeconds(3)),
                shard("orders-3", "Failed", 0, 0, 0, List.of(), now.minusSeconds(95)),
                shard("orders-4", "Migrating", 0.12, 610, 0, owned.get(4), now.minusSeconds(2)));
        List<Move> moves = List.of(new Move("orders-1", "orders-4", "transfer", Optional.of(now.minusMillis(40)),
                owned.get(3).subList(0, owned.get(3).size() / 2)));
        DivisionView orders = new DivisionView("shop", "orders", "consistent-hash", "Changing", "", 5, 2, 8, 0.8, 0.3,
                0.6, 7351, 1.18, SLOTS, 1600, shards, moves);
        DivisionView refused = new DivisionView("shop", "returns", "", "Refused",
                "spec.minShards: found `5`, expected at most maxShards, which is 2", 0, 0, 0, 1, 0, 0, 0, 0, SLOTS,
                SLOTS, List.of(), List.of());
        return new ShardsView("", List.of(orders, refused), List.of(
                event(now.minusSeconds(4), false, "ScaledUp", "from 3 to 5 workers, whose mean load was 91 %"),
                event(now.minusSeconds(90), true, "Lost",
                        "orders-3's worker was silent for a whole lease; its keys go to others"),
                event(now.minusSeconds(4000), false, "Moved", "7 % of the ring from orders-0 to orders-2 in 9 ms")));
    }

    /** As many as a picture must bear. */
    static ShardsView many(Instant now) {
        int count = 300;
        List<List<Span>> owned = scatter(count, 4000);
        Random chance = new Random(2);
        List<Shard> shards = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            shards.add(shard("ingest-" + i, "Running", 0.4 + chance.nextDouble() / 3, 3300 + chance.nextInt(200), 0,
                    owned.get(i), now));
        }
        return new ShardsView("", List.of(new DivisionView("default", "ingest", "bounded-hash", "Ready", "", count, 100,
                1000, 0.8, 0.3, 0.56, 1_003_411, 1.25, SLOTS, 0, shards, List.of())), List.of());
    }

    private static Shard shard(String name, String state, double load, int keys, int queued, List<Span> owned,
            Instant heartbeat) {
        int slots = owned.stream().mapToInt(span -> span.last() - span.first() + 1).sum();
        boolean acts = !state.equals("Failed");
        return new Shard(name, state, false, acts ? name : "", "north", 3_000_017, (double) slots / SLOTS, keys, load,
                16, queued, 40_112, 7,
                queued > 100 ? List.of("ConfigMap/shop/order-711: shop.example answered 422") : List.of(),
                Optional.of(heartbeat), 6000, owned, queued > 100 ? 1 : 0, "", Optional.empty());
    }

    private static EventView event(Instant at, boolean warning, String reason, String message) {
        return new EventView(at, warning, reason, "ShardConfig shop/orders", message, 1);
    }

    /** The ring in so many pieces, each somebody's by chance. */
    private static List<List<Span>> scatter(int owners, int pieces) {
        Random chance = new Random(1);
        List<List<Span>> owned = new ArrayList<>();
        for (int i = 0; i < owners; i++) {
            owned.add(new ArrayList<>());
        }
        for (int i = 0; i < pieces; i++) {
            owned.get(i < owners ? i : chance.nextInt(owners))
                    .add(new Span(i * SLOTS / pieces, (i + 1) * SLOTS / pieces - 1));
        }
        return owned;
    }
}
