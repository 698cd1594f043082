/** Makes this store available to {@code Highlander.connect}. This package is not part of the API. */
@NullMarked
package dev.highlander.ownership.mysql.internal;

import org.jspecify.annotations.NullMarked;
