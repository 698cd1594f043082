/** Tests of the controller's election, configuration and stores. */
@NullMarked
package dev.highlander.app.controller;

import org.jspecify.annotations.NullMarked;
