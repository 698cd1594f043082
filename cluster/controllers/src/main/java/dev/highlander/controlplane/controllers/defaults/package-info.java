/**
 * Controllers for default objects: each namespace's {@code default} ServiceAccount and root CA ConfigMap, and the
 * {@code kubernetes} Service. They recreate these objects after a deletion.
 */
@NullMarked
package dev.highlander.controlplane.controllers.defaults;

import org.jspecify.annotations.NullMarked;
