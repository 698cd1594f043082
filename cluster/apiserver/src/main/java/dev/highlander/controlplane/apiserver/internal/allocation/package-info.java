/** Keeps cluster IPs and node ports unique across requests and API servers. No API: it may change in any release. */
@NullMarked
package dev.highlander.controlplane.apiserver.internal.allocation;

import org.jspecify.annotations.NullMarked;
