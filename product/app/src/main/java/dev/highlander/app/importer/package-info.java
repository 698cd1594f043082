/** {@code highlander import}: turns crontabs, Kubernetes CronJobs and supervisord's programs into workloads. */
@NullMarked
package dev.highlander.app.importer;

import org.jspecify.annotations.NullMarked;
