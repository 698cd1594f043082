package dev.highlander.ownership.fence;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.StaleEpochException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Protects data in Redis from the writes of a former owner. It provides Lua scripts that work with any Redis client.
 * The script that writes also checks the epoch.
 *
 * <pre>{@code
 * RedisFence fence = new RedisFence((script, keys, values) -> commands.eval(script, MULTI, keys, values));
 * String store = RedisFence.guarded("return redis.call('SET', KEYS[2], ARGV[2])");
 * …
 * commands.eval(store, STATUS, RedisFence.keys(ownership, "report:{tenant/default}"), RedisFence.values(ownership, "text"));
 * }</pre>
 *
 * <p>The key is {@code highlander:fence:{<lease>}}, a hash of {@code epoch} and {@code holder} that never expires. The
 * braces are a hash tag: in Redis Cluster, give every protected key the tag {@code {<lease>}}, so that all are in one
 * slot. Epochs are compared as decimal strings, because Lua's numbers are exact only up to 2⁵³.
 *
 * <p><strong>Guarantee:</strong> once a new owner has raised the fence, no write of a former owner succeeds. This holds
 * for writes through these scripts, as long as Redis keeps acknowledged writes. A failover can lose the newest epoch,
 * and so can a crash without {@code appendfsync always}; where that matters, keep the fence in a durable store. It does
 * not cover writers that bypass the script.
 */
public final class RedisFence implements Fence {
    /** The prefix of the error for a rejected write. A space and the highest epoch follow. */
    public static final String STALE = "STALEEPOCH";

    private static final String NEWER = """
            local function newer(a, b)
              if #a ~= #b then return #a > #b end
              return a > b
            end
            local highest = redis.call('HGET', KEYS[1], 'epoch') or '0'
            """;

    /**
     * The script that raises the fence. Its key is the fence's, and its arguments are the epoch and the holder. It
     * returns two strings: {@code 1} if accepted or else {@code 0}, and the highest epoch.
     */
    public static final String RAISE = NEWER + """
            local holder = redis.call('HGET', KEYS[1], 'holder') or '-'
            if newer(ARGV[1], highest) or (ARGV[1] == highest and ARGV[1] ~= '0' and holder == '-') then
              redis.call('HSET', KEYS[1], 'epoch', ARGV[1], 'holder', ARGV[2])
              return {'1', ARGV[1]}
            end
            if ARGV[1] == highest and ARGV[2] == holder then return {'1', highest} end
            return {'0', highest}
            """;

    private static final String CHECK = NEWER + """
            if newer(highest, ARGV[1]) then
              return redis.error_reply('STALEEPOCH ' .. highest)
            end
            if newer(ARGV[1], highest) then
              redis.call('HSET', KEYS[1], 'epoch', ARGV[1], 'holder', '-')
            end
            """;

    private final Scripts scripts;

    /** Creates a fence that runs its scripts through the given client. */
    public RedisFence(Scripts scripts) {
        this.scripts = scripts;
    }

    /** Returns the Redis key of a lease's fence. */
    public static String key(LeaseName lease) {
        return "highlander:fence:{" + lease + "}";
    }

    /**
     * Wraps a script with an epoch check. For a stale epoch, it fails with an error that starts with {@link #STALE}.
     *
     * @param effect the Lua code of the write; its keys start at {@code KEYS[2]}, and its arguments at {@code ARGV[2]}
     */
    public static String guarded(String effect) {
        return CHECK + effect;
    }

    /** Returns the {@code KEYS} for a guarded script: the fence's key, followed by your own. */
    public static List<String> keys(Ownership ownership, String... own) {
        return Stream.concat(Stream.of(key(ownership.lease())), Stream.of(own)).toList();
    }

    /** Returns the {@code ARGV} for a guarded script: the epoch, followed by your own arguments. */
    public static List<String> values(Ownership ownership, String... own) {
        return Stream.concat(Stream.of(ownership.epoch().toString()), Stream.of(own)).toList();
    }

    /**
     * Checks whether a guarded script failed because of a stale epoch, and if so marks the ownership as fenced.
     *
     * @param ownership the ownership under which the script ran
     * @param failure the client's exception, or one that wraps it
     * @return the rejection; empty for any other failure
     */
    public static Optional<StaleEpochException> refusal(Ownership ownership, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage();
            int at = message == null ? -1 : message.indexOf(STALE + " ");
            if (message != null && at >= 0) {
                String highest = message.substring(at + STALE.length() + 1).strip().split("\\D", 2)[0];
                StaleEpochException refusal = new StaleEpochException(ownership.lease(), ownership.epoch(),
                        epoch(highest));
                ownership.markFenced(refusal);
                return Optional.of(refusal);
            }
        }
        return Optional.empty();
    }

    @Override
    public CompletionStage<Answer> raise(LeaseName lease, HolderId holder, Epoch epoch) {
        return scripts.run(RAISE, List.of(key(lease)), List.of(epoch.toString(), holder.toString()))
                .thenApply(RedisFence::answer);
    }

    private static Answer answer(List<?> heard) {
        List<String> texts = new ArrayList<>();
        heard.forEach(each -> texts.add(text(each)));
        if (texts.size() != 2 || !(texts.getFirst().equals("0") || texts.getFirst().equals("1"))) {
            throw new FenceException("answer of the fence's script: " + texts + ", expected 0 or 1, and an epoch");
        }
        return new Answer(texts.getFirst().equals("1"), epoch(texts.getLast()));
    }

    private static String text(@Nullable Object answer) {
        return answer instanceof byte[] bytes
                ? new String(bytes, StandardCharsets.UTF_8)
                : String.valueOf(answer);
    }

    private static Epoch epoch(String text) {
        try {
            return new Epoch(Long.parseLong(text));
        } catch (IllegalArgumentException e) {
            throw new FenceException("epoch in the fence: '" + text + "', expected a number of 0 or more", e);
        }
    }

    /** An adapter that runs a Lua script with the application's Redis client. */
    @FunctionalInterface
    public interface Scripts {
        /**
         * Runs a script with {@code EVAL} or {@code EVALSHA}.
         *
         * @param script its text
         * @param keys its keys
         * @param values its values
         * @return its response, a list of texts (strings or UTF-8 bytes); fails if Redis cannot be reached
         */
        CompletionStage<? extends List<?>> run(String script, List<String> keys, List<String> values);
    }
}
