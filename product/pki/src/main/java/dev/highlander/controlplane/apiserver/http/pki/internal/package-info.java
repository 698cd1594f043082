/** Parts of certificate handling that are no public API. */
@NullMarked
package dev.highlander.controlplane.apiserver.http.pki.internal;

import org.jspecify.annotations.NullMarked;
