/** Real database servers on loopback, for tests of the tiers {@code integration} and {@code long}. No API. */
@NullMarked
package dev.highlander.testsupport.server;

import org.jspecify.annotations.NullMarked;
