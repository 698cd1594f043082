/**
 * Counts what each namespace uses of its quotas.
 *
 * <p>In come quotas and the objects that they bound, out go the quotas' statuses. The API server adds to them what it lets pass; this puts
 * right what was added for nothing, and gives back what was deleted.
 */
@NullMarked
package dev.highlander.controlplane.controllers.quota;

import org.jspecify.annotations.NullMarked;
