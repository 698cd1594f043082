/** Tests of the reconcile loop, with a manual clock. */
@NullMarked
package dev.highlander.reconcile;

import org.jspecify.annotations.NullMarked;
