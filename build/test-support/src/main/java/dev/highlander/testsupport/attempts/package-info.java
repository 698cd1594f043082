/** The table of attempts. The end-to-end suite compiles this package too, so it uses only JUnit and Awaitility. */
@NullMarked
package dev.highlander.testsupport.attempts;

import org.jspecify.annotations.NullMarked;
