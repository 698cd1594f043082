/**
 * How much a namespace may hold: what objects use, the quotas that bound the sum, and the limit ranges that bound a single object.
 *
 * <p>In: a write that is being admitted, and the namespace's quotas and limit ranges. Out: defaults filled in, a refusal that says which
 * bound it meets, or usage written to the quotas' statuses. What has been used in all is counted by a controller.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.quota;

import org.jspecify.annotations.NullMarked;
