package dev.highlander.workloads.objects;

import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.Rendered;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides what to change about a workload's objects.
 *
 * <ol>
 * <li>An object's name is a function of the workload's, so the API server holds at most one. What somebody else made, or another workload of
 * ours, is not touched.
 * <li>An object that is as wanted is left as it is, but for the epoch of a new owner. Whether it is, its fingerprint says; and, after
 * somebody else has changed it, what it says itself.
 * <li>What can be changed is changed in place. Pods are made anew only if what they say changes.
 * <li>A workload is gone when its objects are, and these go only after their pods.
 * </ol>
 */
public final class ObjectRules {
    private ObjectRules() {}

    /** What to do next. */
    public static Decision decide(ObjectSituation situation) {
        if (situation.wanted().isEmpty()) {
            return unwanted(situation);
        }
        Optional<HasMetadata> main = find(situation, situation.wanted().getFirst());
        List<Change> changes = new ArrayList<>();
        // The main object last: its pods find the others there.
        for (Rendered plain : situation.wanted().reversed()) {
            Rendered wanted = main.filter(there -> isOurs(situation, there))
                    .map(there -> Likeness.following(plain, there)).orElse(plain);
            Optional<HasMetadata> present = find(situation, wanted);
            Optional<Decision> obstacle = present.flatMap(there -> obstacle(situation, there));
            if (obstacle.isPresent()) {
                return obstacle.get();
            }
            if (present.isEmpty()) {
                changes.add(new Change.Create(wanted));
            } else {
                change(situation, present.get(), wanted).ifPresent(changes::add);
            }
        }
        if (main.isEmpty() && !situation.elsewhere().isEmpty()) {
            return new Decision.Await("Moving",
                    "waits until it has left " + situation.elsewhere(), false);
        }
        leftOver(situation).map(Change.Remove::new).forEach(changes::add);
        return changes.isEmpty() || situation.onlooker() ? new Decision.Settled() : new Decision.Act(changes);
    }

    /** What runs, runs on although its spec can't be read, but shows a new owner's epoch, so that nothing of the old one's reaches it. */
    public static Decision flawed(ObjectSituation situation, String reason, String message) {
        List<Change> touches = situation.onlooker()
                ? List.of()
                : situation.present().stream().filter(there -> isOurs(situation, there) && saysWhose(there))
                        .filter(there -> !new MarkedObject(there).ending()
                                && new MarkedObject(there).epoch() < situation.epoch())
                        .<Change>map(Change.Touch::new).toList();
        return new Decision.Refuse(reason, message, touches);
    }

    private static Decision unwanted(ObjectSituation situation) {
        // Nobody may throw away what a Go controller of another tenant might have made: only what says whose it is.
        List<HasMetadata> left = situation.present().stream()
                .filter(there -> isOurs(situation, there) && saysWhose(there)).toList();
        if (left.isEmpty()) {
            return new Decision.Gone();
        }
        if (left.stream().anyMatch(there -> new MarkedObject(there).epoch() > situation.epoch())) {
            return new Decision.Leave("a newer owner is at work");
        }
        List<Change> removals = left.stream().filter(there -> !new MarkedObject(there).ending())
                .<Change>map(Change.Remove::new).toList();
        return removals.isEmpty() || situation.onlooker()
                ? new Decision.Await("Ending", "waits until its pods are gone", true)
                : new Decision.Act(removals);
    }

    /** What forbids to touch an object, or to go on before it is gone. */
    private static Optional<Decision> obstacle(ObjectSituation situation, HasMetadata present) {
        MarkedObject marked = new MarkedObject(present);
        if (!isOurs(situation, present)) {
            return Optional.of(flawed(situation, "NameClash", clash(marked)));
        }
        if (marked.epoch() > situation.epoch()) {
            return Optional.of(new Decision.Leave(name(present) + " carries epoch " + marked.epoch()
                    + ", this controller's is " + situation.epoch() + ": a newer owner is at work"));
        }
        return marked.ending()
                ? Optional.of(new Decision.Await("Ending", "waits until the old " + name(present) + " is gone", false))
                : Optional.empty();
    }

    /** What to say of an object that has a wanted name and is not to be touched. */
    public static String clash(MarkedObject marked) {
        String tenant = marked.label(Marks.TENANT);
        String whose = marked.workload().map(
                other -> "belongs to " + other + (tenant.isEmpty() ? "" : " of tenant " + tenant))
                .orElse("was not made by Highlander");
        return name(marked.object()) + " exists and " + whose
                + "; it is left alone. Rename the workload or remove what is there";
    }

    private static Optional<Change> change(ObjectSituation situation, HasMetadata present, Rendered wanted) {
        MarkedObject marked = new MarkedObject(present);
        String fingerprint = marked.annotation(Marks.FINGERPRINT);
        boolean same = fingerprint.equals(wanted.fingerprint())
                && marked.annotation(Marks.TEMPLATE)
                        .equals(new MarkedObject(wanted.object()).annotation(Marks.TEMPLATE));
        Optional<Change> adoption = needsAdoption(situation, marked)
                ? Optional.of(new Change.Adopt(present, wanted.fingerprint()))
                : Optional.empty();
        if (situation.onlooker() || (same && situation.isSettled(present))) {
            return adoption;
        }
        boolean keepPods = (fingerprint.isEmpty() || TemplateUpgrade.isDeferred(wanted.object()))
                && Likeness.ofPods(present, wanted.object());
        Optional<HasMetadata> next = ApplyConfiguration.of(present, wanted.object(), keepPods);
        if (next.isEmpty()) {
            return Optional.of(new Change.Renew(present));
        }
        return same && !Drift.between(present, next.get())
                ? adoption
                : Optional.of(new Change.Update(present, next.get(), wanted.fingerprint(), same));
    }

    private static boolean needsAdoption(ObjectSituation situation, MarkedObject marked) {
        return !situation.onlooker() && (marked.epoch() < situation.epoch()
                || !marked.label(Marks.CONTROLLER_ID).equals(situation.controllerId())
                || !marked.annotation(Marks.CONTROLLED_SHUTDOWN).isEmpty() || !marked.ownedBy(situation.ownerUid()));
    }

    /** Objects of the workload that it needs no more, such as the Service of a service without ports. */
    private static Stream<HasMetadata> leftOver(ObjectSituation situation) {
        return situation.present().stream()
                .filter(there -> situation.wanted().stream().noneMatch(wanted -> sameName(there, wanted.object())))
                .filter(there -> isOurs(situation, there) && saysWhose(there) && !new MarkedObject(there).ending());
    }

    private static boolean isOurs(ObjectSituation situation, HasMetadata object) {
        return new MarkedObject(object).belongsTo(situation.tenant(), situation.key());
    }

    private static boolean saysWhose(HasMetadata object) {
        return !new MarkedObject(object).label(Marks.TENANT).isEmpty();
    }

    private static Optional<HasMetadata> find(ObjectSituation situation, Rendered wanted) {
        return situation.present().stream().filter(there -> sameName(there, wanted.object())).findFirst();
    }

    private static boolean sameName(HasMetadata one, HasMetadata other) {
        return one.getClass() == other.getClass()
                && one.getMetadata().getName().equals(other.getMetadata().getName());
    }

    private static String name(HasMetadata object) {
        return object.getKind() + " " + object.getMetadata().getName();
    }
}
