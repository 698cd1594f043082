package dev.highlander.guard.internal.witness;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Witnesses, and how many of them must agree. Those that a holder needs and those that a taker needs always have one in common. */
record Quorum(List<Witness> members, int needed) {
    /** The size of a list that decides by majority. Of a shorter one the holder needs all, and a taker one. */
    static final int MAJORITY_OF = 3;

    /** What a holder needs of the list that it writes. */
    static Quorum toVouch(List<Witness> list) {
        return new Quorum(list, list.size() / 2 + 1);
    }

    /** What a taker needs of a list that decides by majority. */
    static Quorum toClear(List<Witness> list) {
        return new Quorum(list, (list.size() + 1) / 2);
    }

    /** Reads what {@link #format} wrote; empty if a member is missing or malformed. */
    static Optional<List<Witness>> parse(String text, String claim) {
        String head = claim + " " + MAJORITY_OF + " ";
        return Optional.of(text).filter(_ -> text.startsWith(head)).map(_ -> text.substring(head.length()))
                .filter(entries -> entries.split(" ", -1).length == MAJORITY_OF).map(Witness::parse)
                .filter(list -> list.stream().map(Witness::place).distinct().count() == MAJORITY_OF);
    }

    /** Earlier versions leave the annotation behind, so it names its claim. */
    static String format(String claim, List<Witness> list) {
        return claim + " " + list.size() + " " + Witness.format(list);
    }

    boolean isReachedBy(Set<Witness> agreeing) {
        return members.stream().filter(agreeing::contains).count() >= needed;
    }
}
