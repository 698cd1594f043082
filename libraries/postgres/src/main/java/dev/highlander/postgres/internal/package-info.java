/** What the PostgreSQL stores share. No API: it may change in any release. */
@NullMarked
package dev.highlander.postgres.internal;

import org.jspecify.annotations.NullMarked;
