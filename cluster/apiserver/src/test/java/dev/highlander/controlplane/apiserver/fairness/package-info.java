/** Who waits for whom. */
@NullMarked
package dev.highlander.controlplane.apiserver.fairness;

import org.jspecify.annotations.NullMarked;
