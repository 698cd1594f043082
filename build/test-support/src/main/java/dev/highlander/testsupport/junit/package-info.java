/** Listeners that JUnit loads in every module: they apply a tier's defaults, and fail a CI run on an unlisted skip. No API. */
@NullMarked
package dev.highlander.testsupport.junit;

import org.jspecify.annotations.NullMarked;
