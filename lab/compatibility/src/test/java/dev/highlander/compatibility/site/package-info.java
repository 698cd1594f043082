/**
 * A typical Java Operator SDK operator, with managed dependent resources, server-side apply, a finalizer, a status and
 * an extra informer.
 */
@NullMarked
package dev.highlander.compatibility.site;

import org.jspecify.annotations.NullMarked;
