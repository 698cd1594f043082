/**
 * The garbage collector: background, foreground and orphan deletion by owner references.
 *
 * <p>It watches the metadata of every deletable resource. Its deletions and patches have UID and resourceVersion
 * preconditions, so decisions based on a stale cache are rejected.
 */
@NullMarked
package dev.highlander.controlplane.controllers.garbage;

import org.jspecify.annotations.NullMarked;
