package dev.highlander.ownership.fence;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LocalFence;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets any HTTP server reject the requests of a former owner. It checks the headers that {@link HttpFence} sets.
 * Thread-safe.
 *
 * <pre>{@code
 * HttpFenceGate.Verdict verdict = gate.admit(request::getHeader);
 * if (!verdict.admitted()) {
 *     respond(verdict.status(), verdict.text());
 * }
 * }</pre>
 *
 * <p><strong>The guarantee lasts only while the server runs, and covers only writes that are complete when it
 * responds.</strong> The server may itself pause between the verdict and the write while a newer owner is admitted, so
 * pass the epoch on to the database or file where a slow write ends. The state is a {@link LocalFence}: a server with
 * persistent data must admit the highest epoch in that data before it starts to listen.
 */
public final class HttpFenceGate {
    private static final int OK = 200;
    private static final int MALFORMED = 400;
    private static final int STALE = 412;
    private static final int MISSING = 428;

    private final LocalFence fence;

    /** Creates a gate that keeps its epochs in this fence. */
    public HttpFenceGate(LocalFence fence) {
        this.fence = fence;
    }

    /**
     * Checks a request's epoch.
     *
     * @param header returns a request header's value, or null if it is absent
     * @return 200 to proceed, 412 (Precondition Failed) for a stale epoch, 428 (Precondition Required) for a missing
     *     header, or 400 for a malformed one, each with a message for the client
     */
    public Verdict admit(Function<String, @Nullable String> header) {
        return read(header, (lease, epoch) -> fence.admit(lease, epoch)
                ? new Verdict(OK, "admitted", epoch)
                : stale(lease, epoch, fence.seen(lease)));
    }

    /**
     * Handles a new owner's request to raise the fence, as sent by {@link HttpFence}.
     *
     * @param header returns a request header's value, or null if it is absent
     * @return as for {@link #admit}; send the verdict's epoch in the response header {@value HttpFence#EPOCH}
     */
    public Verdict raise(Function<String, @Nullable String> header) {
        String holder = header.apply(HttpFence.HOLDER);
        if (holder == null) {
            return missing(HttpFence.HOLDER);
        }
        HolderId who;
        try {
            who = HolderId.parse(holder);
        } catch (IllegalArgumentException e) {
            return new Verdict(MALFORMED, "header " + HttpFence.HOLDER + ": " + e.getMessage(), Epoch.NONE);
        }
        return read(header, (lease, epoch) -> {
            Fence.Answer answer = now(fence.raise(lease, who, epoch));
            // To show no epoch at all is to ask for the highest.
            return answer.accepted() || epoch.equals(Epoch.NONE)
                    ? new Verdict(OK, "raised", answer.highest())
                    : stale(lease, epoch, answer.highest());
        });
    }

    private static Verdict read(Function<String, @Nullable String> header, Decision decision) {
        String lease = header.apply(HttpFence.LEASE);
        if (lease == null) {
            return missing(HttpFence.LEASE);
        }
        String epoch = header.apply(HttpFence.EPOCH);
        if (epoch == null) {
            return missing(HttpFence.EPOCH);
        }
        LeaseName name;
        try {
            name = LeaseName.of(lease);
        } catch (IllegalArgumentException e) {
            return new Verdict(MALFORMED, "header " + HttpFence.LEASE + ": " + e.getMessage(), Epoch.NONE);
        }
        return epoch(epoch).map(number -> decision.about(name, number)).orElseGet(() -> new Verdict(MALFORMED,
                "header " + HttpFence.EPOCH + ": '" + epoch + "', expected a number of 0 or more", Epoch.NONE));
    }

    /** Returns the number that a header holds, or empty if it is none. */
    static Optional<Epoch> epoch(String text) {
        try {
            return Optional.of(new Epoch(Long.parseLong(text.strip())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Verdict missing(String header) {
        return new Verdict(MISSING, "header " + header + " is missing: a request must carry its lease and epoch",
                Epoch.NONE);
    }

    private static Verdict stale(LeaseName lease, Epoch epoch, Epoch highest) {
        return new Verdict(STALE, "lease " + lease + ": epoch " + epoch + " refused, epoch " + highest
                + " has been seen: the sender is not the owner any more and must stop", highest);
    }

    /** Returns the response of a local fence, which is always complete already. */
    private static Fence.Answer now(CompletionStage<Fence.Answer> answer) {
        return answer.toCompletableFuture().join();
    }

    private interface Decision {
        Verdict about(LeaseName lease, Epoch epoch);
    }

    /**
     * The response to send.
     *
     * @param status the HTTP status
     * @param text the reason, for the client
     * @param epoch the highest epoch seen, for the header {@value HttpFence#EPOCH}; none if the request was malformed
     */
    public record Verdict(int status, String text, Epoch epoch) {
        /** Returns whether the request may proceed. */
        public boolean admitted() {
            return status == OK;
        }
    }
}
