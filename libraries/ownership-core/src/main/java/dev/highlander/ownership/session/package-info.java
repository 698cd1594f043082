/**
 * Sessions, which let one renewal keep many leases alive. See
 * {@link dev.highlander.ownership.session.SessionLeaseStore}.
 */
@NullMarked
@Supported
package dev.highlander.ownership.session;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
