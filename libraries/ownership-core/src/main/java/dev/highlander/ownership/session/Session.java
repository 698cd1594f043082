package dev.highlander.ownership.session;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseName;
import java.time.Duration;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A session: one grant of a lease whose only purpose is to show that its holder is alive.
 *
 * <p>A claim made in a session names it at the end of its token, so that other candidates can check it. For example,
 * {@code pod-a#4f1c.7} becomes {@code pod-a#4f1c.7-2s-in-15000-0-3-9e2b}: the process's hold {@code 2s}, in the session
 * with a TTL of 15000 ms, number 0, epoch 3 and token {@code 9e2b}.
 *
 * @param ttl the TTL of the session and its leases, in whole milliseconds
 * @param number the index among the session leases with this TTL, from 0
 * @param epoch the session lease's epoch
 * @param token the session holder's token, of 1 to 8 letters and digits; it is needed because a store that loses data
 *     may grant an epoch twice
 */
public record Session(Duration ttl, int number, Epoch epoch, String token) {
    private static final String IN = "-in-";
    private static final int FIELDS = 4;

    /** Returns the session in which a claim was made, or null if in none. */
    public static @Nullable Session of(HolderId claim) {
        String token = claim.token();
        int end = endOfBare(token);
        if (end < 0) {
            return null;
        }
        String[] fields = fields(token);
        return new Session(Duration.ofMillis(Long.parseLong(fields[0])), Integer.parseInt(fields[1]),
                new Epoch(Long.parseLong(fields[2])), fields[3]);
    }

    /** Returns the claim without its session suffix, if it has one. */
    public static HolderId bare(HolderId claim) {
        int end = endOfBare(claim.token());
        return end < 0 ? claim : HolderId.of(claim.name(), claim.token().substring(0, end));
    }

    /**
     * Returns the index at which a token's session suffix starts, or -1 if it has none. It is parsed by hand, because a
     * regular expression took more than half of the CPU time of a process with thousands of leases.
     */
    private static int endOfBare(String token) {
        int in = token.lastIndexOf(IN);
        int end = in < 0 ? -1 : token.lastIndexOf('-', in - 1);
        if (end < 1 || !isWord(token.substring(end + 1, in), 13)) {
            return -1;
        }
        String[] fields = fields(token);
        return fields.length == FIELDS && isNumber(fields[0], 10) && isNumber(fields[1], 6) && isNumber(fields[2], 18)
                && isWord(fields[3], 8) ? end : -1;
    }

    private static String[] fields(String token) {
        return token.substring(token.lastIndexOf(IN) + IN.length()).split("-", -1);
    }

    private static boolean isNumber(String word, int most) {
        return consists(word, most, c -> c >= '0' && c <= '9');
    }

    private static boolean isWord(String word, int most) {
        return consists(word, most, c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'));
    }

    private static boolean consists(String word, int most, IntPredicate of) {
        boolean fits = !word.isEmpty() && word.length() <= most;
        for (int i = 0; fits && i < word.length(); i++) {
            fits = of.test(word.charAt(i));
        }
        return fits;
    }

    static LeaseName lease(Duration ttl, int number) {
        return LeaseName.of("session/" + ttl.toMillis() + "/" + number);
    }

    /** Returns the name of the session's own lease. */
    public LeaseName lease() {
        return lease(ttl, number);
    }

    /**
     * Returns an elector's claim, made in this session.
     *
     * @param hold a number for each hold, never used twice by one process
     */
    HolderId claim(HolderId bare, long hold) {
        return HolderId.of(bare.name(), bare.token() + "-" + Long.toString(hold, Character.MAX_RADIX) + "-in-"
                + ttl.toMillis() + "-" + number + "-" + epoch + "-" + token);
    }

    /**
     * Returns the session's remaining time without further renewals, given the current state of its lease.
     *
     * @return zero if it has expired or is over
     */
    Duration left(Lease read) {
        HolderId holder = read.holder();
        // Of one that was dissolved, no holder is known any more, but the lease is kept back for as long as he may rely on it.
        return holder == null || holder.token().equals(token) ? read.remaining() : Duration.ZERO;
    }

    /**
     * Returns whether the session has ended for good, given the current state of its lease. A session that has only
     * expired can still be renewed.
     */
    boolean isOver(Lease read) {
        HolderId holder = read.holder();
        return holder == null
                ? read.successor() == null && read.epoch().isAfter(epoch)
                : !holder.token().equals(token);
    }
}
