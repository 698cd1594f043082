/** Tests of labels: what is decided, and how replicas live with it. */
@NullMarked
package dev.highlander.sharding.labels;

import org.jspecify.annotations.NullMarked;
