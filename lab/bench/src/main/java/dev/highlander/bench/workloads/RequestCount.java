package dev.highlander.bench.workloads;

import dev.highlander.ownership.time.TimeSource;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.jdkhttp.JdkHttpClientFactory;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/** Counts a client's API requests, and records the time of its first write. Thread-safe. */
final class RequestCount implements Interceptor {
    private static final long NONE = Long.MIN_VALUE;

    private final TimeSource time;
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong events = new AtomicLong();
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong firstWrite = new AtomicLong(NONE);

    RequestCount(TimeSource time) {
        this.time = time;
    }

    /** Creates HTTP clients whose requests are counted. */
    HttpClient.Factory factory() {
        RequestCount counted = this;
        return new HttpClient.Factory() {
            @Override
            public HttpClient.Builder newBuilder() {
                // Call through the interface, since the implementing class is not public.
                HttpClient.Builder connections = new JdkHttpClientFactory().newBuilder();
                return connections.addOrReplaceInterceptor("count", counted);
            }
        };
    }

    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        if ("GET".equals(request.method())) {
            reads.incrementAndGet();
        } else if (request.uri().getPath().contains("/events")) {
            events.incrementAndGet();
        } else {
            writes.incrementAndGet();
            firstWrite.compareAndSet(NONE, time.nanos());
        }
    }

    /** The number of writes, excluding Events. */
    long writes() {
        return writes.get();
    }

    /** The number of Event writes. */
    long events() {
        return events.get();
    }

    long reads() {
        return reads.get();
    }

    /** The monotonic time of the first write. */
    OptionalLong firstWrite() {
        long at = firstWrite.get();
        return at == NONE ? OptionalLong.empty() : OptionalLong.of(at);
    }
}
