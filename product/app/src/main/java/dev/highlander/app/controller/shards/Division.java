package dev.highlander.app.controller.shards;

import dev.highlander.resources.document.Problem;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardConfigSpec.Workers;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.resources.shard.ShardInstanceStatus.WorkerProcess;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.SlotSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A snapshot of how one ShardConfig's keys are assigned to its shards. Immutable. */
public final class Division {
    /** {@code demo-2} before {@code demo-10}. */
    private static final Comparator<String> NAMES = Comparator.comparing(Division::stem)
            .thenComparingInt(name -> name.length() - stem(name).length()).thenComparing(Comparator.naturalOrder());

    private final ShardConfig config;
    private final Optional<ShardConfigSpec> spec;
    private final String trouble;
    private final List<ShardInstance> shards;
    private final Map<String, SlotSet> held;

    /**
     * Combines a config with its shards.
     *
     * @param known shards, which may include those of other configs
     */
    public Division(ShardConfig config, Collection<ShardInstance> known) {
        this.config = config;
        Problems problems = new Problems();
        this.spec = config.read(problems);
        this.trouble = spec.isPresent()
                ? ""
                : problems.list().stream().map(Problem::toString).collect(Collectors.joining("; "));
        this.shards = known.stream().filter(this::isOurs)
                .sorted(Comparator.comparing((ShardInstance shard) -> shard.getMetadata().getName(), NAMES)).toList();
        this.held = held(shards);
    }

    private static String stem(String name) {
        int end = name.length();
        while (end > 0 && Character.isDigit(name.charAt(end - 1))) {
            end--;
        }
        return name.substring(0, end);
    }

    private boolean isOurs(ShardInstance shard) {
        return shard.getSpec().config().equals(name()) && namespace().equals(shard.getMetadata().getNamespace());
    }

    /** Shards that were read at different times may both list a slot that has just moved. The higher epoch wins. */
    private static Map<String, SlotSet> held(List<ShardInstance> shards) {
        Map<String, SlotSet> held = new TreeMap<>();
        SlotSet taken = SlotSet.NONE;
        for (ShardInstance shard : shards.stream()
                .sorted(Comparator.comparingLong((ShardInstance one) -> one.getSpec().epoch()).reversed()).toList()) {
            SlotSet own = SlotSet.of(shard.getSpec().hashRanges()).minus(taken);
            taken = taken.plus(own);
            held.put(shard.getMetadata().getName(), own);
        }
        return held;
    }

    /** The config's namespace. */
    public String namespace() {
        return config.getMetadata().getNamespace();
    }

    /** The config's name. */
    public String name() {
        return config.getMetadata().getName();
    }

    /** {@code namespace/name} of the config. */
    public String fullName() {
        return namespace() + "/" + name();
    }

    /** The config itself. */
    public ShardConfig config() {
        return config;
    }

    /** The config's spec; empty if it is invalid. */
    public Optional<ShardConfigSpec> spec() {
        return spec;
    }

    /** Why the spec is invalid; empty if it is valid. */
    public String trouble() {
        return trouble;
    }

    /** Its shards in the order of their names. */
    public List<ShardInstance> shards() {
        return shards;
    }

    /** A shard by its name. */
    public Optional<ShardInstance> shard(String name) {
        return shards.stream().filter(shard -> shard.getMetadata().getName().equals(name)).findFirst();
    }

    /** The slots that a shard owns. */
    public SlotSet held(String shard) {
        return held.getOrDefault(shard, SlotSet.NONE);
    }

    /** The current owner of each slot. */
    public Ring owned() {
        return Ring.of(held);
    }

    /** The owner of each slot once all pending moves have finished, as the manager computes it. */
    public Ring planned() {
        Map<String, SlotSet> slots = new TreeMap<>(held);
        SlotSet owned = slots.values().stream().reduce(SlotSet.NONE, SlotSet::plus);
        for (ShardInstance shard : shards) {
            for (ShardInstanceSpec.Leaving leaving : shard.getSpec().leaving()) {
                SlotSet still = SlotSet.of(leaving.hashRanges()).minus(owned);
                if (slots.computeIfPresent(leaving.to(), (_, some) -> some.plus(still)) != null) {
                    owned = owned.plus(still);
                }
            }
        }
        for (ShardInstance shard : shards) {
            for (ShardInstanceSpec.Arriving arriving : shard.getSpec().arriving()) {
                SlotSet still = slots.getOrDefault(arriving.from(), SlotSet.NONE)
                        .and(SlotSet.of(arriving.hashRanges()));
                slots.computeIfPresent(arriving.from(), (_, some) -> some.minus(still));
                slots.merge(shard.getMetadata().getName(), still, SlotSet::plus);
            }
        }
        return Ring.of(slots);
    }

    /** The shards that may own slots, as input for a strategy. */
    public List<Member> members() {
        return shards.stream().filter(this::isMember).map(Division::member).toList();
    }

    /** Whether a shard may own slots: it has a worker that is not leaving, and is not being drained. */
    public boolean isMember(ShardInstance shard) {
        return !shard.isDrainAsked() && shard.getMetadata().getDeletionTimestamp() == null && !isSurplus(shard)
                && !shard.getSpec().holder().isEmpty()
                && worker(shard).map(process -> process.state() == WorkerProcess.State.Acting
                        && shard.statusOrSilent().readError().isEmpty()).orElse(true);
    }

    /** Whether the manager creates the workers, and so decides their number. */
    boolean isManaged() {
        return spec.flatMap(ShardConfigSpec::workers).map(Workers::managed).orElse(true);
    }

    /** Whether this shard is beyond the desired number of workers. */
    boolean isSurplus(ShardInstance shard) {
        String name = shard.getMetadata().getName();
        int wanted = config.statusOrUnknown().desiredShards();
        return isManaged() && wanted > 0 && stem(name).equals(name() + "-") && name.length() > stem(name).length()
                && name.length() - stem(name).length() < 5
                && Integer.parseInt(name.substring(stem(name).length())) >= wanted;
    }

    /** The process that may act for a shard, once it has reported as such. */
    static Optional<WorkerProcess> worker(ShardInstance shard) {
        return Optional.ofNullable(shard.statusOrSilent().holder())
                .filter(process -> process.token().equals(shard.getSpec().holder()));
    }

    private static Member member(ShardInstance shard) {
        ShardInstanceStatus status = shard.statusOrSilent();
        return new Member(shard.getMetadata().getName(), Math.max(1, status.capacity()), status.load(),
                worker(shard).map(WorkerProcess::zone).orElse(""));
    }

    /** The largest share of a ring divided by the mean share of that many members; 0 if no slot is owned. */
    static double peakToMean(Ring ring, int members) {
        return ring.slots().values().stream().mapToInt(SlotSet::size).max().orElse(0) * (double) members
                / SlotSet.SLOTS;
    }
}
