package dev.highlander.sharding.ring;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** An immutable assignment of slots to shards. By construction, each slot has at most one shard. */
public final class Ring {
    /** The ring with no slot assigned. */
    public static final Ring EMPTY = new Ring(List.of(), new short[SlotSet.SLOTS]);

    private final List<String> shards;
    /** For each slot, the 1-based index of its shard in {@link #shards}; 0 if unassigned. */
    private final short[] table;

    private Ring(List<String> shards, short[] table) {
        this.shards = shards;
        this.table = table;
    }

    /**
     * Builds a ring from each shard's slots.
     *
     * @throws IllegalArgumentException if two shards have the same slot
     */
    public static Ring of(Map<String, SlotSet> slots) {
        List<String> shards = List.copyOf(slots.keySet());
        Builder builder = new Builder(shards);
        for (int i = 0; i < shards.size(); i++) {
            int shard = i;
            slots.getOrDefault(shards.get(i), SlotSet.NONE).forEach(slot -> {
                if (builder.table[slot] != 0) {
                    throw new IllegalArgumentException("slot " + slot + " has two owners: "
                            + shards.get(builder.table[slot] - 1) + " and " + shards.get(shard));
                }
                builder.give(slot, shard);
            });
        }
        return builder.build();
    }

    /** Returns the shard of a position, a number from 0 to 2³²-1. */
    public Optional<String> shardAt(long position) {
        return shardOf(SlotSet.slotOf(position));
    }

    /** Returns the shard of a slot. */
    public Optional<String> shardOf(int slot) {
        short place = table[slot];
        return place == 0 ? Optional.empty() : Optional.of(shards.get(place - 1));
    }

    /** Returns the slots by shard name, omitting shards without slots. */
    public Map<String, SlotSet> slots() {
        int[][] found = new int[shards.size() + 1][];
        int[] counts = new int[shards.size() + 1];
        for (short place : table) {
            counts[place]++;
        }
        Arrays.setAll(found, place -> new int[counts[place]]);
        int[] filled = new int[shards.size() + 1];
        for (int slot = 0; slot < table.length; slot++) {
            int place = table[slot];
            found[place][filled[place]++] = slot;
        }
        Map<String, SlotSet> slots = new TreeMap<>();
        for (int place = 1; place < found.length; place++) {
            if (counts[place] > 0) {
                slots.put(shards.get(place - 1), SlotSet.of(Arrays.stream(found[place])));
            }
        }
        return slots;
    }

    /** Returns the slots of one shard. */
    public SlotSet slotsOf(String shard) {
        int place = shards.indexOf(shard) + 1;
        return place == 0 ? SlotSet.NONE : slotsAt(place);
    }

    /** Groups the given slots by shard, omitting unassigned ones. */
    public Map<String, SlotSet> split(SlotSet some) {
        Map<String, BitSet> found = new TreeMap<>();
        some.forEach(slot -> {
            if (table[slot] != 0) {
                found.computeIfAbsent(shards.get(table[slot] - 1), ignored -> new BitSet(SlotSet.SLOTS)).set(slot);
            }
        });
        Map<String, SlotSet> parts = new TreeMap<>();
        found.forEach((shard, slots) -> parts.put(shard, SlotSet.of(slots.stream())));
        return parts;
    }

    /** Returns the unassigned slots. */
    public SlotSet free() {
        return slotsAt(0);
    }

    private SlotSet slotsAt(int place) {
        return SlotSet.of(IntStream.range(0, table.length).filter(slot -> table[slot] == place));
    }

    /** Counts the slots whose assignment differs in the other ring, including those unassigned in only one. */
    public int difference(Ring other) {
        int different = 0;
        for (int slot = 0; slot < table.length; slot++) {
            if (!shardOf(slot).equals(other.shardOf(slot))) {
                different++;
            }
        }
        return different;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Ring ring && difference(ring) == 0;
    }

    @Override
    public int hashCode() {
        return slots().hashCode();
    }

    @Override
    public String toString() {
        return slots().toString();
    }

    /** Builds a ring. Not thread-safe. */
    static final class Builder {
        private final List<String> shards;
        private final short[] table = new short[SlotSet.SLOTS];

        Builder(List<String> shards) {
            this.shards = List.copyOf(shards);
        }

        /** Assigns a slot to the shard with this index, replacing any previous owner. */
        void give(int slot, int shard) {
            table[slot] = (short) (shard + 1);
        }

        /** Returns the ring. The builder must not be used afterwards. */
        Ring build() {
            return new Ring(shards, table);
        }
    }
}
