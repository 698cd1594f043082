/**
 * Server-side apply and {@code metadata.managedFields}.
 *
 * <p>This is an independent implementation of Kubernetes' structured-merge-diff algorithm, over a trie of path
 * elements. It depends on schemas, but not on requests or storage.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.fields;

import org.jspecify.annotations.NullMarked;
