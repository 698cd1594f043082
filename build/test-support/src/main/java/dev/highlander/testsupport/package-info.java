/** What the tests of all modules share: ports, waits and the lookup of tools. This module is no API, and is not published. */
@NullMarked
package dev.highlander.testsupport;

import org.jspecify.annotations.NullMarked;
