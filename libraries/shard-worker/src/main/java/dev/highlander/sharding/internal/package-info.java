/** What workers and the manager share. No API: these types may change in any release. */
@NullMarked
package dev.highlander.sharding.internal;

import org.jspecify.annotations.NullMarked;
