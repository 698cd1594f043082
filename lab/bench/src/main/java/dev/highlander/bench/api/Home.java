package dev.highlander.bench.api;

import dev.highlander.bench.load.BodySink;
import dev.highlander.bench.load.LoadException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A benchmark's temporary namespace, which is deleted on close. */
public final class Home implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Target target;

    private Home(Target target) {
        this.target = target;
    }

    /**
     * Creates the namespace and its default ServiceAccount, and waits until pods can be created in it.
     *
     * @throws LoadException if the namespace already exists, since it may be in use
     */
    public static Home make(Target target) throws LoadException, InterruptedException {
        byte[] body = ObjectTemplate
                .ascii("{\"apiVersion\":\"v1\",\"kind\":\"Namespace\",\"metadata\":{\"name\":\"" + target.namespace()
                        + "\"}}");
        Target.Reply reply = target.ask(BodySink.NOTHING, "POST", "/api/v1/namespaces", body);
        if (reply.status() == 409) {
            throw new LoadException("there is a namespace \"" + target.namespace() + "\" on " + target.endpoint()
                    + "; delete it, or choose another with --namespace", null);
        }
        if (reply.status() != 201) {
            throw new LoadException(
                    "cannot create the namespace \"" + target.namespace() + "\" on " + target.endpoint() + ": "
                            + reply.status() + " " + reply.start(),
                    null);
        }
        Home home = new Home(target);
        try {
            home.makeAccount();
            home.awaitPods();
            return home;
        } catch (LoadException | InterruptedException e) {
            home.close();
            throw e;
        }
    }

    /**
     * Creates the default ServiceAccount, since a standalone API server has no controller for that. A conflict means
     * that a controller was faster.
     */
    private void makeAccount() throws LoadException {
        Target.Reply reply = target.ask(BodySink.NOTHING, "POST", target.collection("serviceaccounts"),
                ObjectTemplate.ascii(
                        "{\"apiVersion\":\"v1\",\"kind\":\"ServiceAccount\",\"metadata\":{\"name\":\"default\"}}"));
        if (reply.status() != 201 && reply.status() != 409) {
            throw new LoadException("cannot create the default ServiceAccount: " + reply.status() + " " + reply.start(),
                    null);
        }
    }

    private void awaitPods() throws LoadException, InterruptedException {
        String collection = target.collection(ObjectTemplate.POD.resource());
        long began = target.time().nanos();
        while (true) {
            Target.Reply reply = target.ask(BodySink.NOTHING, "POST", collection, ObjectTemplate.POD.before(),
                    ObjectTemplate.ascii("first"),
                    ObjectTemplate.POD.after());
            if (reply.status() == 201) {
                target.demand(BodySink.NOTHING, "DELETE", collection + "/first?gracePeriodSeconds=0");
                return;
            }
            if (target.time().since(began).compareTo(TIMEOUT) > 0) {
                throw new LoadException("no pod can be created: " + reply.status() + " " + reply.start(), null);
            }
            CountDownLatch passed = new CountDownLatch(1);
            target.time().after(PAUSE, passed::countDown);
            if (!passed.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("the timer did not fire");
            }
        }
    }

    @Override
    public void close() throws LoadException {
        target.demand(BodySink.NOTHING, "DELETE", "/api/v1/namespaces/" + target.namespace());
    }
}
