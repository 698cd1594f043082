/**
 * The ResourceQuota controller. Quota admission only adds usage; this controller recounts it, to release the charges of
 * deleted objects and failed writes.
 */
@NullMarked
package dev.highlander.controlplane.controllers.quota;

import org.jspecify.annotations.NullMarked;
