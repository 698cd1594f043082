package dev.highlander.workloads.base.api;

import dev.highlander.reconcile.internal.Rejections;
import dev.highlander.resources.custom.Phase;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Classifies the API server's errors by what the controller can do about them. */
public final class ApiErrors {
    private ApiErrors() {}

    /** Whether somebody else wrote or deleted the object first, so that a retry on a newer cache helps. A missing namespace is no conflict. */
    public static boolean isConflict(KubernetesClientException e) {
        boolean namespaceMissing = e.getStatus() != null && e.getStatus().getDetails() != null
                && "namespaces".equals(e.getStatus().getDetails().getKind());
        return e.getCode() == 409 || (e.getCode() == 404 && !namespaceMissing);
    }

    /**
     * Whether only another spec or another permission will help. The admission plugin OwnerReferencesPermissionEnforcement learns of a new CRD only
     * within 30 s, and until then forbids references to its objects.
     */
    public static boolean isPermanent(KubernetesClientException e) {
        return e.getCode() == 422
                || (e.getCode() == 403 && !message(e).contains("cannot find RESTMapping")
                        && !Rejections.isNamespaceTerminating(e));
    }

    /** The response to a request; empty if the account may not make it. */
    public static <T> Optional<T> ifAllowed(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (KubernetesClientException e) {
            if (e.getCode() != 403) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The phase of a workload after this error. */
    public static Phase phaseAfter(RuntimeException e) {
        return e instanceof KubernetesClientException rejection && isPermanent(rejection)
                ? Phase.Refused
                : Phase.Pending;
    }

    /** The API server's own message, if there is one. */
    public static String message(RuntimeException e) {
        if (e instanceof KubernetesClientException rejection) {
            String message = rejection.getStatus() == null ? e.getMessage() : rejection.getStatus().getMessage();
            return message != null ? message : Objects.requireNonNullElse(e.getCause(), e).toString();
        }
        return e.toString();
    }
}
