package dev.highlander.ownership.fence;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.StaleEpochException;
import dev.highlander.ownership.internal.LibraryThreads;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The client side of a fence over HTTP. Each request carries the lease and the epoch in headers.
 *
 * <pre>{@code
 * HttpRequest request = HttpFence.stamp(HttpRequest.newBuilder(uri), ownership).PUT(body).build();
 * HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
 * Optional<StaleEpochException> refusal = HttpFence.refusal(ownership, response);
 * }</pre>
 *
 * <p>{@link HttpFenceGate} is the server side. To raise the fence, this sends a {@code POST} with {@value #LEASE},
 * {@value #EPOCH} and {@value #HOLDER} to a URL of the server's choice. Any 2xx status accepts the epoch, and 412
 * rejects it. Both responses carry the highest epoch in {@value #EPOCH}.
 *
 * <p><strong>The guarantee depends on the server.</strong> It must check the epoch and write in one atomic step, and
 * keep the epoch across its restarts. A server that ignores the headers fences nothing. A proxy that repeats requests
 * is harmless.
 */
public final class HttpFence implements Fence {
    /** The header that names the lease. */
    public static final String LEASE = "Highlander-Lease";
    /**
     * The header for the epoch. In a request it has the sender's epoch, and in a response the highest epoch that the
     * server has seen.
     */
    public static final String EPOCH = "Highlander-Epoch";
    /** The header that names the holder, in the request that raises the fence. */
    public static final String HOLDER = "Highlander-Holder";

    private static final int REFUSED = 412;

    private final HttpClient client;
    private final URI address;
    private final Duration longest;
    private final Executor threads = LibraryThreads.bounded("http-fence", 32);

    /**
     * Creates a client for a server's fence.
     *
     * @param client sends the requests; the caller closes it
     * @param address the URL for raising the fence
     * @param longest the response timeout, which must be positive
     */
    public HttpFence(HttpClient client, URI address, Duration longest) {
        this.client = client;
        this.address = address;
        this.longest = longest;
    }

    /** Sets the lease and epoch headers of a request from an ownership. */
    public static HttpRequest.Builder stamp(HttpRequest.Builder request, Ownership ownership) {
        return stamp(request, ownership.lease(), ownership.epoch());
    }

    /** Sets the lease and epoch headers of a request. */
    public static HttpRequest.Builder stamp(HttpRequest.Builder request, LeaseName lease, Epoch epoch) {
        return request.setHeader(LEASE, lease.value()).setHeader(EPOCH, epoch.toString());
    }

    /**
     * Checks the response to a stamped request, and marks the ownership as fenced if the server rejected its epoch.
     *
     * @return the rejection, for status 412 with a higher epoch in {@value #EPOCH}; otherwise empty
     */
    public static Optional<StaleEpochException> refusal(Ownership ownership, HttpResponse<?> response) {
        if (response.statusCode() != REFUSED) {
            return Optional.empty();
        }
        Optional<StaleEpochException> refusal = response.headers().firstValue(EPOCH).flatMap(HttpFenceGate::epoch)
                .filter(highest -> highest.isAfter(ownership.epoch()))
                .map(highest -> new StaleEpochException(ownership.lease(), ownership.epoch(), highest));
        refusal.ifPresent(ownership::markFenced);
        return refusal;
    }

    @Override
    public CompletionStage<Answer> raise(LeaseName lease, HolderId holder, Epoch epoch) {
        HttpRequest request = stamp(HttpRequest.newBuilder(address), lease, epoch)
                .setHeader(HOLDER, holder.toString())
                .timeout(longest)
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        // Not sendAsync, whose result waits for a thread of the common pool.
        return CompletableFuture.supplyAsync(() -> answer(send(request), epoch), threads);
    }

    private HttpResponse<Void> send(HttpRequest request) {
        try {
            return client.send(request, HttpResponse.BodyHandlers.discarding());
        } catch (IOException e) {
            throw new CompletionException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    private Answer answer(HttpResponse<?> response, Epoch asked) {
        int status = response.statusCode();
        boolean accepted = status >= 200 && status < 300;
        if (!accepted && status != REFUSED) {
            throw new FenceException("fence at " + shown() + ": status " + status + ", expected 200 to 299 or "
                    + REFUSED);
        }
        Optional<Epoch> highest = response.headers().firstValue(EPOCH).flatMap(HttpFenceGate::epoch);
        if (highest.isEmpty() && !accepted) {
            throw new FenceException("fence at " + shown() + ": refused without the header " + EPOCH
                    + ", expected it to name the highest epoch seen");
        }
        return new Answer(accepted, highest.orElse(asked));
    }

    /** Without user or query, which may hold secrets. */
    private String shown() {
        return address.getScheme() + "://" + address.getHost() + (address.getPort() < 0 ? "" : ":" + address.getPort())
                + address.getPath();
    }
}
