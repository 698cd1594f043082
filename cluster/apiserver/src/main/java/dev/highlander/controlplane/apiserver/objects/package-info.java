/**
 * The API verbs on top of the store: create, get, list, watch, update, apply and delete.
 *
 * <p>They run admission and validation, and return store entries or throw API errors. HTTP and media types are handled
 * elsewhere.
 */
@NullMarked
package dev.highlander.controlplane.apiserver.objects;

import org.jspecify.annotations.NullMarked;
