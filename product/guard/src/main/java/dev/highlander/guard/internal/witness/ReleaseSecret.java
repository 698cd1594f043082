package dev.highlander.guard.internal.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.guard.lease.GuardLease.Outcome;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Lets a holder release one claim through a witness. Whoever reads the Lease knows the witnesses' key, so the Lease has the hash of one proof for each
 * outcome, and the holder reveals one of those proofs when no process of its program is left.
 */
record ReleaseSecret(String claim, String secret) {
    /** A program that was stopped because its renewals failed has a lease that is about to expire, and a pod that is to count as lost. */
    private static final List<Outcome> OUTCOMES = List.of(Outcome.STOPPED, Outcome.COMPLETED, Outcome.CRASHED);
    private static final int HASH_BYTES = 16;

    /** The value of {@link Field#RELEASE_HASHES}. */
    String hashes(String work) {
        return OUTCOMES.stream().flatMap(outcome -> proof(outcome).stream()).map(ReleaseSecret::hash)
                .collect(Collectors.joining(",", claim + ",", "," + work));
    }

    /** Empty for an outcome that is not announced. */
    Optional<String> proof(Outcome outcome) {
        return Optional.of(outcome).filter(OUTCOMES::contains).map(_ -> hash(secret + "," + outcome));
    }

    /** Whether a proof belongs to these hashes. */
    static boolean isProof(String proof, String hashes) {
        return outcome(proof, parts(hashes)).isPresent();
    }

    /** The record as its holder would have released it; empty unless the proof is for its claim. */
    static Optional<LeaseRecord> release(LeaseRecord record, String proof, Instant now) {
        List<String> parts = parts(record.get(Field.RELEASE_HASHES));
        return outcome(proof, parts).filter(_ -> parts.getFirst().equals(record.get(Field.CLAIM)))
                .map(outcome -> record.released(outcome, parts.getLast(), Duration.ZERO, now));
    }

    @Override
    public String toString() {
        return "ReleaseSecret[claim=" + claim + "]";
    }

    private static List<String> parts(String hashes) {
        return List.of(hashes.split(",", OUTCOMES.size() + 2));
    }

    private static Optional<Outcome> outcome(String proof, List<String> parts) {
        String hash = hash(proof);
        return IntStream.range(0, parts.size() == OUTCOMES.size() + 2 ? OUTCOMES.size() : 0)
                .filter(i -> parts.get(i + 1).equals(hash)).mapToObj(OUTCOMES::get).findFirst();
    }

    private static String hash(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)), 0,
                    HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks SHA-256", e);
        }
    }
}
