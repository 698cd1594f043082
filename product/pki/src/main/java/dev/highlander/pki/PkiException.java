package dev.highlander.pki;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A key or certificate can't be made, read or used; the message names the file and says what to do. */
public final class PkiException extends IOException {
    private static final long serialVersionUID = 1;

    public PkiException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
