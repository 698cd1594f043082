package dev.highlander.bench.api;

/** The phases of the API benchmark, in the order in which they run. */
public enum Phase {
    /** One client creates ConfigMaps of 1 KiB. */
    CREATE_1("create-1", "create, 1 client", 1),
    /** 16 clients create ConfigMaps of 1 KiB. */
    CREATE_16("create-16", "create, 16 clients", 16),
    /** 64 clients create ConfigMaps of 1 KiB. */
    CREATE_64("create-64", "create, 64 clients", 64),
    /** 16 clients create pods that are never scheduled. */
    PODS_16("pods-16", "create pods, 16 clients", 16),
    /** 16 clients each update their own ConfigMaps, with a resourceVersion precondition. */
    UPDATE_16("update-16", "update, 16 clients", 16),
    /** 16 clients get random ConfigMaps. */
    GET_16("get-16", "get, 16 clients", 16),
    /** 8 clients list a whole collection without pagination. */
    LIST_8("list-8", "list of 5,000, 8 clients", 8),
    /** Measures the time from a write until all watchers have received it. */
    WATCH_1000("watch-1000", "seen by 1,000 watchers", 1);

    private final String id;
    private final String title;
    private final int clients;

    Phase(String id, String title, int clients) {
        this.id = id;
        this.title = title;
        this.clients = clients;
    }

    /** The name in {@code --phases} and in JSON. */
    public String id() {
        return id;
    }

    /** The label in the table. */
    public String title() {
        return title;
    }

    /** The number of concurrent clients. */
    public int clients() {
        return clients;
    }

    @Override
    public String toString() {
        return id;
    }
}
