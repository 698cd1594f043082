/**
 * Admission for ResourceQuotas, which limit a namespace's total usage, and LimitRanges, which default and limit single
 * objects.
 *
 * <p>Admission adds to a quota's usage as writes arrive. A separate controller recomputes the totals.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.quota;

import org.jspecify.annotations.NullMarked;
