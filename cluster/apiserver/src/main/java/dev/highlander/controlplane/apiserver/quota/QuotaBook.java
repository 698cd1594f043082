package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Reads ResourceQuotas and updates their usage, like Kubernetes' {@code QuotaAccessor}. */
public interface QuotaBook {
    /** Returns a namespace's current quotas, ordered by name. */
    List<Page> of(String namespace);

    /** A ResourceQuota at the revision at which it was read. */
    interface Page {
        /** The quota; not to be changed. */
        ObjectNode quota();

        /**
         * Durably updates the usage with a compare-and-swap.
         *
         * @param used the new {@code status.used}
         * @return false, with nothing written, if the quota has been changed or deleted since it was read
         */
        boolean write(ObjectNode used);
    }
}
