package dev.highlander.bench.shards;

import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.Strategy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Adapts Highlander's hash ring, with one of its strategies, to {@link Placement}. */
final class RingPlacement implements Placement {
    private final Strategy strategy;
    private final List<Member> members;
    private final Ring ring;

    private RingPlacement(Strategy strategy, Ring present, List<Member> members) {
        this.strategy = strategy;
        this.members = List.copyOf(members);
        this.ring = strategy.assign(present, members);
    }

    static RingPlacement of(Strategy strategy, int workers) {
        return new RingPlacement(strategy, Ring.EMPTY, members(workers));
    }

    /** Creates members named by their numbers. */
    static List<Member> members(int workers) {
        List<Member> members = new ArrayList<>();
        for (int worker = 0; worker < workers; worker++) {
            members.add(Member.of(Integer.toString(worker)));
        }
        return members;
    }

    @Override
    public int workerOf(long key) {
        return Integer.parseInt(ownerOf(key));
    }

    /** Looks up only the owner's name, as production code does. */
    @Override
    public int lookUp(long key) {
        return ownerOf(key).length();
    }

    private String ownerOf(long key) {
        return ring.shardAt(key >>> 32).orElseThrow();
    }

    @Override
    public Placement grown() {
        List<Member> more = new ArrayList<>(members);
        more.add(Member.of(Integer.toString(members.size())));
        return new RingPlacement(strategy, ring, more);
    }

    @Override
    public Optional<Placement> without(int worker) {
        return Optional.of(new RingPlacement(strategy, ring,
                members.stream().filter(member -> !member.name().equals(Integer.toString(worker))).toList()));
    }
}
