/**
 * The lease store for MySQL or MariaDB: {@link dev.highlander.ownership.mysql.MySqlLeaseStore}. The application brings
 * the JDBC driver.
 */
@NullMarked
@Supported
package dev.highlander.ownership.mysql;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;
