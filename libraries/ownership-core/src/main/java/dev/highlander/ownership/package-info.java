/**
 * Leader election, locks and run-once with fencing tokens. Start with {@link dev.highlander.ownership.Highlander}.
 *
 * <p>Beneath it, {@link dev.highlander.ownership.LeaseManager} manages the leases of one process, and an
 * {@link dev.highlander.ownership.Elector} competes for a single lease in a
 * {@link dev.highlander.ownership.LeaseStore}. The holder gets an {@link dev.highlander.ownership.Ownership}, whose
 * epoch is the fencing token. The <em>target</em> is the system that the holder writes to; its
 * {@link dev.highlander.ownership.Fence} rejects older epochs.
 */
@NullMarked
@Supported
package dev.highlander.ownership;

import org.jspecify.annotations.NullMarked;
