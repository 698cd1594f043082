package dev.highlander.ownership.raft.internal;

import java.lang.reflect.Field;

/** Reflective access to Ratis' private fields, for bugs that have no other workaround. */
public final class RatisFields {
    private RatisFields() {}

    /** Reads a field that the object's own class declares. */
    public static Object get(Object owner, String name) {
        try {
            return field(owner, name).get(owner);
        } catch (ReflectiveOperationException e) {
            throw unsupported(owner, name, e);
        }
    }

    /** Sets a field that the object's own class declares. */
    public static void set(Object owner, String name, Object value) {
        try {
            field(owner, name).set(owner, value);
        } catch (ReflectiveOperationException e) {
            throw unsupported(owner, name, e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static LinkageError unsupported(Object owner, String name, Exception cause) {
        return new LinkageError("cannot access " + owner.getClass().getName() + "." + name + "; expected Ratis 3.3",
                cause);
    }
}
