package dev.highlander.guard.lease;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** A Lease that is reached over HTTP. It is created by {@code PUT}, for which a Role can name the one object; for {@code POST} it cannot. */
public final class RemoteLeaseObject implements LeaseObject {
    private final KubernetesApi api;
    private final String collection;
    private final String name;
    private final AtomicReference<Optional<String>> announced = new AtomicReference<>(Optional.empty());
    private final AtomicReference<Optional<LeaseRecord>> watched = new AtomicReference<>(Optional.empty());

    /** The Lease of that namespace and name. */
    public RemoteLeaseObject(KubernetesApi api, String namespace, String name) {
        this.api = api;
        this.collection = "/apis/coordination.k8s.io/v1/namespaces/" + namespace + "/leases";
        this.name = name;
    }

    @Override
    public Optional<LeaseRecord> read() throws IOException {
        KubernetesApi.Response response = api.send("GET", path(), "");
        return response.status() == 404 ? Optional.empty() : Optional.of(LeaseRecord.parse(response.succeeded()));
    }

    @Override
    public Optional<LeaseRecord> write(LeaseRecord record) throws IOException {
        boolean create = record.version().isEmpty();
        KubernetesApi.Response response = api.send(create ? "PUT" : "PATCH", path(), record.json(name));
        // A PUT without a version is invalid if the Lease exists.
        boolean overtaken = response.status() == 409 || (create
                ? response.status() == 422 && response.body().contains("resourceVersion")
                : response.status() == 404);
        return overtaken ? Optional.empty() : Optional.of(LeaseRecord.parse(response.succeeded()));
    }

    @Override
    public Optional<String> announcedVersion() {
        return announced.getAndSet(Optional.empty());
    }

    @Override
    public Optional<LeaseRecord> watchedRecord() {
        return watched.getAndSet(Optional.empty());
    }

    /** Its path. */
    public String path() {
        return collection + "/" + name;
    }

    /** The path that watches it. */
    public String watchPath() {
        return collection + "?watch=true&fieldSelector=metadata.name%3D" + name;
    }

    /** Takes a line of that watch. */
    public void announce(String event) throws IOException {
        Optional<LeaseRecord> record = Optional.of(LeaseRecord.ofEvent(event))
                .filter(delivered -> !delivered.version().isEmpty());
        watched.set(record);
        announced.set(record.map(LeaseRecord::version));
    }
}
