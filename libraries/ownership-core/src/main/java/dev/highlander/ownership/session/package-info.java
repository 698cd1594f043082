/**
 * Many leases of one process for the price of one: it renews a session, and the leases that it holds stand as long as the session does.
 *
 * <p>In: the steps of electors, by {@link dev.highlander.ownership.LeaseStore}. Out: steps on any other such store. {@link
 * dev.highlander.ownership.session.SessionLeaseStore} tells the protocol and why it is safe.
 */
@NullMarked
@Supported
package dev.highlander.ownership.session;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
