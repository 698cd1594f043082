package dev.highlander.workloads.guard.lease;

import dev.highlander.guard.lease.LeaseObject;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import dev.highlander.guard.lease.RemoteLeaseObject;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.ClientApi;
import dev.highlander.workloads.base.api.PagedList;
import dev.highlander.workloads.base.objects.Pause;
import dev.highlander.workloads.guard.pod.GuardSettings;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Pauses that are written directly on a workload's Leases, which needs no controller. */
public final class LeasePauses {
    /** The values with which the leader mirrors {@code Overrides}. */
    private static final String TENANT = "tenant";
    private static final String WORKLOAD = "workload";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_ATTEMPTS = 10;

    private final KubernetesClient client;

    public LeasePauses(KubernetesClient client) {
        this.client = client;
    }

    /** Whether a value of {@link Field#PAUSED} is a pause that the leader leaves alone. */
    public static boolean isDirect(String value) {
        return !value.isEmpty() && !value.equals(TENANT) && !value.equals(WORKLOAD);
    }

    /** The value of {@link Field#PAUSED} with which the leader mirrors a stored pause. */
    public static String mirror(Pause pause) {
        return pause.tenant() ? TENANT : WORKLOAD;
    }

    /** The names of a declared or injected workload's Leases, as the API server has them. */
    public List<String> leasesOf(WorkloadKey key) {
        String declared = Pattern.quote(GuardSettings.name(key.kind().type(), key.name()));
        Pattern names = Pattern.compile(switch (key.kind()) {
            case PROCESS, CRON_JOB -> declared;
            case SERVICE -> declared + "|" + Pattern.quote(GuardSettings.name("deployment", key.name()));
            case PERSISTENT ->
                "(" + declared + "|" + Pattern.quote(GuardSettings.name("statefulset", key.name())) + ")(\\.[0-9]+)?";
        });
        return PagedList
                .<Lease>filter(client.leases().inNamespace(key.namespace()).withLabel(LeaseRecord.LABEL, "true"),
                        lease -> names.matcher(lease.getMetadata().getName()).matches())
                .stream().map(lease -> lease.getMetadata().getName()).toList();
    }

    /** Pauses a Lease, and returns the value that it had. */
    public String add(String namespace, String lease) throws IOException {
        return change(namespace, lease, value -> isDirect(value) ? value : "true");
    }

    /** Removes a direct pause from a Lease, and returns the value that it had. */
    public String remove(String namespace, String lease) throws IOException {
        return change(namespace, lease, value -> isDirect(value) ? "" : value);
    }

    private String change(String namespace, String name, UnaryOperator<String> next) throws IOException {
        LeaseObject lease = new RemoteLeaseObject(new ClientApi(client, TIMEOUT), namespace, name);
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            Optional<LeaseRecord> record = lease.read();
            String before = record.map(found -> found.get(Field.PAUSED)).orElse("");
            String after = next.apply(before);
            if (after.equals(before) || lease.write(record
                    .orElseThrow(() -> new IOException("the Lease " + name + " was deleted")).with(Field.PAUSED, after))
                    .isPresent()) {
                return before;
            }
        }
        throw new IOException("the Lease " + name + " changed under " + MAX_ATTEMPTS + " tries to write it");
    }
}
