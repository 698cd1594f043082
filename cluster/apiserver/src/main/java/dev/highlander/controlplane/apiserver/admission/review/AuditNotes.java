package dev.highlander.controlplane.apiserver.admission.review;

import dev.highlander.controlplane.apiserver.admission.AdmissionRequest;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the audit annotations of webhooks and policies. Kubernetes writes them to its audit log; here they go to the
 * logger {@code highlander.audit}.
 */
public final class AuditNotes {
    private static final Logger LOG = LoggerFactory.getLogger("highlander.audit");

    private AuditNotes() {}

    /** Logs an annotation with the request's user and target, but not the object's contents. */
    public static void add(AdmissionRequest request, String key, String value) {
        if (LOG.isInfoEnabled()) {
            String part = request.subresource().isEmpty() ? "" : "/" + request.subresource();
            LOG.info("event=audit-annotation user={} verb={} resource={}{} namespace={} name={} key={} value={}",
                    request.user().name(), request.operation().name().toLowerCase(Locale.ROOT),
                    request.kind().plural(), part, request.namespace(), request.name(), key, value);
        }
    }
}
