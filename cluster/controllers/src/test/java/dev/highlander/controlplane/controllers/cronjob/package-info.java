/** Tests of cron jobs. */
@NullMarked
package dev.highlander.controlplane.controllers.cronjob;

import org.jspecify.annotations.NullMarked;
