/**
 * API discovery and a metadata-only client, which let generic controllers handle every resource, including custom ones.
 */
@NullMarked
package dev.highlander.controlplane.controllers.discovery;

import org.jspecify.annotations.NullMarked;
