/**
 * What else is in the cluster, for those who must know it to judge a request: who may ask, and what a write may do.
 *
 * <p>In: a collection and a name. Out: the kept form of objects as they stand now. Knows nothing of requests.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.cluster;

import org.jspecify.annotations.NullMarked;
