/**
 * Schema and error handling that the PostgreSQL stores share. This package is not part of the API, and may change in
 * any release.
 */
@NullMarked
package dev.highlander.postgres.internal;

import org.jspecify.annotations.NullMarked;
