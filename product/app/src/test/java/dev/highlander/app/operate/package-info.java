@NullMarked
package dev.highlander.app.operate;

import org.jspecify.annotations.NullMarked;
