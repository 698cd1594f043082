/** Tests. */
@NullMarked
package dev.highlander.testkit.controllers;

import org.jspecify.annotations.NullMarked;
