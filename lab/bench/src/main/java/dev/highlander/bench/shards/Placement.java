package dev.highlander.bench.shards;

import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.Strategy;
import java.util.ArrayList;
import java.util.List;

/** An immutable hash ring of numbered workers, as one strategy assigns it. */
final class Placement {
    private final Strategy strategy;
    private final List<Member> members;
    private final Ring ring;

    private Placement(Strategy strategy, Ring present, List<Member> members) {
        this.strategy = strategy;
        this.members = List.copyOf(members);
        this.ring = strategy.assign(present, members);
    }

    static Placement of(Strategy strategy, int workers) {
        return new Placement(strategy, Ring.EMPTY, members(workers));
    }

    /** Creates members named by their numbers. */
    static List<Member> members(int workers) {
        List<Member> members = new ArrayList<>();
        for (int worker = 0; worker < workers; worker++) {
            members.add(Member.of(Integer.toString(worker)));
        }
        return members;
    }

    /** The worker of a key, which is a hash of 64 bits. */
    int workerOf(long key) {
        return Integer.parseInt(ownerOf(key));
    }

    /** Looks up only the owner's name, as production code does. */
    int lookUp(long key) {
        return ownerOf(key).length();
    }

    private String ownerOf(long key) {
        return ring.shardAt(key >>> 32).orElseThrow();
    }

    Placement grown() {
        List<Member> more = new ArrayList<>(members);
        more.add(Member.of(Integer.toString(members.size())));
        return new Placement(strategy, ring, more);
    }

    Placement without(int worker) {
        return new Placement(strategy, ring,
                members.stream().filter(member -> !member.name().equals(Integer.toString(worker))).toList());
    }
}
