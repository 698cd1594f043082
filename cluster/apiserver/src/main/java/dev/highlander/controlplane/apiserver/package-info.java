/**
 * A Kubernetes API server on top of a store.
 *
 * <p>A request passes through the subpackages in this order: {@code http} (transport), {@code identity}
 * (authentication), {@code request} (parsing), {@code fairness} (rate limiting), {@code access} (authorization),
 * {@code objects} (the verbs) and {@code present} (encoding). The verbs use {@code kinds}, {@code schema},
 * {@code fields} and {@code admission}, and {@code endpoint} ties them all together.
 */
@NullMarked
package dev.highlander.controlplane.apiserver;

import org.jspecify.annotations.NullMarked;
