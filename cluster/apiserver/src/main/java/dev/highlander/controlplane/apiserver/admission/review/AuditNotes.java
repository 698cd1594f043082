package dev.highlander.controlplane.apiserver.admission.review;

import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What webhooks and policies want noted about a request. Kubernetes writes it into its audit log; here each note is a line of the server's
 * log under a name of its own, {@code highlander.audit}.
 */
public final class AuditNotes {
    private static final Logger LOG = LoggerFactory.getLogger("highlander.audit");

    private AuditNotes() {}

    /** Notes a value under a key; who writes and what is noted along with it, the object is not. */
    public static void add(AdmissionRequest request, String key, String value) {
        if (LOG.isInfoEnabled()) {
            String part = request.subresource().isEmpty() ? "" : "/" + request.subresource();
            LOG.info("event=audit-annotation user={} verb={} resource={}{} namespace={} name={} key={} value={}",
                    request.user().name(), request.operation().name().toLowerCase(Locale.ROOT),
                    request.kind().plural(), part, request.namespace(), request.name(), key, value);
        }
    }
}
