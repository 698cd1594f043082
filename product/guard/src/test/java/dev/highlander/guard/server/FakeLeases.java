package dev.highlander.guard.server;

import dev.highlander.guard.lease.KubernetesApi.Response;
import dev.highlander.guard.lease.LeaseRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** An API server with Leases and pods, whose requests fail as a test says. A pod's uid is its name. */
final class FakeLeases implements ApiConnection {
    /** Given the method of each request. It may change the store first. */
    volatile Function<String, Fault> faults = _ -> Fault.NONE;
    final Set<String> deletedPods = new HashSet<>();
    /** Writes that have timed out, and take effect when they are run. */
    final List<Runnable> lateWrites = new ArrayList<>();
    private final Map<String, LeaseRecord> leases = new HashMap<>();
    private int version;

    enum Fault {
        NONE, REQUEST_LOST, RESPONSE_LOST, LATE
    }

    @Override
    public synchronized CompletableFuture<Response> send(String method, String path, String body) {
        Fault fault = faults.apply(method);
        if (fault == Fault.NONE) {
            return CompletableFuture.completedFuture(respond(method, path, body));
        }
        if (fault == Fault.RESPONSE_LOST) {
            respond(method, path, body);
        } else if (fault == Fault.LATE) {
            lateWrites.add(() -> respond(method, path, body));
        }
        return CompletableFuture.failedFuture(new IOException("no response"));
    }

    synchronized LeaseRecord get(String name) {
        return Objects.requireNonNull(leases.get(name), name);
    }

    /** Replaces a Lease by one with a new uid, as a restore does. */
    synchronized void create(String name, LeaseRecord record) {
        version++;
        leases.put(name, new LeaseRecord(Integer.toString(version), record.fields(), "uid-" + version));
    }

    /** A compare-and-swap. */
    synchronized boolean write(String name, LeaseRecord record) {
        LeaseRecord stored = leases.get(name);
        if (stored == null && record.version().isEmpty()) {
            create(name, record);
        } else if (stored != null && stored.version().equals(record.version())) {
            version++;
            leases.put(name, new LeaseRecord(Integer.toString(version), record.fields(), stored.uid()));
        } else {
            return false;
        }
        return true;
    }

    private Response respond(String method, String path, String body) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        if (path.contains("/pods/")) {
            return new Response(deletedPods.contains(name) ? 404 : 200, "{\"metadata\":{\"uid\":\"" + name + "\"}}");
        }
        try {
            if (!method.equals("GET") && !write(name, LeaseRecord.parse(body))) {
                return new Response(409, "");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        LeaseRecord lease = leases.get(name);
        return lease == null
                ? new Response(404, "")
                : new Response(200,
                        lease.json(name).replace("\"metadata\":{", "\"metadata\":{\"uid\":\"" + lease.uid() + "\","));
    }
}
