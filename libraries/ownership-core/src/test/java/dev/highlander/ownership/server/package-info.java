/** Real servers for tests of every module, which have them by this module's test jar. */
@NullMarked
package dev.highlander.ownership.server;

import org.jspecify.annotations.NullMarked;
