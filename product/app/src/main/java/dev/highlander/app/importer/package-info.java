/** {@code highlander import}: turns crontabs and Kubernetes CronJobs into cron workloads. No API: it may change in any release. */
@NullMarked
package dev.highlander.app.importer;

import org.jspecify.annotations.NullMarked;
