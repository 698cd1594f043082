package dev.highlander.controlplane.apiserver.quota;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Where quotas are read and what they count is written. */
public interface QuotaBook {
    /** The quotas of a namespace as they stand now, in the order of their names. */
    List<Page> of(String namespace);

    /** One quota as it was read. */
    interface Page {
        /** The quota; not to be changed. */
        ObjectNode quota();

        /**
         * Writes what has been used, durably.
         *
         * @param used the new {@code status.used}
         * @return false if the quota has changed or gone since it was read; then nothing was written
         */
        boolean write(ObjectNode used);
    }
}
